#!/usr/bin/env python3
"""Changes the static pod that Quorate writes: limits for its container, and a label. Its manifest names the bundled
plugin that does the rest (`wraps: static-pod`). It performs nothing, and equal questions get equal answers: one that
varies would restart members. Yours will differ in `changed`.
"""
import json
import os
import sys

# What is under `with:` in the configuration, with the defaults of the manifest.
settings = {}


def changed(text, member):
    """The pod's manifest, in YAML as kubeadm writes it."""
    limits = ["limits:", "  cpu: " + json.dumps(settings["cpu"]), "  memory: " + json.dumps(settings["memory"])]
    for place, lines in [
            ("    resources:\n", ["      " + line for line in limits]),
            ("  labels:\n", ["    cluster: " + json.dumps(member["clusterName"])])]:
        # Without its limits the pod would be another one than its users expect.
        if text.count(place) != 1:
            raise ValueError("the pod has no one place `" + place.strip() + "`")
        text = text.replace(place, place + "".join(line + "\n" for line in lines))
    return text


def manifest(message):
    reply = message["wrapped"]
    for file in reply["manifest"]:
        file["content"] = {"text": changed(file["content"]["text"], message["member"])}
    return reply


def describe(_message):
    return {"abi": "1.1", "id": "python-pod-change", "pluginVersion": "1.0.0", "kinds": ["manifestWriter"]}


def configure(message):
    settings.update(message["settings"])
    return {}


# ---- The lines ----

FUNCTIONS = {"describe": describe, "configure": configure, "manifestWriter.manifest": manifest}


def answer(call):
    function = FUNCTIONS.get(call["function"])
    if function is None:
        return {"status": "unknown"}
    message = call["message"]
    if not isinstance(message, dict) or message.get("version") != 1:
        return {"status": "failed", "message": {"version": 1, "why": "the question is of another version of messages"}}
    try:
        return {"status": "ok", "message": {"version": 1, **function(message)}}
    except (AttributeError, IndexError, KeyError, TypeError, ValueError) as fault:
        return {"status": "failed", "message": {"version": 1, "why": type(fault).__name__ + ": " + str(fault)}}


def main():
    # Whatever else writes to standard output would break the lines: from here on it goes to standard error.
    output = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    for line in sys.stdin:
        call = json.loads(line)
        if "cancel" not in call:  # Nothing here takes long: the answer comes by itself.
            print(json.dumps({"reply": call["call"], **answer(call)}), file=output)


if __name__ == "__main__":
    main()
