#!/bin/sh
# restore.sh VERB DATA ID ...: the part of a restore that runs on a host. Quorate puts this script there, next to the
# snapshot, and removes it at the end. Everything is in etcd's own data folder, which may be a separate file system:
#     quorate-restore-ID.db   the snapshot, until it is restored
#     quorate-restore-ID      the restored data, until it becomes DATA/member
#     member.before-ID        the previous DATA/member
#     quorate-swapped-ID      exists while DATA/member is the restored data
#     member.undone-ID        the restored data, after the restore was undone
#     quorate-restore-ID.copy a copy of DATA/member that runs alone, to take a snapshot of it
#     quorate-defrag          the database while "defragment", which is no part of a restore, works on it
# Each verb can be repeated, and continues where it was interrupted. "look", "owner" and "tool" change
# nothing.
#
# shellcheck disable=SC2016
set -u
export ETCDCTL_API=3
verb=$1 data=$2 id=$3
shift 3
new=$data/quorate-restore-$id
old=$data/member.before-$id
swapped=$data/quorate-swapped-$id
undone=$data/member.undone-$id

die() { echo "$1"; exit 1; }

# The minor version that an etcd program reports.
minor_of() { "$@" version 2>/dev/null | sed -n 's/^etcd[a-z]* version: *\([0-9]*\.[0-9]*\).*/\1/p'; }

# Runs an etcd program: the host's own, or the one in etcd's image, in a container.
run() {
  case $runtime in
  host) "$@" ;;
  ctr)
    ctr --namespace k8s.io run --rm --net-host --env ETCDCTL_API=3 \
      ${data:+--mount "type=bind,src=$data,dst=$data,options=rbind:rw"} "$image" "quorate-$id-$$" "$@"
    ;;
  *)
    program=$1
    shift
    "$runtime" run --rm --network host --env ETCDCTL_API=3 ${data:+--volume "$data:$data"} \
      --entrypoint "$program" "$image" "$@"
    ;;
  esac
}

# Stops a copy of the data that runs alone, and removes it.
end_copy() { # FOLDER
  if read -r process runtime name <"$1/pid"; then
    [ "$runtime" != ctr ] || ctr --namespace k8s.io task kill "$name" >/dev/null 2>&1
    tries=0
    # The number may belong to another program by now. The right one has the folder among its arguments.
    while grep -q -s -F -e "$1" "/proc/$process/cmdline" && [ "$tries" -lt 30 ]; do
      [ "$tries" != 0 ] || kill "$process"
      tries=$((tries + 1))
      sleep 1
    done
  fi 2>/dev/null
  rm -rf -- "$1" || die "cannot remove $1"
}

has_image() { # RUNTIME
  case $1 in
  ctr) ctr --namespace k8s.io images ls -q 2>/dev/null | grep -qxF -e "$image" ;;
  *) "$1" image inspect "$image" >/dev/null 2>&1 ;;
  esac
}

# Whether $tool can restore. etcdctl cannot from 3.6 on, although its "snapshot restore --help" still exits with 0.
restores() {
  case $tool-$minor in etcdutl-* | etcdctl-3.[0-5]) ;; *) return 1 ;; esac
  run "$tool" snapshot restore --help >/dev/null 2>&1
}

# Finds the program that restores. It must have the member's version, because another one may write a different format.
find_tool() {
  runtime=host
  [ -n "$minor" ] || minor=$(etcd --version 2>/dev/null | sed -n 's/^etcd Version: *\([0-9]*\.[0-9]*\).*/\1/p')
  [ -n "$minor" ] || die "etcd is not in the search path, so the version of the tools that it needs is not known"
  seen=
  for tool in etcdutl etcdctl; do
    command -v "$tool" >/dev/null || continue
    version=$(minor_of "$tool")
    seen="$seen $tool $version"
    if [ "$version" = "$minor" ] && restores; then return; fi
  done
  case $minor in 3.[0-5]) hint= ;; *) hint="; from 3.6 on, only etcdutl restores" ;; esac
  [ -n "$image" ] || die "no tool of etcd $minor is in the search path:${seen:- neither etcdutl nor etcdctl}$hint"
  for runtime in ctr docker podman; do
    if command -v "$runtime" >/dev/null && has_image "$runtime"; then
      for tool in etcdutl etcdctl; do
        if [ "$(minor_of run "$tool")" = "$minor" ] && restores; then return; fi
      done
    fi
  done
  die "no tool of etcd $minor was found: on the host${seen:- none}, and $image is not in its container runtime$hint"
}

