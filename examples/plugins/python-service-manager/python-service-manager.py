#!/usr/bin/env python3
"""A service manager for Quorate in one file of Python. It runs members by `start-stop-daemon` of Debian. It performs
nothing: it says which commands do it, and Quorate runs them when their turn has come. Nothing starts a member again
that ended, but the next `quorate apply`.

Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
is in them. From top to bottom: what runs on a host, what a host answered, the questions of a service manager, and
the lines. Yours will differ above these.
"""
import base64
import json
import os
import sys

# ---- What runs on a host ----

# $1 is what to do, $2 the member's name, $3 its pid file, $4 its log, $5 the file that describes it. All of it is safe
# to repeat. A pid alone may have been reused by another process, so its arguments are looked at.
SCRIPT = r"""
PATH=$PATH:/usr/sbin:/sbin; action=$1 name=$2 file=$3 log=$4 unit=$5; shift 5;
runs() { read -r pid <"$file" && grep -qzxFe "--name=$name" "/proc/$pid/cmdline"; } 2>/dev/null;
stop() { ! runs || start-stop-daemon --stop --quiet --oknodo --retry TERM/20/KILL/5 --pid "$pid"; };
start() { runs && return; rm -f "$file"; while IFS= read -r line; do case $line in
binary=*) etcd=${line#*=} ;; argument=*) set -- "$@" "${line#*=}" ;; esac; done <"$unit";
start-stop-daemon --start --quiet --background --make-pidfile --pidfile "$file" --output "$log"
--startas "$etcd" -- "$@"; };
case $action in start) start ;; stop) stop ;; restart) stop && start ;;
show) runs && tr "\000" "\n" <"/proc/$pid/cmdline" ;; esac
"""


def folder(member):
    """Quorate's own folder on the host."""
    return os.path.dirname(member["paths"]["memberUnit"])


def command(action, member):
    """Values are arguments, never part of the script, and an argument is one line."""
    name = member["host"]["name"]
    script = " ".join(SCRIPT.split("\n")).strip()
    files = [folder(member) + "/member.pid", folder(member) + "/member.log", member["paths"]["memberUnit"]]
    return {
        "arguments": ["sh", "-c", script, "quorate", action, name, *files], "timeoutSeconds": 60,
        "summary": action + " member " + name}


# ---- What a host answered ----


def lines(content):
    """The lines of what a file holds or a command wrote: it is in base 64 if it is not UTF-8."""
    text = content["text"] if "text" in content else base64.b64decode(content["base64"]).decode(errors="replace")
    return [line for line in text.split("\n") if line]


def output(answers, name):
    """What a command wrote; None where it failed, or was not run."""
    answer = answers.get(name, {}).get("command")
    return lines(answer["output"]) if answer and answer["status"] == 0 else None


def described(answers, path):
    """etcd and its arguments as the file says them that describes the member; None where there is none."""
    content = answers.get(path, {}).get("file", {}).get("content")
    unit = lines(content) if content else []
    if "format=1" not in unit:
        return None
    return [line.partition("=")[2] for line in unit if line.startswith(("binary=", "argument="))]


def flags(arguments):
    """Arguments that etcd reads only when it has no data do not count for a running member."""
    return {argument for argument in arguments if not argument.startswith("--initial-cluster")}


def is_account(name):
    return all(character > " " and character not in ":\x7f" for character in name)


# ---- The questions: each is given the message, and returns the answer ----


def describe(_message):
    return {
        "abi": "1.1", "id": "python-service-manager", "pluginVersion": "1.0.0", "kinds": ["serviceManager"],
        "lowestHost": "0.1.0", "summary": "Runs members by start-stop-daemon."}


def configure(_message):
    return {}


def probes(message):
    """What must be known of a host. Every probe changes nothing there."""
    member = message["member"]
    user = {"arguments": ["sh", "-c", "id -un && id -gn"], "timeoutSeconds": 30, "summary": "ask who runs commands"}
    return {
        "probes": [
            {"command": {"id": "python-service-manager.user", "command": user}},
            {"command": {"id": "python-service-manager.running", "command": command("show", member)}},
            {"file": {"path": member["paths"]["memberUnit"], "limit": 65536}}]}


def service(message):
    """What makes the host run its member."""
    member, answers = message["member"], message["answers"]
    running = output(answers, "python-service-manager.running")
    wanted = described(answers, member["paths"]["memberUnit"])
    reply = {
        "files": [], "start": [command("start", member)], "needsStart": running is None,
        "restart": [command("restart", member)], "restartUnchanged": [command("restart", member)],
        # As after a crash between the writing of the file and the restart.
        "needsRestart": None not in (running, wanted) and flags(running) != flags(wanted),
        # etcd reads its initial state when it is started, and the file is there by then.
        "hardeningRestarts": False, "stop": [command("stop", member)],
        "traces": [folder(member) + "/member.pid", folder(member) + "/member.log"]}
    names = output(answers, "python-service-manager.user") or []
    if len(names) == 2 and all(map(is_account, names)):
        reply["owner"] = {"user": names[0], "group": names[1]}
    return reply


FUNCTIONS = {
    "describe": describe, "configure": configure, "serviceManager.probes": probes, "serviceManager.service": service}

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
