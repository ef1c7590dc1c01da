#!/bin/sh
# An issuer for Quorate in plain shell, with jq and openssl. It signs with the CA that the configuration brings (ca.certificate
# and ca.key).
#
# Each line of standard input is a call, each line of standard output the answer to one; docs/plugin-protocol.md says what is in
# them. From top to bottom: signing, the questions of an issuer, and the lines. Yours will differ in the middle. It answers one
# call after the other, so it cannot stop while it works on one: if your CA takes more than a second or two, begin with the
# issuer in Python or Go.
#
# The variables of a request are set by what jq writes of it.
# shellcheck disable=SC2016,SC2154
umask 077
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
# Whatever else writes to standard output would break the lines: from here on it goes to standard error.
exec 3>&1 1>&2

# ---- Signing ----

cat >"$work/ca.cnf" <<END
[ca]
default_ca = own
[own]
database = $work/index
new_certs_dir = $work
rand_serial = yes
default_md = sha256
policy = names
[names]
organizationName = optional
commonName = supplied
END

# names KIND FILE: the alternative names in a certificate (x509) or a signing request (req), in an order that can be compared.
names() {
  openssl "$1" -in "$2" -noout -text | sed -n '/X509v3 Subject Alternative Name/{n;p;}' | tr -d ' ' | tr , '\n' | sort
}

# sign: writes the certificate for what the variables of `issue` say, or says why not. An issuer signs only what both the
# signing request and its profile say; openssl checks the request's signature. The key never is an argument, nor in a file.
sign() {
  printf '%s' "$csr" | base64 -d >"$work/csr"
  case $(openssl req -in "$work/csr" -noout -subject -nameopt RFC2253 2>/dev/null) in
  "subject=CN=$name${organization:+,O=$organization}" | "subject=${organization:+O=$organization,}CN=$name") ;;
  *) echo "the signing request is for another name than it should be" && return 1 ;;
  esac
  # `notAfter=2036-12-20 18:12:43Z`; -checkend refuses one that ends together with the CA.
  last=$(openssl x509 -in "$work/ca.crt" -noout -enddate -dateopt iso_8601 | tr -dc 0-9)
  if [ "${until%Z}" -gt "$last" ]; then
    echo "the certificate would be valid for longer than the CA" && return 1
  fi
  {
    echo "basicConstraints = critical,CA:FALSE"
    echo "keyUsage = critical,digitalSignature,keyEncipherment"
    echo "authorityKeyIdentifier = keyid"
    [ -z "$usages" ] || echo "extendedKeyUsage = $usages"
    [ -z "$alternatives" ] || echo "subjectAltName = $alternatives"
  } >"$work/extensions"
  : >"$work/index"
  if ! printf '%s' "$key" | base64 -d | openssl ca -batch -notext -preserveDN -config "$work/ca.cnf" \
    -extfile "$work/extensions" -cert "$work/ca.crt" -keyfile /dev/stdin -startdate "$from" -enddate "$until" \
    -in "$work/csr" -out "$work/crt" >/dev/null 2>&1; then
    echo "openssl does not sign it: the signing request is damaged, or the CA's key is another one's" && return 1
  fi
  if [ "$(names req "$work/csr")" != "$(names x509 "$work/crt")" ]; then
    echo "the signing request asks for other DNS names or addresses than it should" && return 1
  fi
}

# ---- The questions: each is given the line in $line, and answers the call $call ----

ok() { printf '{"reply":%s,"message":{"version":1%s}}\n' "$call" "$1" >&3; }
# fail WHY: the words have no quotes, backslashes or line breaks.
fail() { printf '{"reply":%s,"status":"failed","message":{"version":1,"why":"%s"}}\n' "$call" "$1" >&3; }
# ask FILTER: a part of the line; nothing if it is missing.
ask() { printf '%s\n' "$line" | jq -r "$1" 2>/dev/null; }
# Whether the message is of the version that is known here.
is_known() { [ "$(ask .message.version)" = 1 ] || { fail "the question is of another version of messages" && false; }; }

describe() {
  ok ',"abi":"1.1","id":"shell-issuer","pluginVersion":"1.0.0","kinds":["issuer"],"lowestHost":"0.1.0","summary":"Issues from the CA that the configuration brings."'
}

# Which CA is issued from. This issuer makes none.
authority() {
  is_known || return
  certificate=$(ask '.message.existing.certificate | strings | tojson')
  if [ -z "$certificate" ]; then
    fail "there is no CA to issue from"
  else
    ok ",\"isNew\":false,\"authority\":{\"certificate\":$certificate}"
  fi
}

# Each request is answered by itself.
issue() {
  # Without requests there is nothing to start jq for.
  case $line in *'"requests":['*) ;; *) fail "there are no requests" && return ;; esac
  is_known || return
  ask '.message.authority.certificate | strings' >"$work/ca.crt"
  key=$(ask '.secrets[.message.authority.key["$secret"]]')
  [ -s "$work/ca.crt" ] || { fail "there is no CA to issue from" && return; }
  [ -n "$key" ] || { fail "the CA's certificate is there, but not its private key, so nothing can be issued" && return; }
  # One line a request, with every value quoted for the shell.
  ask '.message.requests[] | .profile as $profile | @sh "id=\(.id | tojson) csr=\(.csr | @base64)
    from=\(.notBefore | strftime("%Y%m%d%H%M%SZ")) until=\(.notAfter | strftime("%Y%m%d%H%M%SZ"))
    name=\($profile.commonName) organization=\($profile.organization // "")
    usages=\([if $profile.isServer then "serverAuth" else empty end, if $profile.isClient then "clientAuth" else empty end]
      | join(","))
    alternatives=\([($profile.dnsNames[] | "DNS:" + .), ($profile.addresses[] | "IP:" + .)] | join(","))"
    | gsub("\n *"; " ")' >"$work/requests"
  replies=
  while IFS= read -r request; do
    eval "$request"
    if why=$(sign); then
      answer="\"issued\":\"$(awk '{ printf "%s\\n", $0 }' "$work/crt")\""
    else
      answer="\"refused\":{\"why\":\"$why\",\"retryable\":false}"
    fi
    replies="$replies${replies:+,}{\"id\":$id,$answer}"
  done <"$work/requests"
  ok ",\"replies\":[$replies]"
}

# ---- The lines ----

while IFS= read -r line; do
  # Nobody waits for a call any more: it is answered already.
  case $line in '{"cancel":'*) continue ;; esac
  # A line begins with these two. The shell itself takes them out: a program for each call would cost more than the answer.
  call=${line#'{"call":'} call=${call%%,*}
  function=${line#*'"function":"'} function=${function%%'"'*}
  case $function in
  describe) describe ;;
  configure) ok '' ;;
  issuer.authority) authority ;;
  issuer.issue) issue ;;
  *) printf '{"reply":%s,"status":"unknown"}\n' "$call" >&3 ;;
  esac
done