# Prints the records of a log that say which cluster it belongs to and how far it is committed, as bytes. Reads od's
# words, two of four bytes per line, and skips all other records. A record begins with its length, whose highest byte
# tells how many bytes of padding follow up to a multiple of eight (etcd server/storage/wal/encoder.go,
# encodeFrameSize). Its type is its second byte. After the last one, there are only zeros.
newest_records='
  function bytes(word, text, i) {
    for (i = 0; i < 4; i++) { text = text " " word % 256; word = int(word / 256) }
    return text
  }
  NR < skipped { next }
  wanted == 0 {
    if ($1 == 0) exit
    padding = int($2 / 16777216)
    wanted = ($1 + (padding >= 128 ? padding % 8 : 0)) / 8
    at = 0
    next
  }
  {
    if (at++ == 0) {
      type = int($1 / 256) % 256
      record = ""
      if (type != 1 && type != 3) { skipped = NR + wanted; wanted = 0; next }
    }
    record = record bytes($1) bytes($2)
    if (--wanted == 0) newest[type] = record
  }
  END {
    if (1 in newest) print "owner" newest[1]
    if (3 in newest) print "state" newest[3]
  }'

# Whether an etcd has a file open.
is_open() {
  # shellcheck disable=SC2013 # these paths have no spaces
  for process in $(grep -l -s -x etcd /proc/[0-9]*/comm); do
    for descriptor in "${process%/*}"/fd/*; do
      # shellcheck disable=SC3013 # dash and BusyBox have -ef too
      [ ! "$descriptor" -ef "$1" ] || return 0
    done
  done
  return 1
}

case $verb in
defragment) # IMAGE MINOR: defragments the database of a stopped member, which keeps its file until the new one is whole
  image=$1 minor=$2 database=$data/member/snap/db work=$data/quorate-defrag
  find_tool
  ! is_open "$database" || die "etcd still has $database open"
  trap 'rm -rf -- "$work"' EXIT
  trap 'exit 1' HUP INT TERM
  rm -rf -- "$work"
  # The tool replaces the file that it is given, so it gets another name of it.
  { mkdir -m 700 -- "$work" && mkdir -p -- "$work/member/snap" && ln -- "$database" "$work/member/snap/db"; } ||
    die "cannot make $work"
  said=$(run "$tool" defrag --data-dir "$work" 2>&1) || die "$tool says: $(printf '%s\n' "$said" | tail -n 3)"
  set -- "$work/member/snap/db"
  { chown -h --reference="$database" -- "$1" && sync -d -- "$1"; } || die "cannot write $1"
  # If the run was killed, another one may have started the member. It would go on writing to the replaced file.
  ! is_open "$database" || die "something started the member in the meantime"
  { mv -f -T -- "$1" "$database" && sync -d -- "${database%/*}"; } || die "cannot place $database"
  ;;
look) # prints the data's size in KiB, which cluster it belongs to, and how far its log is known to be committed
  [ -d "$data/member" ] || die "there is no data in $data"
  echo "size $(du -sk -- "$data/member" | cut -f 1)"
  # The newest file of the log that says something: one that was just created is still empty.
  for file in $(cd -- "$data/member/wal" 2>/dev/null && ls -r); do
    case $file in *.wal) ;; *) continue ;; esac
    said=$(od -An -v -tu4 -w8 -- "$data/member/wal/$file" | awk "$newest_records")
    case $said in *state*) break ;; esac
  done
  echo "${said:-}"
  ;;
owner) # prints which member the data belongs to: each file of the log begins with that
  set -- "$data"/member/wal/*.wal
  od -An -v -tu4 -w8 -N 256 -- "$1" | awk "$newest_records"
  ;;
tool) # IMAGE MINOR: finds the tool that restores here, and whether it can raise the revision
  # A new host has no data folder yet, and no container starts with a mount that is missing.
  image=$1 minor=$2 data=
  find_tool
  said=$(run "$tool" snapshot restore --help 2>&1) || die "$tool says: $said"
  case $said in *--bump-revision*) echo "raises" ;; *) echo "$tool $minor" ;; esac
  ;;
prepare) # IMAGE MINOR NAME CLUSTER TOKEN PEER OWNER BUMP: restores the snapshot next to the data, which is not touched
  image=$1 minor=$2 name=$3 cluster=$4 token=$5 peer=$6 owner=$7 bump=$8
  if [ -d "$new/member" ]; then exit 0; fi
  [ -e "$new.db" ] || die "$new.db does not exist"
  # Both are useless afterwards. After a failure, they would take space from the member that is still running.
  trap 'rm -rf -- "$new.partial" "$new.db"' EXIT
  find_tool
  if [ -n "$bump" ]; then
    run "$tool" snapshot restore --help 2>&1 | grep -q -e --bump-revision ||
      die "$tool of etcd $minor here has no --bump-revision: leave it out, or use a version that has it"
  fi
  rm -rf -- "$new.partial"
  said=$(run "$tool" snapshot restore "$new.db" --data-dir "$new.partial" --name "$name" --initial-cluster "$cluster" \
    --initial-cluster-token "$token" --initial-advertise-peer-urls "$peer" \
    ${bump:+--bump-revision "$bump" --mark-compacted} 2>&1) || die "$tool says: $said"
  [ -e "$new.partial/member/snap/db" ] || die "$tool restored nothing: $said"
  [ "$owner" = - ] || chown -R -- "$owner" "$new.partial" || die "cannot give $new.partial to $owner"
  chmod -R go-rwx -- "$new.partial"
  find "$new.partial" -exec sync -d {} +
  mv -T -- "$new.partial" "$new" || die "cannot place $new"
  ;;
swap) # moves the previous data aside, and the restored data into its place
  [ ! -e "$swapped" ] || exit 0
  if [ -d "$new/member" ]; then
    if [ -e "$data/member" ]; then
      [ ! -e "$old" ] || die "both $old and $data/member exist: something started the member in the meantime"
      mv -T -- "$data/member" "$old" || die "cannot move $data/member"
    fi
    mv -T -- "$new/member" "$data/member" || die "cannot place $data/member"
  fi
  # An empty folder is left by a run that was interrupted exactly here.
  [ -d "$new" ] || die "$new does not exist: nothing was restored"
  (set -C; true >"$swapped") 2>/dev/null || die "cannot write $swapped"
  rmdir -- "$new" || die "cannot remove $new"
  sync -d -- "$data" 2>/dev/null
  ;;
discard) # removes restored data that is not in place yet
  [ ! -e "$swapped" ] || die "the restored data is already in place"
  [ ! -d "$new" ] || [ -d "$new/member" ] ||
    die "the restored data is half in place: finish with the same command as before, or undo it"
  rm -rf -- "$new" "$new.partial" "$new.db" "$new.db.partial" || die "cannot remove $new"
  ;;
back) # puts the previous data back, and keeps the restored data: someone may have written to it
  if [ -e "$old" ]; then
    if [ -e "$data/member" ]; then
      [ ! -e "$undone" ] || die "both $undone and $data/member exist: something started the member in the meantime"
      mv -T -- "$data/member" "$undone" || die "cannot move $data/member"
    fi
    mv -T -- "$old" "$data/member" || die "cannot put $old back"
  fi
  rm -rf -- "$new" "$new.partial" "$new.db" "$new.db.partial" "$swapped" || die "cannot remove $new"
  sync -d -- "$data" 2>/dev/null
  ;;
survive) # IMAGE NAME CLIENT PEER METRICS CERTIFICATE KEY CA HOLDER: starts a copy of the data as a cluster of one, on
  # loopback, until "end", or until the file HOLDER is gone or another one: then the run that asked for the copy is gone too
  image=$1 name=$2 client=$3 peer=$4 metrics=$5 certificate=$6 key=$7 authority=$8 holder=$9
  who=$(cat -- "$holder" 2>/dev/null)
  [ -n "$who" ] || die "the run that asked for this has ended"
  for copy in "$data"/quorate-restore-*.copy; do [ ! -d "$copy" ] || end_copy "$copy"; done
  [ -d "$data/member" ] || die "there is no data in $data"
  rm -rf -- "$new.copy"
  mkdir -m 700 -- "$new.copy" || die "cannot make $new.copy"
  cp -a -- "$data/member" "$new.copy/member" || die "cannot copy $data/member: is there room?"
  set -- etcd --name "$name" --data-dir "$new.copy" --force-new-cluster --listen-client-urls "https://127.0.0.1:$client" \
    --advertise-client-urls "https://127.0.0.1:$client" --listen-peer-urls "http://127.0.0.1:$peer" \
    --listen-metrics-urls "http://127.0.0.1:$metrics" \
    --cert-file "$certificate" --key-file "$key" --trusted-ca-file "$authority" --client-cert-auth
  pki=${authority%/*}
  runtime=host
  if [ -n "$image" ]; then
    for runtime in ctr docker podman host; do
      if command -v "$runtime" >/dev/null && has_image "$runtime"; then break; fi
    done
  fi
  case $runtime in
  host) command -v etcd >/dev/null || die "etcd is not in the search path, and $image is not in a container runtime" ;;
  ctr)
    set -- ctr --namespace k8s.io run --rm --net-host --mount "type=bind,src=$data,dst=$data,options=rbind:rw" \
      --mount "type=bind,src=$pki,dst=$pki,options=rbind:ro" "$image" "quorate-survivor-$id" "$@"
    ;;
  *)
    set -- "$runtime" run --rm --network host --name "quorate-survivor-$id" --volume "$data:$data" \
      --volume "$pki:$pki:ro" "$image" "$@"
    ;;
  esac
  setsid timeout 3600 "$@" >"$new.copy/log" 2>&1 </dev/null &
  process=$!
  echo "$process $runtime quorate-survivor-$id" >"$new.copy/pid"
  (
    trap '' HUP
    # Wait first: in the beginning, the process is not yet the program by which it is recognised.
    while sleep 2 && [ -d "$new.copy" ] && [ "$(cat -- "$holder")" = "$who" ]; do :; done
    end_copy "$new.copy"
  ) >/dev/null 2>&1 </dev/null &
  ;;
serves) # METRICS: prints "yes" if the copy serves; if not after five seconds, etcd's latest message
  read -r process runtime name <"$new.copy/pid" || die "the copy has ended"
  tries=0
  while [ "$tries" -lt 10 ]; do
    # etcd opens its client port before it has read its data, but this one only afterwards (etcd embed/etcd.go,
    # StartEtcd).
    if timeout 5 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
      "$1" 2>/dev/null | grep -q '^etcd_server_has_leader 1'; then
      echo "yes"
      exit 0
    fi
    kill -0 "$process" 2>/dev/null || die "etcd ended: $(tail -n 3 "$new.copy/log")"
    tries=$((tries + 1))
    sleep 0.5
  done
  tail -n 1 "$new.copy/log"
  ;;
end) # stops what "survive" started, and removes the copy
  end_copy "$new.copy"
  ;;
finish) # only cleans up: the previous data stays where it was kept
  rm -f -- "$swapped" "$new.db.partial" || die "cannot remove $swapped"
  ;;
esac
