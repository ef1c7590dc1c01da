#!/bin/sh
# Installs packages of the distribution that this host lacks, and removes them again. Quorate writes this file.
#
#   packages.sh install NAME[=VERSION]...  VERSION 1.33.4: this release, or else the newest one of 1.33
#   packages.sh remove                     what `install` has installed, unless another package needs it
#
# It asks nothing, removes and upgrades no package, and keeps each configuration file that is there. What it says in the end is
# what the user reads: the reason first, then what to do.
#
# shellcheck shell=sh
set -uf
LC_ALL=C
DEBIAN_FRONTEND=noninteractive
export LC_ALL DEBIAN_FRONTEND
# The packages that this script has installed, one a line.
list=${0%/*}/packages
# The units that it has masked. The file is there only while packages are installed, or if that was interrupted.
masks=$list.masked
if command -v apt-get >/dev/null; then tool=apt; else tool=dnf; fi
failed() {
  printf '%s\n' "$@" >&2
  exit 1
}

# Other programs may be at work on packages, as after the host's first boot.
apt() { apt-get -q -y -o DPkg::Lock::Timeout=300 "$@"; }
# The repository of kubernetes.io is excluded from upgrades, as its guide says, and so from all but this. For every
# exclude, dnf 4 wants `all`, and dnf 5 `*`.
fedora() { dnf -q -y '--setopt=disable_excludes=all,*' --setopt=install_weak_deps=False "$@"; }

# NAME: the version that is installed, without the distribution's part of it; nothing if there is none
present() {
  case $tool in
  apt) dpkg-query -W -f '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null | sed -n 's/^installed \([0-9]*:\)*//p' ;;
  dnf) rpm -q --queryformat '%{VERSION}\n' "$1" 2>/dev/null | grep -v ' ' ;;
  esac
}
# NAME: the versions that the repositories have, the newest first
offered() {
  case $tool in
  apt) apt-cache madison "$1" | awk '{ print $3 }' ;;
  dnf) fedora repoquery --queryformat '%{version}-%{release}\n' "$1" 2>/dev/null ;;
  esac | sort -u -r -V
}
# VERSION WANTED: whether a version is of the wanted release, or with WANTED as in "1.33." of that minor version
fits() {
  case ${1#*:} in
  "$2" | "$2"[-+~]*) return 0 ;;
  "$2"*) [ "${2%.}" != "$2" ] ;;
  *) return 1 ;;
  esac
}
# NAME VERSION: adds the package to what is installed, if the repositories have one that fits
choose() {
  if [ -z "$2" ]; then
    [ -n "$(offered "$1")" ] || return 1
    chosen="$chosen $1"
    return
  fi
  for wanted in "$2" "${2%.*}."; do
    for offer in $(offered "$1"); do
      fits "$offer" "$wanted" || continue
      if [ "$tool" = apt ]; then chosen="$chosen $1=$offer"; else chosen="$chosen $1-$offer"; fi
      return
    done
  done
  return 1
}
# NAME VERSION: says that there is no such package, and what to do
lacking() {
  there=$(offered "$1" | head -n 3 | tr '\n' ' ')
  why="no repository of this host has the package $1${2:+ in version ${2%.*}}${there:+, only ${there% }}"
  case $1 in
  kubelet)
    failed "$why" "add the repository of pkgs.k8s.io for v${2%.*} to the host, or let Quorate bring the releases themselves: install.from: upstream"
    ;;
  etcd*) failed "$why" "set etcd.version to one that it has, or let Quorate bring the releases themselves: install.from: upstream" ;;
  *) failed "$why" "add a repository that has it, or let Quorate bring the releases themselves: install.from: upstream" ;;
  esac
}

