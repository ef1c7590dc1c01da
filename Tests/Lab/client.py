#!/usr/bin/env python3
"""A client of the lab's control plane. Start it with `run`.

client.py write LOG                  creates ten ConfigMaps a second, on one node after the other, until SIGTERM, or
                                     until LOG is removed. A write that fails is tried once on each other node
client.py report LOG [FROM [UNTIL]]  prints, as JSON, what became of the writes that began in this time
client.py lost LOG [FROM [UNTIL]]    prints the writes that were acknowledged in this time, and are not there
client.py watch LOG                  notes the name of each of these ConfigMaps that a watch reports, until it is
                                     killed. If a node ends the watch, it goes on from the same version on the next

Times are seconds since 1970. LOG has a JSON object for each write.
"""

import base64
import http.client
import itertools
import json
import math
import os
import re
import select
import signal
import ssl
import sys
import tempfile
import time
import uuid
from pathlib import Path

PAUSE = 0.1
# Longer than etcd's own limit of 7 s, so that an API server can say what went wrong.
TIME_LIMIT = 10
CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


def administrator():
    """The TLS settings in KUBECONFIG, as kubeadm writes it."""
    text = Path(os.environ["KUBECONFIG"]).read_text()
    data = {name: base64.b64decode(value) for name, value in re.findall(r"(\S+)-data: (\S+)", text)}
    context = ssl.create_default_context(cadata=data["certificate-authority"].decode())
    with tempfile.NamedTemporaryFile() as pair:
        pair.write(data["client-certificate"] + data["client-key"])
        pair.flush()
        context.load_cert_chain(pair.name)
    return context


class Node:
    """One API server, and a connection to it that is kept."""

    def __init__(self, address, context):
        self.address = address
        self.connection = http.client.HTTPSConnection(address, 6443, timeout=TIME_LIMIT, context=context)

    def ask(self, method, path, body=None):
        """The status and the text of the answer. Without an answer, 0 and the reason."""
        # Like any client, it notices that an idle connection was closed.
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        try:
            self.connection.request(method, path, body, {"Content-Type": "application/json"})
            answer = self.connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            return 0, repr(error)


def all_nodes():
    context = administrator()
    return [Node(address, context) for address in os.environ["QUORATE_LAB_NODES"].split()]


def create(name, nodes):
    """Tries the nodes in this order, and returns the line for the log."""
    body = json.dumps({"metadata": {"name": name, "labels": {"lab": "client"}}})
    entry = {"name": name, "began": time.time(), "acknowledged": False, "errors": []}
    for node in nodes:
        status, text = node.ask("POST", CONFIG_MAPS, body)
        # An attempt that failed may have been carried out all the same.
        if status == 201 or (status == 409 and entry["errors"] and "AlreadyExists" in text):
            entry["acknowledged"] = True
            break
        entry["errors"].append(f"{node.address}: {status or 'no answer'}: {text.strip()[:300]}")
    entry["ended"] = time.time()
    return entry


def write(log):
    nodes = all_nodes()
    prefix = f"client-{uuid.uuid4().hex[:8]}"
    signals = []
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda number, _: signals.append(number))
    with log.open("w", buffering=1) as file:
        for count in itertools.count():
            first = count % len(nodes)
            entry = create(f"{prefix}-{count}", nodes[first:] + nodes[:first])
            file.write(json.dumps(entry) + "\n")
            if count == 0:
                print("writing", flush=True)
            if signals or not log.exists():
                return
            time.sleep(max(0, entry["began"] + PAUSE - time.time()))


def watch(log):
    nodes = all_nodes()
    path = f"{CONFIG_MAPS}?labelSelector=lab%3Dclient"
    version = json.loads(nodes[0].ask("GET", path)[1])["metadata"]["resourceVersion"]
    with log.open("w", buffering=1) as file:
        print("watching", flush=True)
        for node in itertools.cycle(nodes):
            try:
                node.connection.request("GET", f"{path}&watch=true&resourceVersion={version}")
                for line in node.connection.getresponse():
                    event = json.loads(line)
                    # A node that has just started does not know that version. Another one may.
                    if event.get("type") != "ADDED":
                        break
                    version = event["object"]["metadata"]["resourceVersion"]
                    file.write(event["object"]["metadata"]["name"] + "\n")
            except (OSError, http.client.HTTPException, ValueError) as error:
                print(f"{node.address}: {error!r}", file=sys.stderr)
            node.connection.close()
            time.sleep(PAUSE)


def read(log):
    # The last line is empty, or still being written.
    return [json.loads(line) for line in log.read_text().split("\n")[:-1]]


def report(log, start=0, end=math.inf):
    # A write that is under way at the end counts too, so it is waited for.
    deadline = end + TIME_LIMIT * len(os.environ["QUORATE_LAB_NODES"].split()) + 1
    entries = read(log)
    while entries and entries[-1]["ended"] < end and time.time() < deadline < math.inf:
        time.sleep(PAUSE)
        entries = read(log)
    entries = [entry for entry in entries if entry["ended"] >= start and entry["began"] <= end]
    moments = [entry["ended"] for entry in entries if entry["acknowledged"]]
    if entries:
        moments = [max(start, entries[0]["began"]), *moments, entries[-1]["ended"]]
    failed = [entry for entry in entries if not entry["acknowledged"]]
    # The reasons for what failed everywhere come first.
    errors = dict.fromkeys(error for entry in failed + entries for error in entry["errors"])
    account = {
        "writes": len(entries) - len(failed),
        "retried": sum(entry["acknowledged"] and bool(entry["errors"]) for entry in entries),
        "failed": len(failed),
        "longestGap": round(max((later - earlier for earlier, later in itertools.pairwise(moments)), default=0), 2),
        "errors": list(errors)[:10],
    }
    print(json.dumps(account))


def lost(log, start=0, end=math.inf):
    names = [entry["name"] for entry in read(log) if entry["acknowledged"] and start <= entry["ended"] <= end]
    # Each API server answers from a cache of its own, so all that answer are asked.
    answers = [node.ask("GET", f"{CONFIG_MAPS}?labelSelector=lab%3Dclient") for node in all_nodes()]
    lists = [json.loads(text)["items"] for status, text in answers if status == 200]
    if not lists:
        sys.exit(f"client: no node lists the writes: {answers}")
    everywhere = set.intersection(*({item["metadata"]["name"] for item in items} for items in lists))
    for name in names:
        if name not in everywhere:
            print(name)


if __name__ == "__main__":
    match sys.argv[1:]:
        case _ if "QUORATE_LAB_NODES" not in os.environ:
            sys.exit("client: start it with Tests/Lab/run, on a lab with nodes")
        case ["write", path]:
            write(Path(path))
        case ["watch", path]:
            watch(Path(path))
        case ["report", path, *times] if len(times) <= 2:
            report(Path(path), *map(float, times))
        case ["lost", path, *times] if len(times) <= 2:
            lost(Path(path), *map(float, times))
        case _:
            sys.exit(__doc__)
