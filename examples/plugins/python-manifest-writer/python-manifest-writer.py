#!/usr/bin/env python3
"""A manifest writer for Quorate in one file of Python. It describes a member as the file that a service manager reads
which starts etcd itself (`process`, `systemd-etcd`), with an etcd at a path of your own. It performs nothing, and equal
questions get equal answers: one that varies would restart members.

Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
is in them. From top to bottom: the questions of a manifest writer, and the lines. Yours will differ above these.
"""
import json
import os
import sys


class Refusal(Exception):
    """Why something cannot be done, and what the user can do about it."""

    def __init__(self, why, fix=""):
        super().__init__(why)
        self.why = why
        self.fix = fix


# ---- The questions: each is given the message, and returns the answer ----

# What is under `with:` in the configuration.
settings = {}


def describe(_message):
    return {
        "abi": "1.1", "id": "python-manifest-writer", "pluginVersion": "1.0.0", "kinds": ["manifestWriter"],
        "lowestHost": "0.1.0", "summary": "Describes members with an etcd of your own."}


def configure(message):
    settings.update(message["settings"])
    return {}


def probes(message):
    """What must be known of a host: every file that may be wanted is asked for, so that Quorate can compare."""
    # Which kubeadmcfg.yaml the host's own kubeadm takes.
    kubeadm = {"arguments": ["kubeadm", "version", "-o", "short"], "timeoutSeconds": 10, "summary": "ask kubeadm"}
    return {
        "probes": [
            {"command": {"id": "kubeadm.version", "command": kubeadm}},
            {"file": {"path": message["member"]["paths"]["memberUnit"], "limit": 65536}}]}


def manifest(message):
    """The files that describe the member."""
    member = message["member"]
    prepared = message.get("prepared")
    if prepared is None:
        raise Refusal("Kubernetes v" + member["kubernetesVersion"] + " is not known")
    findings = prepared["findings"]
    if any(finding["severity"] == "error" for finding in findings):
        return {"configuration": [], "manifest": [], "findings": findings}
    paths = member["paths"]
    lines = [
        "format=1", "name=" + member["host"]["name"], "binary=" + settings.get("etcd", "/usr/bin/etcd"),
        "data-dir=" + paths["dataFolder"], "record=" + paths["memberRecord"]]
    # kubeadm's own flags, as this version of etcd spells them.
    lines += ["argument=" + argument for argument in prepared["arguments"]]
    text = "".join(line + "\n" for line in lines)
    return {
        "configuration": [prepared["configuration"]],
        "manifest": [{"path": paths["memberUnit"], "mode": "0600", "content": {"text": text}}], "findings": findings}


FUNCTIONS = {
    "describe": describe, "configure": configure, "manifestWriter.probes": probes, "manifestWriter.manifest": manifest}

# ---- The lines ----


def answer(call):
    function = FUNCTIONS.get(call["function"])
    if function is None:
        return {"status": "unknown"}
    message = call["message"]
    if not isinstance(message, dict) or message.get("version") != 1:
        return {"status": "failed", "message": {"version": 1, "why": "the question is of another version of messages"}}
    try:
        return {"status": "ok", "message": {"version": 1, **function(message)}}
    except Refusal as refusal:
        return {"status": "failed", "message": {"version": 1, "why": refusal.why, "fix": refusal.fix}}
    except (AttributeError, IndexError, KeyError, TypeError, ValueError) as fault:
        why = "the question cannot be answered (" + type(fault).__name__ + ": " + str(fault) + ")"
        return {"status": "failed", "message": {"version": 1, "why": why}}


def main():
    # Whatever else writes to standard output would break the lines: from here on it goes to standard error.
    output = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    for line in sys.stdin:
        call = json.loads(line)
        if "cancel" in call:
            continue  # Nothing here takes long: the answer comes by itself.
        print(json.dumps({"reply": call["call"], **answer(call)}), file=output)


if __name__ == "__main__":
    main()
