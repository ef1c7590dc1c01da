#!/usr/bin/env python3
"""No fault: a service manager and a manifest writer in one, as a program: etcd's arguments are in a file, and `etcd-runner`
on the host runs what is in it."""
import json
import os
import sys


def url(host, port):
    address = host["address"]
    return "https://%s:%d" % ("[%s]" % address if ":" in address else address, host["ports"][port])


def probes(message):
    path = message["member"]["paths"]["memberUnit"]
    return {"probes": [{"file": {"path": path, "limit": 65536}}]}


def file(path, *lines):
    return {"path": path, "mode": "0600", "content": {"text": "".join(line + "\n" for line in lines)}}


def manifest(message):
    member = message["member"]
    host, paths = member["host"], member["paths"]
    arguments = [
        "--name=" + host["name"], "--data-dir=" + paths["dataFolder"],
        "--listen-peer-urls=" + url(host, "peer"), "--listen-client-urls=" + url(host, "client"),
        "--initial-cluster=" + ",".join(one["name"] + "=" + url(one, "peer") for one in member["members"]),
        "--initial-cluster-state=" + member["phase"], "--initial-cluster-token=" + member.get("token", "")]
    arguments += ["--%s=%s" % (extra["name"], extra["value"]) for extra in member["extraArguments"]]
    return {
        "configuration": [file(paths["kubeadmConfiguration"], "kind: ClusterConfiguration")],
        "manifest": [file(paths["memberUnit"], *arguments)]}


def service(message):
    member = message["member"]
    unit = member["paths"]["memberUnit"]

    def runner(action):
        summary = "%s member %s" % (action, member["host"]["name"])
        return {"arguments": ["etcd-runner", action, unit], "timeoutSeconds": 30, "summary": summary}

    seen = message["answers"].get(unit, {}).get("file", {})
    return {
        "files": [], "start": [runner("start")], "needsStart": seen.get("kind") != "regular", "stop": [runner("stop")],
        "restart": [runner("restart")], "restartUnchanged": [runner("restart")]}


def describe(_message):
    return {"abi": "1.1", "id": "member", "pluginVersion": "1.0.0", "kinds": ["serviceManager", "manifestWriter"]}


FUNCTIONS = {
    "describe": describe, "configure": lambda _message: {}, "serviceManager.probes": probes,
    "manifestWriter.probes": probes, "serviceManager.service": service, "manifestWriter.manifest": manifest}

output = os.fdopen(os.dup(1), "w", buffering=1)
os.dup2(2, 1)
for line in sys.stdin:
    call = json.loads(line)
    if "cancel" in call:
        continue
    function = FUNCTIONS.get(call["function"])
    if function is None:
        print(json.dumps({"reply": call["call"], "status": "unknown"}), file=output)
    else:
        print(json.dumps({"reply": call["call"], "message": {"version": 1, **function(call["message"])}}), file=output)
