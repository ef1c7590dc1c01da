#!/usr/bin/env python3
"""Asks for an approval before a certificate is signed. Its manifest names the bundled issuer that signs (`wraps:
openssl`); the CA's key never comes here. A request is approved once somebody has made a file of its name in the folder
`approvals`. Yours will differ in `approval`: it may ask a system for changes.
"""
import json
import os
import sys

# What is under `with:` in the configuration.
settings = {}


def approval(request):
    """`approved`, `pending` (a later run asks again, with the token) or `refused`."""
    file = os.path.join(settings["approvals"], request["id"].replace("/", "-"))
    if os.path.exists(file):
        return {"approved": True}
    return {"pending": {"token": "file", "awaiting": "the file " + file}}


def approve(message):
    return {"approvals": [{"id": request["id"], **approval(request)} for request in message["requests"]]}


def describe(_message):
    return {"abi": "1.1", "id": "python-approval", "pluginVersion": "1.0.0", "kinds": ["issuer"]}


def configure(message):
    settings.update(message["settings"])
    return {}


# ---- The lines ----

FUNCTIONS = {"describe": describe, "configure": configure, "issuer.approve": approve}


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
