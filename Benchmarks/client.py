#!/usr/bin/env python3
"""The benchmarks' client of etcd. It shares no code with Quorate.

client.py fill PORT MEGABYTES          fills the etcd at this port of loopback, without TLS, with objects of 1800 bytes
client.py etcd PKI PORT... -- CMD...   runs CMD, and meanwhile writes to the members at these ports of loopback
client.py kubernetes CA TOKENS PORT -- CMD...
                                       the same with ConfigMaps, through the API server with this file of tokens

The last two print the command's `status` and `wall`, and the number of `writes`, how many `failed`, and the seconds of
the `slowest`, failed or not.

Kubernetes sends each request to the next of the members that it has a connection to. So every member gets writes here,
even while another one keeps its client waiting, and a member without a connection gets none.
"""

import base64
import http.client
import json
import os
import select
import ssl
import subprocess
import sys
import threading
import time
from pathlib import Path

PAUSE = 0.02
# Two such objects fit on a page of etcd's database.
OBJECT_BYTES = 1800


def encoded(data):
    return base64.b64encode(data).decode()


def ask(connection, path, body, headers=None):
    """The status and the text of the answer."""
    connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json", **(headers or {})})
    answer = connection.getresponse()
    return answer.status, answer.read()


def fill(port, megabytes):
    connection = http.client.HTTPConnection("127.0.0.1", port)
    count = 0
    while int(json.loads(ask(connection, "/v3/maintenance/status", {})[1])["dbSizeInUse"]) < megabytes * 1e6:
        keys = [f"/registry/fillers/namespace-{n % 500}/object-{n}".encode() for n in range(count, count + 512)]
        puts = [{"request_put": {"key": encoded(key), "value": encoded(os.urandom(OBJECT_BYTES))}} for key in keys]
        status, text = ask(connection, "/v3/kv/txn", {"success": puts})
        if status != 200:
            sys.exit(f"client: cannot fill the database: {text.decode()}")
        count += len(keys)


class Writer(threading.Thread):
    """Writes to one server, again and again, for as long as it can connect to it."""

    def __init__(self, port, context, request):
        super().__init__(daemon=True)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=120, context=context)
        self.request = request
        self.has_written = threading.Event()
        self.is_over = threading.Event()
        self.seconds = []
        self.failed = 0

    def run(self):
        while not self.is_over.wait(PAUSE):
            if self.connect():
                self.write()

    def connect(self):
        # Like any client, it notices that an idle connection was closed.
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        try:
            if not self.connection.sock:
                self.connection.connect()
        except OSError:
            self.connection.close()
            return False
        return True

    def write(self):
        start = time.monotonic()
        try:
            is_written = ask(self.connection, *self.request)[0] in (200, 201)
        except (OSError, http.client.HTTPException):
            self.connection.close()
            is_written = False
        if self.has_written.is_set():
            self.seconds.append(time.monotonic() - start)
            self.failed += not is_written
        elif is_written:
            self.has_written.set()


def during(command, writers):
    for writer in writers:
        writer.start()
    if not all(writer.has_written.wait(60) for writer in writers):
        sys.exit("client: a server takes no writes")
    start = time.monotonic()
    status = subprocess.run(command, stdout=sys.stderr, check=False).returncode
    print("wall", time.monotonic() - start)
    for writer in writers:
        writer.is_over.set()
    for writer in writers:
        writer.join()
    seconds = [each for writer in writers for each in writer.seconds]
    print("status", status)
    print("writes", len(seconds))
    print("failed", sum(writer.failed for writer in writers))
    print("slowest", max(seconds))


def members(pki, ports):
    context = ssl.create_default_context(cafile=f"{pki}/ca.crt")
    context.load_cert_chain(f"{pki}/healthcheck-client.crt", f"{pki}/healthcheck-client.key")
    request = ("/v3/kv/put", {"key": encoded(b"/client"), "value": encoded(bytes(100))})
    return [Writer(int(port), context, request) for port in ports]


def api_server(authority, tokens, port):
    token = Path(tokens).read_text().split(",")[0]
    context = ssl.create_default_context(cafile=authority)
    request = (
        "/api/v1/namespaces/default/configmaps",
        {"metadata": {"generateName": "client-"}},
        {"Authorization": f"Bearer {token}"},
    )
    # One writer would send nothing else while a member keeps it waiting.
    return [Writer(int(port), context, request) for _ in range(3)]


if __name__ == "__main__":
    words = sys.argv[1:]
    end = words.index("--") if "--" in words else len(words)
    match words[:end], words[end + 1 :]:
        case ["fill", port, megabytes], []:
            fill(int(port), int(megabytes))
        case ["etcd", pki, *ports], [_, *_] as command if ports:
            during(command, members(pki, ports))
        case ["kubernetes", authority, tokens, port], [_, *_] as command:
            during(command, api_server(authority, tokens, port))
        case _:
            sys.exit(__doc__)
