extension ExplanationSubject {
  /// Certificates, the CA, issuers, the control plane.
  static let certificates = ExplanationSubject(
    title: "Certificates", about: "Certificates, the CA and its rotation, issuers, and the control plane's nodes.",
    text: """
      ca.expired
      The CA has expired, so nothing that it signs is valid.
      fix: Replace it with `quorate certs rotate-ca`.

      ca.foreign
      A host trusts another CA than the cluster's. A CA that is there is never overwritten, because somebody may rely
      on it.
      fix: Find out whose it is. If nobody needs it, move it away. If it should become the cluster's CA, run `quorate
      certs rotate-ca`.

      ca.key-astray
      The CA's key is also on a host where it does not belong. Anyone who reads it can join the cluster.
      fix: Move the file off that host, to a safe place. Delete it only when you know that another copy exists.

      ca.key-missing
      Certificates must be issued, and the CA's key cannot be found or read.
      fix: Put the key back in its place, or name its file in `ca.key`. If it is lost, create a new CA with `quorate
      certs rotate-ca`.

      ca.not-a-ca
      The certificate that is named as the CA's is not a CA certificate.
      fix: Name the certificate that the members' certificates were signed with.

      ca.not-on-first-host
      A host has a CA, and the first host of the configuration, where the CA belongs, has none.
      fix: Copy the CA's certificate and key to the first host, or move them away if nobody needs them.

      ca.rotation
      The CA is being replaced, and that has not been finished. Until then, no other command issues certificates.
      fix: Finish it with `quorate certs rotate-ca`, or undo it with `quorate certs rotate-ca --undo`.

      ca.unreadable
      The file that should hold the CA's certificate does not hold a certificate.
      fix: Put the CA's certificate there in PEM form, or move the file away.

      certificate.address
      A certificate lacks an address that others reach the member at, so they refuse it.
      fix: Run `quorate certs renew`, which replaces it with one that has all names.

      certificate.ca-key
      The CA's key cannot be found. No certificate can be renewed without it.
      fix: Put it back, or name its file in `ca.key`. If it is lost, create a new CA with `quorate certs rotate-ca`.

      certificate.expired
      A certificate has expired.
      fix: Run `quorate certs renew`. If the CA has expired too, run `quorate certs rotate-ca`.

      certificate.expires
      A certificate expires soon.
      fix: Run `quorate certs renew`. `quorate certs timer --renew` does this by itself from then on.

      certificate.issuer
      A certificate was issued by another CA than the cluster's.
      fix: Run `quorate certs renew`.

      certificate.key
      A certificate and the key next to it do not match.
      fix: Run `quorate certs renew`, which replaces both.

      certificate.missing
      A certificate or its key is not there.
      fix: Run `quorate apply`, which issues it.

      certificate.mode
      The mode of a key, a certificate or their folder is wrong. If others can read a key, they can join the cluster.
      fix: Run `quorate apply`, which sets the mode. If somebody may have read a key, replace it with `quorate certs
      renew`, or for the CA's key with `quorate certs rotate-ca`.

      certificate.not-yet-valid
      A certificate is not valid yet. Most often, a clock is wrong.
      fix: Check the clocks of this machine and the hosts, then run `quorate certs renew`.

      certificate.owner
      A certificate or key belongs to another user than it should.
      fix: Run `quorate apply`, which corrects it.

      certificate.profile
      A certificate differs from what the configuration asks for.
      fix: Run `quorate certs renew`.

      certificate.served
      A member does not present the certificate in its file.
      fix: See with `ss -ltnp` which program listens there. etcd itself reads the file again for every connection.

      certificate.unreadable
      A certificate or key cannot be read as one.
      fix: Run `quorate certs renew`, which replaces both.

      certificate.unseen
      Quorate could not tell which certificate a member presents.
      fix: Check the member with `quorate status`.

      certificates.days
      How many days the certificates of an adopted cluster are still valid.

      certificates.expired
      Certificates have expired, and the cluster is down because of it.
      fix: Renew them first, with `quorate certs renew`.

      issuer.failed
      The issuer failed, or what it returned cannot be used.
      fix: Do what the error says, then run the same command again.

      issuer.pending
      Some certificates are not issued yet, because somebody must sign them first. Their keys wait on the hosts.
      fix: When they are signed, run the same command again. It continues from there.

      issuer.refused
      The issuer refuses a certificate.
      fix: Correct what it objects to, then run the same command again.

      issuer.silent
      The issuer answered, but left out one of the certificates.
      fix: Report this to the author of the issuer's plugin.

      issuer.unknown
      The issuer keeps the CA's key, and did not say which CA it signs with. Nothing needs it until certificates are
      due.
      fix: Fix the cause that the warning gives. `quorate plugins doctor` asks the issuer again.

      pending.damaged
      A request for a certificate that waits on a host was changed since Quorate wrote it.
      fix: Find out who changed it. Then remove the request and its key, and run the same command again. It makes new
      ones.

      rotation.configured
      Every host already trusts the CA that the configuration names, and no other.
      fix: To replace the CA, first name the new one's files under `ca`.

      rotation.misplaced
      While the CA is being replaced, another host became the first one of the configuration. The new CA's key would
      stay behind on the old one.
      fix: Keep the old order of the hosts until the rotation has ended.

      rotation.not-healthy
      The CA is replaced only while the cluster is healthy.
      fix: See with `quorate health` what is wrong. `quorate apply` starts members that are down.

      rotation.undo
      `--undo` is for a CA whose key Quorate keeps on the first host. Here, the configuration says which CA is the new
      one.
      fix: Name the old CA's files under `ca` again, and run `quorate certs rotate-ca`.
      """)
}