# Debian's packages start what they bring. Its etcd would take the member's ports, and a kubelet without a configuration lets
# everybody in. A masked unit is not started.
mask() {
  if [ ! -e "$masks" ]; then
    for unit in etcd.service kubelet.service; do
      systemctl cat "$unit" >/dev/null 2>&1 || echo "$unit"
    done >"$masks.new"
    mv -f -- "$masks.new" "$masks" || failed "cannot write $masks"
  fi
  while read -r unit; do systemctl -q --runtime mask "$unit" </dev/null 2>/dev/null; done <"$masks"
}
unmask() {
  [ -e "$masks" ] || return 0
  while read -r unit; do
    systemctl -q --runtime unmask "$unit" </dev/null 2>/dev/null
    # It would start at the next boot.
    [ "$unit" != etcd.service ] || systemctl -q disable "$unit" </dev/null 2>/dev/null
  done <"$masks"
  rm -f -- "$masks"
}
# After an interruption, apt refuses to work until dpkg has finished what it began. If dpkg cannot, apt says why.
resume() {
  [ -e "$masks" ] || return 0
  mask
  [ "$tool" = dnf ] || dpkg --force-confold --configure -a >/dev/null 2>&1
}

install() {
  resume
  chosen=
  names=
  fresh=
  for want; do
    name=${want%%=*}
    version=${want#"$name"}
    version=${version#=}
    found=$(present "$name")
    if [ -n "$found" ]; then
      [ -z "$version" ] || fits "$found" "${version%.*}." ||
        failed "the package $name is installed in version $found, not ${version%.*}" "upgrade it, or remove it if nobody needs it"
      continue
    fi
    if ! choose "$name" "$version"; then
      # The lists of packages may be old, or none may have been fetched yet.
      [ -n "$fresh" ] || [ "$tool" = dnf ] || said=$(apt update 2>&1) || failed "$(printf '%s\n' "$said" | grep '^E:' | tail -n 2)" "check the host's repositories: apt-get update"
      fresh=1
      choose "$name" "$version" || lacking "$name" "$version"
    fi
    names="$names $name"
  done
  if [ -n "$chosen" ]; then
    # Before the first one is there: after an interruption it is known whose they are.
    for name in $names; do printf '%s\n' "$name"; done >>"$list" || failed "cannot write $list"
    mask
    # shellcheck disable=SC2086 # a list
    case $tool in
    apt) said=$(apt -o Dpkg::Options::=--force-confold --no-remove --no-install-recommends install $chosen 2>&1) ;;
    dnf) said=$(fedora install $chosen 2>&1) ;;
    esac
    status=$?
    unmask
    if [ "$status" != 0 ]; then
      # What is not there now, the user may install, and then it is the user's.
      for name in $names; do
        [ -n "$(present "$name")" ] || {
          rest=$(grep -vxF -e "$name" "$list")
          printf '%s\n' "$rest" >"$list"
        }
      done
      why=$(printf '%s\n' "$said" | grep -i -e '^E:' -e '^error' | tail -n 3)
      failed "${why:-$(printf '%s\n' "$said" | tail -n 3)}" "install them on the host yourself:$names"
    fi
  fi
  unmask
  case " $* " in *" containerd "*) systemctl -q enable --now containerd.service || failed "containerd does not start" "journalctl -u containerd says why" ;; esac
}

remove() {
  resume
  unmask
  [ -r "$list" ] || return 0
  # The last one first: it may need those before it.
  for name in $(tac "$list"); do
    [ -n "$(present "$name")" ] || continue
    case $tool in
    apt)
      said=$(apt -s remove "$name" 2>&1) || failed "cannot tell which packages need $name" "see: apt-get -s remove $name"
      others=$(printf '%s\n' "$said" | sed -n 's/^Remv \([^ ]*\).*/\1/p' | grep -vxF "$name")
      ;;
    dnf) others=$(rpm -e --test "$name" 2>&1) ;;
    esac
    if [ -n "$others" ]; then
      printf 'the package %s stays, other packages need it\n' "$name"
      continue
    fi
    # Not every package stops it, and a recent kubelet keeps running without a configuration, open to everybody.
    [ "$name" != kubelet ] || systemctl -q stop kubelet.service </dev/null 2>/dev/null
    case $tool in
    apt) said=$(apt remove "$name" 2>&1) ;;
    dnf) said=$(rpm -e "$name" 2>&1) ;;
    esac || failed "$(printf '%s\n' "$said" | tail -n 3)" "remove the package yourself: $name"
  done
  rm -f -- "$list"
}

verb=${1:?install or remove}
shift
case $verb in
install) install "$@" ;;
remove) remove ;;
*) failed "there is no $verb" ;;
esac
