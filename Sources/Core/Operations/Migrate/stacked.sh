# What `quorate migrate` does to kubeadm's own etcd on a node: stacked.sh VERB FOLDER [NAME DATA ARGUMENT...]
# FOLDER is /etc/kubernetes. NAME and DATA are the member's --name and --data-dir. Every verb is safe to repeat.
# Needs: sh, coreutils, grep, sed; bash to ask the member.
#
# shellcheck shell=sh disable=SC2013,SC2016
verb=$1 folder=$2 name=${3-} data=${4-}
manifest=$folder/manifests/etcd.yaml
die() { echo "$1"; exit 1; }

# Prints the member's processes, by their files of arguments. A node may run other etcds too, as pods.
processes() {
  for file in $(grep -l -s -x etcd /proc/[0-9]*/comm); do
    file=${file%/comm}/cmdline
    grep -q -s -z -x -F -e "--name=$name" "$file" && grep -l -s -z -x -F -e "--data-dir=$data" "$file"
  done
}

# SECONDS COMMAND...: waits until a command succeeds.
await() {
  end=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 0.2
  done
}

is_healthy() {
  timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/$1" && printf "GET /health?exclude=NOSPACE HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
    "$address" "$port" 2>/dev/null | grep -q '"health":"true"'
}
# shellcheck disable=SC2317 # await calls these
{
  has_ended() { [ -z "$(processes)" ]; }
  # yes|no: whether a process of the member has --force-new-cluster, or lacks it.
  runs() {
    for file in $(processes); do
      forced=no
      ! grep -q -s -z -x -F -e --force-new-cluster "$file" || forced=yes
      [ "$forced" != "$1" ] || return 0
    done
    return 1
  }
  lacks() { ! runs "$1"; }
  serves() { runs "$1" && is_healthy; }
}

# PLACE move|copy: keeps the member's data in PLACE/member. If that is taken, PLACE gets a number.
keep() {
  place=$1 number=1
  while [ -e "$place/member" ]; do place=$1-$((number += 1)); done
  [ -d "$place" ] || mkdir -m 700 -- "$place" || exit 1
  if [ "$2" = move ] && [ "$(stat -L -c %d -- "$data")" = "$(stat -L -c %d -- "$place")" ]; then
    mv -T -- "$data/member" "$place/member" || exit 1
    return
  fi
  rm -rf -- "$place/partial"
  if ! { cp -a -- "$data/member" "$place/partial" && sync -f -- "$place" && mv -T -- "$place/partial" "$place/member"; }; then
    rm -rf -- "$place/partial"
    die "cannot copy $data/member to $place: is that disk full?"
  fi
  [ "$2" = copy ] || { sync -f -- "$place" && mv -T -- "$data/member" "$data/member.copied"; } || exit 1
}

# Kills the node's own API server, which has no etcd just now. It would hold each request for 34 s, and the kubelet asks it
# before it starts a pod. The API servers of other clusters may run here too, as pods: they do not have the node's CA.
kill_api_server() {
  for file in $(grep -l -s -x kube-apiserver /proc/[0-9]*/comm); do
    process=${file%/comm}
    # shellcheck disable=SC3013 # dash and busybox have -ef
    [ ! "$process/root$folder/pki/etcd" -ef "$folder/pki/etcd" ] || kill -KILL "${process#/proc/}" 2>/dev/null
  done
}

# OLD NEW SED-PROGRAM: changes the manifest, and waits until the member serves as that says. OLD and NEW are for `runs`.
restart() {
  next=$folder/quorate/etcd.yaml.next
  { sed "$3" "$manifest" >"$next" && sync -d -- "$next"; } || die "cannot write $next"
  mv -f -T -- "$next" "$manifest" || exit 1
  await 90 lacks "$1" || die "the kubelet does not end the member"
  # A restarted kubelet starts the new pod at once (`restart_kubelet` in control-plane.sh).
  runs "$2" || { kill_api_server; systemctl try-restart kubelet; }
  await 180 serves "$2" || die "the member does not serve: read its log in /var/log/pods/kube-system_etcd-*"
}

case $verb in
look) # a line for each kubeadm that changes the node, each patch with endpoints, and each copy of a manifest
  for file in $(grep -l -s -x kubeadm /proc/[0-9]*/comm); do
    grep -s -z -x -m 1 -e init -e join -e upgrade -e reset -e certs "${file%/comm}/cmdline" | tr '\0' '\n' | sed 's/^/kubeadm /'
  done
  grep -r -l -s -e etcd-servers -- "$folder"/*patch* | sed 's/^/patch /'
  # The kubelet reads every file there, unless its name begins with a dot.
  grep -l -s -x -E '  name: (etcd|kube-apiserver)' -- "$folder"/manifests/* |
    grep -v -x -F -e "$manifest" -e "$folder/manifests/kube-apiserver.yaml" | sed 's/^/copy /'
  echo end
  ;;
keep) # PLACE: moves the data of a member that was removed
  [ ! -e "$manifest" ] || die "$manifest is back: the kubelet would start an empty etcd"
  await 90 has_ended || die "etcd still runs on $data"
  [ ! -e "$data/member" ] || keep "$5" move
  rm -rf -- "$data/member.copied"
  ;;
rescue) # ADDRESS PORT PLACE: makes the member a cluster of one. Its data is copied to PLACE first, unless that is empty
  address=$5 port=$6
  if ! grep -q -x ' *- --force-new-cluster' "$manifest"; then
    # Without a log, etcd would start an empty cluster.
    ls -- "$data"/member/wal/*.wal >/dev/null 2>&1 || die "$data/member/wal holds no log"
    [ -z "$7" ] || keep "$7" copy
    ! is_healthy || die "the cluster has a quorum again, and the member was left as it is"
    restart no yes '/^ *- --data-dir=/{p;s/--data-dir=.*/--force-new-cluster/;}'
  else
    restart no yes ''
  fi
  # With the flag, each later start would throw out every other member.
  restart yes no '/^ *- --force-new-cluster$/d'
  ;;
*) die "unknown verb $verb" ;;
esac
