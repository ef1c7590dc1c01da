#!/usr/bin/env python3
"""An issuer for Quorate in one file of Python. It signs with the CA that the configuration brings (ca.certificate and
ca.key), by the module `cryptography` (Debian: python3-cryptography).

Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what
is in them. From top to bottom: signing, the questions of an issuer, and the lines. Yours will differ in the middle.
"""
import base64
import datetime
import ipaddress
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.x509.oid import ExtendedKeyUsageOID, ExtensionOID, NameOID


class Refusal(Exception):
    """Why something cannot be done, and what the user can do about it."""

    def __init__(self, why, fix=""):
        super().__init__(why)
        self.why = why
        self.fix = fix


# ---- Signing ----


def moment(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)


def end_of(certificate):
    """The last moment of a certificate, in seconds since 1970."""
    # A later version of the module knows its time zone.
    end = getattr(certificate, "not_valid_after_utc", None) or certificate.not_valid_after
    return end.replace(tzinfo=datetime.timezone.utc).timestamp()


def wanted_names(profile):
    names = [x509.DNSName(name) for name in profile["dnsNames"]]
    return names + [x509.IPAddress(ipaddress.ip_address(text)) for text in profile["addresses"]]


def asked_names(request):
    try:
        extension = request.extensions.get_extension_for_oid(ExtensionOID.SUBJECT_ALTERNATIVE_NAME)
    except x509.ExtensionNotFound:
        return []
    return list(extension.value)


def read_request(asked):
    """The signing request, if it is what the profile says."""
    profile = asked["profile"]
    try:
        request = x509.load_pem_x509_csr(asked["csr"].encode())
        if not request.is_signature_valid:
            raise Refusal("the signing request is not signed with the key that it names")
        common_names = [part.value for part in request.subject.get_attributes_for_oid(NameOID.COMMON_NAME)]
        names = asked_names(request)
    except (ValueError, TypeError, InvalidSignature):
        raise Refusal("the signing request cannot be read") from None
    if common_names != [profile["commonName"]]:
        raise Refusal("the signing request is for another name than it should be")
    if set(names) != set(wanted_names(profile)):
        raise Refusal("the signing request asks for other DNS names or addresses than it should")
    return request


def sign(certificate, key, asked):
    """The certificate for one request, PEM."""
    request = read_request(asked)
    profile = asked["profile"]
    if asked["notAfter"] > end_of(certificate):
        raise Refusal("the certificate would be valid for longer than the CA")
    usages = [ExtendedKeyUsageOID.SERVER_AUTH] if profile["isServer"] else []
    usages += [ExtendedKeyUsageOID.CLIENT_AUTH] if profile["isClient"] else []
    uses = dict.fromkeys(
        ["content_commitment", "data_encipherment", "key_agreement", "key_cert_sign", "crl_sign", "encipher_only",
         "decipher_only"], False)
    builder = (
        x509.CertificateBuilder()
        .subject_name(request.subject)
        .issuer_name(certificate.subject)
        .public_key(request.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(moment(asked["notBefore"]))
        .not_valid_after(moment(asked["notAfter"]))
        .add_extension(x509.KeyUsage(digital_signature=True, key_encipherment=True, **uses), critical=True)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(certificate.public_key()), critical=False))
    if usages:
        builder = builder.add_extension(x509.ExtendedKeyUsage(usages), critical=False)
    if wanted_names(profile):
        builder = builder.add_extension(x509.SubjectAlternativeName(wanted_names(profile)), critical=False)
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


# ---- The questions: each is given the message and its secrets, and returns the answer ----


def describe(_message, _secrets):
    return {
        "abi": "1.0", "id": "python-issuer", "pluginVersion": "1.0.0", "kinds": ["issuer"], "lowestHost": "0.1.0",
        "summary": "Issues from the CA that the configuration brings."}


def configure(_message, _secrets):
    return {}


def authority(message, _secrets):
    """Which CA is issued from. This issuer makes none."""
    if "existing" not in message:
        raise Refusal("there is no CA to issue from", "its files must be where ca.certificate and ca.key say")
    return {"isNew": False, "authority": {"certificate": message["existing"]["certificate"]}}


def issue(message, secrets):
    """Each request is answered by itself."""
    ca = message["authority"]
    if "key" not in ca:
        raise Refusal(
            "the CA's certificate is there, but not its private key, so nothing can be issued",
            "name the files that belong together by ca.certificate and ca.key")
    certificate = x509.load_pem_x509_certificate(ca["certificate"].encode())
    key = serialization.load_pem_private_key(secrets[ca["key"]["$secret"]], password=None)
    replies = []
    for asked in message["requests"]:
        try:
            replies.append({"id": asked["id"], "issued": sign(certificate, key, asked)})
        except Refusal as refusal:
            replies.append({"id": asked["id"], "refused": {"why": refusal.why, "retryable": False}})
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
        return {"status": "failed", "message": {"version": 1, "why": refusal.why, "fix": refusal.fix}}
    except OSError as fault:
        # A file or a program that is missing or may not be used, or a CA that does not answer.
        return {"status": "failed", "message": {"version": 1, "why": str(fault)}}
    except (AttributeError, IndexError, KeyError, TypeError, ValueError) as fault:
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
    # As many calls at once as the CA may be asked; others wait for their turn.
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
