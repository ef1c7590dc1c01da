#!/usr/bin/env python3
"""An issuer for Quorate that has certificates signed by the PKI of a Vault or OpenBao server, which has the CA's key.
docs/issuers/your-own-ca.md says how the server is set up. Signing requests are read by the module `cryptography` (Debian:
python3-cryptography).

Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
is in them. For another server, the first part is what changes.
"""
import base64
import datetime
import http.client
import ipaddress
import json
import os
import ssl
import sys
import threading
import urllib.error
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.x509.oid import ExtensionOID, NameOID

# What is under `with:` in the configuration, and `opener`, which asks the server.
settings = {}


class Refusal(Exception):
    """Why something cannot be done, what the user can do about it, and whether it may work a little later."""

    def __init__(self, why, fix="", setting=None, retryable=False, status=None):
        super().__init__(why)
        self.why = why
        self.fix = fix
        self.setting = setting
        self.retryable = retryable
        # The server's HTTP status, if it is the one that refuses.
        self.status = status


# ---- The server ----


def connect():
    """Makes what asks the server. The token never goes to a proxy, nor over the network without TLS."""
    url = urllib.parse.urlsplit(settings["url"])
    if url.scheme != "https" and url.hostname not in ("localhost", "127.0.0.1", "::1"):
        raise Refusal("the server would get the token without TLS", "write an address with https", "url")
    try:
        tls = ssl.create_default_context(cafile=settings.get("tlsCA"))
    except OSError as fault:
        raise Refusal("the CA of the server's own certificate cannot be read: " + str(fault), setting="tlsCA") from None
    return urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))


def mounted(path):
    """A path of the PKI."""
    return urllib.parse.quote(settings["mount"].strip("/") + "/" + path)


def ask(path, message=None, needs_token=True):
    """What the server answers."""
    request = urllib.request.Request(
        settings["url"].rstrip("/") + "/v1/" + path,
        data=None if message is None else json.dumps(message).encode(),
        headers={} if message is None else {"Content-Type": "application/json"})
    if needs_token:
        # It does not follow a redirect, which may lead anywhere.
        request.add_unredirected_header("X-Vault-Token", settings["token"])
    try:
        with settings["opener"].open(request, timeout=30) as reply:
            return reply.read().decode()
    except urllib.error.HTTPError as fault:
        raise refused(path, fault, needs_token) from None
    except (OSError, http.client.HTTPException) as fault:
        reason = getattr(fault, "reason", fault)
        why = "the server cannot be reached: " + str(reason)
        if isinstance(reason, ssl.SSLCertVerificationError):
            raise Refusal(why, "name the CA of the server's own certificate", "tlsCA") from None
        if isinstance(reason, ssl.SSLError):
            raise Refusal(why, "check that the server uses TLS at this address", "url") from None
        raise Refusal(why, "check the address, and that the server runs", "url", retryable=True) from None


def refused(path, fault, needs_token):
    """What an answer that is an error means. The server says it in {"errors": […]}."""
    try:
        said = " ".join("; ".join(json.loads(fault.read())["errors"]).split())
    except (KeyError, TypeError, ValueError):
        said = ""
    why = "the server answers " + path + " with HTTP status " + str(fault.code) + (": " + said if said else "")
    if fault.code == 403 and needs_token:
        fix = "get a new token if this one has expired. Its policy must allow `update` on that path"
        return Refusal(why, fix, "token", status=403)
    if fault.code in (403, 404):
        # Anyone may read the CA, but a path where nothing is mounted is forbidden too.
        return Refusal(why, "check that the PKI is mounted at `" + settings["mount"] + "`", "mount", status=fault.code)
    return Refusal(why, retryable=fault.code >= 500, status=fault.code)


def check_roles():
    """Refuses a role that does not exist, or that the token may not use. Without a valid token nothing can be checked."""
    try:
        ask("auth/token/lookup-self")
    except Refusal as refusal:
        if refusal.status == 403:
            return
        raise
    for setting in ("memberRole", "clientRole"):
        try:
            # Nothing is signed: the server finds the role first, and then misses the signing request.
            ask(mounted("sign/" + settings[setting]), {})
        except Refusal as refusal:
            if refusal.status not in (400, 403):
                raise
            if refusal.status == 403 or "unknown role" in refusal.why:
                fix = "name a role that exists, and that the token's policy allows `update` for"
                raise Refusal(refusal.why, fix, setting) from None


def sign(asked):
    """The certificate for one request, PEM. The server takes the names from the signing request, and the usages and the
    organization from its role."""
    profile = asked["profile"]
    check(asked)
    end = datetime.datetime.fromtimestamp(asked["notAfter"], datetime.timezone.utc)
    role = settings["memberRole"] if profile["isServer"] else settings["clientRole"]
    reply = ask(mounted("sign/" + role), {
        "csr": asked["csr"], "not_after": end.strftime("%Y-%m-%dT%H:%M:%SZ"),
        # Else the common name becomes a DNS name too, also of a client.
        "exclude_cn_from_sans": True})
    return json.loads(reply)["data"]["certificate"].strip() + "\n"


