#!/usr/bin/env python3
"""A snapshot store for Quorate in one file of Python. It keeps snapshots in a folder. Yours will keep them elsewhere:
what it is asked for, and what it promises, is the same.

Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
is in them. What is in a file comes and goes through descriptors, so that it is never in memory whole. From top to
bottom: the store, the questions, the descriptors, and the lines. Yours will differ above the descriptors.
"""
import concurrent.futures
import contextlib
import fcntl
import json
import os
import select
import socket
import stat
import sys
import threading


class Refusal(Exception):
    """Why a question is answered with `failed`. The code is one of SnapshotStoreError.Code."""

    def __init__(self, code, why, fix=""):
        super().__init__(why)
        self.message = {"version": 1, "code": code, "why": why, "fix": fix}


# ---- The store ----

SCHEME = "python-snapshot-store://"
FOLDER = os.path.expanduser("~/.local/state/python-snapshot-store")
PARTIAL = ".partial"


def path(name):
    """Quorate asks for no name with a slash."""
    return os.path.join(FOLDER, name)


def stored(name, size):
    """`quorate restore` takes this address: the store's name, where the store is, and the file's name."""
    return {"name": name, "address": SCHEME + path(name), "bytes": size}


def is_being_written(name):
    """A file is locked while it is being written."""
    with open(path(name), "rb") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return False
        except BlockingIOError:
            return True


def files():
    """All files, and what interrupted runs left."""
    found = []
    for name in os.listdir(FOLDER):
        with contextlib.suppress(FileNotFoundError):
            status = os.stat(path(name))
            if not stat.S_ISREG(status.st_mode):
                continue
            if not name.endswith(PARTIAL):
                found.append(stored(name, status.st_size))
            elif not is_being_written(name):
                found.append({**stored(name, status.st_size), "isLeftover": True})
    return found


def keep(name, pieces):
    """Writes a file under another name, and renames it when all of it is there."""
    os.makedirs(FOLDER, mode=0o700, exist_ok=True)
    partial = path(name) + PARTIAL
    with open(os.open(partial, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("busy", "another run is writing it") from None
        try:
            if os.path.exists(path(name)):
                raise Refusal("exists", "it is there already")
            file.truncate(0)
            for piece in pieces:
                file.write(piece)
            file.flush()
            os.fsync(file.fileno())
            os.rename(partial, path(name))
        finally:
            # Gone where it was renamed.
            with contextlib.suppress(FileNotFoundError):
                os.unlink(partial)
    # The snapshot leaves this machine's other folders when this has returned: its name must outlive a crash.
    folder = os.open(FOLDER, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


# ---- The questions: each is given the message and its call, and returns the answer ----


def describe(_message, _call):
    return {
        "abi": "1.2", "id": "python-snapshot-store", "pluginVersion": "1.0.0", "kinds": ["snapshotStore"],
        "lowestHost": "0.1.0", "summary": "Keeps snapshots in a folder."}


def configure(message, _call):
    global FOLDER
    address = message["settings"].get("address")
    if address:
        FOLDER = os.path.join(message["baseFolder"], os.path.expanduser(address.removeprefix(SCHEME)))
    return {}


def list_files(_message, _call):
    return {"files": files()}


def put(message, call):
    name, size = message["name"], message["bytes"]
    keep(name, call.read(message["content"], size))
    return {"file": stored(name, size)}


def get(message, call):
    name, output = message["name"], message["output"]
    with open(path(name), "rb") as file:
        return {"bytes": sum(call.write(output, piece) for piece in iter(lambda: file.read(1 << 20), b""))}


def delete(message, _call):
    # It is not an error if the file is already gone.
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path(message["name"]))
    return {}


FUNCTIONS = {
    "describe": describe, "configure": configure, "snapshotStore.list": list_files, "snapshotStore.put": put,
    "snapshotStore.get": get, "snapshotStore.delete": delete}

# ---- The descriptors ----


class Cancelled(Exception):
    """Nobody waits for the answer any more."""


def received(line):
    """The descriptors of a line. They come through a socket, in the order of the lines, with one byte for each line."""
    if "descriptors" not in line:
        return []
    with socket.socket(fileno=os.dup(int(os.environ["QUORATE_PLUGIN_STREAMS"]))) as streams:
        return socket.recv_fds(streams, 1, 16)[1]


class Call:
    """A question that is worked on, and the descriptors that came with it: they are ours to close."""

    def __init__(self, descriptors):
        self.descriptors = descriptors
        self.is_cancelled = threading.Event()

    def wait(self, descriptor, events):
        """Until it is ready, or the call is cancelled. The other end of a pipe may be slow."""
        ready = select.poll()
        ready.register(descriptor, events)
        while not self.is_cancelled.is_set():
            if ready.poll(200):
                return
        raise Cancelled

    def read(self, reference, size):
        """The next `size` bytes, in pieces."""
        descriptor, left = self.descriptors[reference["$descriptor"]], size
        while left:
            self.wait(descriptor, select.POLLIN)
            piece = os.read(descriptor, min(left, 1 << 20))
            if not piece:
                raise Refusal("damaged", "of its %d bytes only %d came" % (size, size - left))
            left -= len(piece)
            yield piece

    def write(self, reference, piece):
        """Writes a piece, and returns its size. A pipe that is ready takes 4096 bytes at once, maybe no more."""
        descriptor, rest = self.descriptors[reference["$descriptor"]], memoryview(piece)
        while rest:
            self.wait(descriptor, select.POLLOUT)
            rest = rest[os.write(descriptor, rest[:4096]):]
        return len(piece)

    def close(self):
        for descriptor in self.descriptors:
            os.close(descriptor)


# ---- The lines ----


def answer(line, call):
    function = FUNCTIONS.get(line["function"])
    if function is None:
        return {"status": "unknown"}
    message = line["message"]
    if not isinstance(message, dict) or message.get("version") != 1:
        return {"status": "failed", "message": {"version": 1, "why": "the question is of another version of messages"}}
    try:
        return {"status": "ok", "message": {"version": 1, **function(message, call)}}
    except Cancelled:
        return {"status": "cancelled"}
    except Refusal as refusal:
        return {"status": "failed", "message": refusal.message}
    except OSError as fault:
        code = "absent" if isinstance(fault, FileNotFoundError) else "file"
        return {"status": "failed", "message": Refusal(code, fault.strerror or str(fault), "check the folder").message}
    except (AttributeError, IndexError, KeyError, TypeError, ValueError) as fault:
        why = "the question cannot be answered (" + type(fault).__name__ + ": " + str(fault) + ")"
        return {"status": "failed", "message": {"version": 1, "why": why}}


def main():
    # Whatever else writes to standard output would break the lines: from here on it goes to standard error.
    output = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    calls = {}
    turn = threading.Lock()

    def work(line, call):
        reply = json.dumps({"reply": line["call"], **answer(line, call)})
        call.close()
        with turn:
            del calls[line["call"]]
            output.write(reply + "\n")

    # Large files take long, and small ones do not wait for them.
    with concurrent.futures.ThreadPoolExecutor(16) as workers:
        for text in sys.stdin:
            line = json.loads(text)
            if "cancel" in line:
                with turn:
                    if line["cancel"] in calls:
                        calls[line["cancel"]].is_cancelled.set()
                continue
            call = Call(received(line))
            with turn:
                calls[line["call"]] = call
            workers.submit(work, line, call)
        with turn:
            for call in calls.values():
                call.is_cancelled.set()


if __name__ == "__main__":
    main()
