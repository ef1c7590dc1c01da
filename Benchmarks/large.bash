# shellcheck shell=bash
# What the cases with a large database have in common: three members of etcd 3.5 on this machine, and clients that write to
# them. SIZE is the database's size in megabytes. Sourced, not run.

# need_newer_etcd: puts etcd 3.5 first in PATH. Debian 12's has no etcdutl, and stores no hashes.
need_newer_etcd() {
  local folder=${QUORATE_NEWER_ETCD:-$LAB_CACHE/newer-etcd}
  [ -x "$folder/etcdutl" ] || [ -n "${QUORATE_NEWER_ETCD:-}" ] || [ "$EUID" != 0 ] || "$LAB/build" >&2
  [ -x "$folder/etcdutl" ] || die "$folder has no etcdutl: run Tests/Lab/build as root, or set QUORATE_NEWER_ETCD"
  export PATH=$folder:$PATH
}

# need_snapshot: sets SNAPSHOT to a snapshot of that size. It is made once, by a real etcd, and kept.
need_snapshot() {
  local url=http://127.0.0.1:23490
  SNAPSHOT=$REPOSITORY/.build/benchmarks/$SIZE.db
  [ ! -e "$SNAPSHOT" ] || return 0
  say "filling a database of $SIZE MB, which is kept as $SNAPSHOT"
  etcd --data-dir "$WORK/filled" --listen-client-urls "$url" --advertise-client-urls "$url" \
    --listen-peer-urls http://127.0.0.1:23491 --unsafe-no-fsync --max-txn-ops 512 --quota-backend-bytes 8000000000 \
    >>"$LOG" 2>&1 &
  SERVERS=("$!")
  etcdctl --endpoints "$url" --dial-timeout 30s --command-timeout 30s endpoint health >>"$LOG" 2>&1
  "$BENCHMARKS/client.py" fill "${url##*:}" "$SIZE"
  etcdctl --endpoints "$url" snapshot save "$SNAPSHOT" >>"$LOG" 2>&1
  stop_servers
  rm -rf "$WORK/filled"
}

# restore_cluster: a new cluster with that snapshot. What the restore took is in MEASURED, what it said in restore.json.
restore_cluster() {
  local mark
  need_snapshot
  stop_members
  laptop_cluster ECDSA-P256 v1.33.4
  echo "  etcd: {extraArgs: {quota-backend-bytes: 8000000000}}" >> "$LAPTOP/cluster.yaml"
  PKI=$LAPTOP/infra0/etc/kubernetes/pki/etcd
  apply_on_laptop
  settle
  mark=$(wc -l < "$LOG")
  measure -- "$QUORATE" restore "$SNAPSHOT" --cluster bench --allow-other-cluster --yes --output json \
    -f "$LAPTOP/cluster.yaml"
  tail -n "+$((mark + 1))" "$LOG" > "$LAPTOP/restore.json"
  RESTORED=$SIZE
}

need_cluster() { [ "${RESTORED:-}" = "$SIZE" ] || restore_cluster; }

# etcdctl_of NUMBER: sets ETCDCTL to the command that asks this member.
etcdctl_of() {
  ETCDCTL=(etcdctl --endpoints "https://127.0.0.1:234${1}0" --cacert "$PKI/ca.crt" --cert "$PKI/healthcheck-client.crt"
    --key "$PKI/healthcheck-client.key" --command-timeout 300s)
}

# while_writing CASE SERIES COMMAND...: records what a command costs CLIENT, the arguments of client.py; without them, a
# client of all three members.
while_writing() {
  local metric client=("${CLIENT[@]}")
  [ "${#client[@]}" -gt 0 ] || client=(etcd "$PKI" 23400 23410 23420)
  # Earlier runs have left gigabytes to be written.
  sync
  settle
  measure_with "$BENCHMARKS/client.py" "${client[@]}" -- "${@:3}"
  for metric in slowest failed wall; do record "$1-$SIZE" "$2" "$metric" "$(measured "$metric")"; done
}
CLIENT=()
