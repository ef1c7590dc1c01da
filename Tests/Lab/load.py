#!/usr/bin/env python3
"""Writes to the first host's member, which has kubeadm's certificates. Start it with `run`.

load.py fill PREFIX KEYS WRITES BYTES  writes values of BYTES bytes to KEYS keys in turn, as fast as it can, until it
                                       has made WRITES writes or the database is full
load.py list PREFIX                    reads all keys that begin with PREFIX again and again, on three connections.
                                       Prints "reading" when an answer has come
load.py steady RATE                    makes RATE small writes a second until SIGTERM. Prints "writing" after the
                                       first, and at the end their number and the seconds that the slowest took
"""

import base64
import http.client
import json
import os
import signal
import ssl
import sys
import threading
import time


def connect() -> http.client.HTTPSConnection:
    pki = os.environ["QUORATE_LAB_RUN"] + "/host0/disk/upper/etc/kubernetes/pki/etcd/"
    context = ssl.create_default_context(cafile=pki + "ca.crt")
    context.load_cert_chain(pki + "healthcheck-client.crt", pki + "healthcheck-client.key")
    return http.client.HTTPSConnection(os.environ["QUORATE_LAB_HOSTS"].split()[0], 2379, timeout=20, context=context)


def put(member: http.client.HTTPSConnection, keys: list[str], size: int) -> bool:
    """Writes the keys in one transaction. False: the database is full."""
    value = base64.b64encode(os.urandom(size)).decode()
    puts = [{"request_put": {"key": base64.b64encode(key.encode()).decode(), "value": value}} for key in keys]
    member.request("POST", "/v3/kv/txn", json.dumps({"success": puts}).encode())
    answer = member.getresponse()
    text = answer.read().decode()
    if answer.status != 200 and "database space exceeded" not in text:
        sys.exit(text)
    return answer.status == 200


def fill(prefix: str, keys: int, writes: int, size: int) -> None:
    member = connect()
    batch = max(1, min(100, keys, 1_000_000 // size))
    for first in range(0, writes, batch):
        if not put(member, [f"{prefix}{number % keys}" for number in range(first, first + batch)], size):
            return


def read_all(prefix: str) -> None:
    member = connect()
    bounds = {"key": prefix.encode(), "range_end": prefix.encode() + b"\xff"}
    request = json.dumps({name: base64.b64encode(key).decode() for name, key in bounds.items()}).encode()
    while True:
        member.request("POST", "/v3/kv/range", request)
        member.getresponse().read()
        print("reading", flush=True)


def steady(rate: int) -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    member = connect()
    put(member, ["/registry/leases/load/first"], 300)
    print("writing", flush=True)
    times = [0.0]
    while not signal.sigtimedwait([signal.SIGTERM], max(0, 1 / rate - times[-1])):
        start = time.monotonic()
        put(member, [f"/registry/leases/load/{len(times) % 500}"], 300)
        times.append(time.monotonic() - start)
    print(len(times), f"{max(times):.3f}")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["fill", prefix, keys, writes, size]:
            fill(prefix, int(keys), int(writes), int(size))
        case ["list", prefix]:
            for _ in range(3):
                threading.Thread(target=read_all, args=[prefix]).start()
        case ["steady", rate]:
            steady(int(rate))
        case _:
            sys.exit(__doc__)
