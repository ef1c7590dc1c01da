# One verb each; all of them are scripts, which a machine without make can run.
.PHONY: build install package demo demo-down unit test check test-all bench fuzz format clean

build:
	scripts/build

# Where: PREFIX, /usr/local without it.
install:
	scripts/install $(if $(PREFIX),--prefix "$(PREFIX)")

# What people install, in dist/: a .deb, a .tar.gz, a container image, and what is inside.
package:
	scripts/package

demo:
	scripts/demo

demo-down:
	scripts/demo-down

# What needs neither a cluster nor an sshd: some minutes.
unit:
	scripts/test unit

# That, and what protects most of the rest: half an hour on an empty machine; as root, on the lab too.
test:
	scripts/test

# Formatting, shell scripts, warnings, imports, linkage.
check:
	scripts/check

# All of that, and every test in every combination: some hours.
test-all: check
	QUORATE_ALL=1 scripts/test

# Needs root, and an idle machine.
bench:
	Benchmarks/run

# libFuzzer on what reads the words of plugins, hosts and files: a minute each (Tests/Fuzzing/README.md).
fuzz:
	scripts/fuzz

format:
	swift format --in-place --parallel --recursive Sources Tests Benchmarks examples scripts/pluginkit Package.swift

# What was compiled, and packages of it. The demo has demo-down, the lab's cache Tests/Lab/README.md.
clean:
	rm -rf .build dist

# Public declarations that programs written against format 1 would miss (docs/compatibility.md).
.PHONY: check-compatibility
check-compatibility:
	scripts/check-compatibility