def check(asked):
    """Refuses a signing request that is not what its profile says: the server sees only the request."""
    profile = asked["profile"]
    try:
        request = x509.load_pem_x509_csr(asked["csr"].encode())
        if not request.is_signature_valid:
            raise Refusal("the signing request is not signed with the key that it names")
        common_names = [part.value for part in request.subject.get_attributes_for_oid(NameOID.COMMON_NAME)]
        names = {name.value for name in alternative_names(request)}
    except (ValueError, TypeError, InvalidSignature):
        raise Refusal("the signing request cannot be read") from None
    if common_names != [profile["commonName"]]:
        raise Refusal("the signing request is for another name than it should be")
    if names != {*profile["dnsNames"], *map(ipaddress.ip_address, profile["addresses"])}:
        raise Refusal("the signing request asks for other DNS names or addresses than it should")


def alternative_names(request):
    try:
        return request.extensions.get_extension_for_oid(ExtensionOID.SUBJECT_ALTERNATIVE_NAME).value
    except x509.ExtensionNotFound:
        return []


# ---- The questions: each is given the message and its secrets, and returns the answer ----


def describe(_message, _secrets):
    return {
        "abi": "1.1", "id": "vault-issuer", "pluginVersion": "1.0.0", "kinds": ["issuer"],
        "summary": "Has certificates signed by the PKI of a Vault or OpenBao server."}


def configure(message, secrets):
    settings.update(message["settings"])
    settings["token"] = secrets[settings["token"]["$secret"]].decode().strip()
    settings["opener"] = connect()
    return {}


def authority(_message, _secrets):
    """Which CA is issued from: the server's. Quorate compares it with the cluster's. Plans ask this too, so it works
    with a token that has expired."""
    certificate = ask(mounted("ca/pem"), needs_token=False).strip() + "\n"
    if certificate == "\n":
        raise Refusal(
            "the server has no CA at `" + settings["mount"] + "`",
            "make one: `vault write " + settings["mount"] + "/root/generate/internal common_name=etcd-ca …`", "mount")
    check_roles()
    return {"isNew": False, "authority": {"certificate": certificate}}


def issue(message, _secrets):
    """Each request is answered by itself, but a token that is refused fails them all."""
    replies = []
    for asked in message["requests"]:
        try:
            replies.append({"id": asked["id"], "issued": sign(asked)})
        except Refusal as refusal:
            if refusal.status == 403:
                raise
            replies.append({"id": asked["id"], "refused": {"why": refusal.why, "retryable": refusal.retryable}})
    return {"replies": replies}


FUNCTIONS = {"describe": describe, "configure": configure, "issuer.authority": authority, "issuer.issue": issue}

# ---- The lines ----


def answer(call):
    function = FUNCTIONS.get(call["function"])
    if function is None:
        return {"status": "unknown"}
    message = call["message"]
    if not isinstance(message, dict) or message.get("version") != 1:
        return {"status": "failed", "message": {"version": 1, "why": "the question is of another version of messages"}}
    secrets = [base64.b64decode(text) for text in call.get("secrets", [])]
    try:
        return {"status": "ok", "message": {"version": 1, **function(message, secrets)}}
    except Refusal as refusal:
        setting = {} if refusal.setting is None else {"setting": refusal.setting}
        return {"status": "failed", "message": {"version": 1, "why": refusal.why, "fix": refusal.fix, **setting}}
    except (AttributeError, IndexError, KeyError, OSError, TypeError, ValueError) as fault:
        # Its text could hold a secret; its name cannot.
        why = "the question cannot be answered (" + type(fault).__name__ + ")"
        return {"status": "failed", "message": {"version": 1, "why": why}}


class Replies:
    """Answers each call once: with what came of it, or with `cancelled` as soon as nobody waits for it."""

    def __init__(self, output):
        self.output = output
        self.lock = threading.Lock()
        self.open = set()

    def begin(self, call):
        with self.lock:
            self.open.add(call)

    def end(self, call, reply):
        with self.lock:
            if call in self.open:
                self.open.remove(call)
                print(json.dumps({"reply": call, **reply}), file=self.output)


def main():
    # Whatever else writes to standard output would break the lines: from here on it goes to standard error.
    replies = Replies(os.fdopen(os.dup(1), "w", buffering=1))
    os.dup2(2, 1)
    # As many calls at once as the server may be asked; others wait for their turn.
    threads = ThreadPoolExecutor(max_workers=16)
    for line in sys.stdin:
        call = json.loads(line)
        if "cancel" in call:
            replies.end(call["cancel"], {"status": "cancelled"})
            continue
        replies.begin(call["call"])
        threads.submit(work, replies, call)
    # Nobody waits for the rest.
    sys.stderr.flush()
    os._exit(0)


def work(replies, call):
    try:
        replies.end(call["call"], answer(call))
    except BaseException as fault:
        # A thread would end by it unseen. Its text could hold a secret; its name cannot.
        print("the call " + call["function"] + " failed: " + type(fault).__name__, file=sys.stderr, flush=True)
        os._exit(1)


if __name__ == "__main__":
    main()
