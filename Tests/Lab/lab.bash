# shellcheck shell=bash
# What the lab's commands share: names, folders, cgroups, the network and the hosts' power. To be sourced, not run.

set -euo pipefail

LAB=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
CACHE=${QUORATE_LAB_CACHE:-/var/tmp/quorate-lab}
NAME=${QUORATE_LAB_NAME:-quorate}
NET=${QUORATE_LAB_NET:-10.77.0}

# The hosts' system. Its archive has the sources of Kubernetes 1.20.2, and an etcd of the same minor version (3.4).
SUITE=bookworm
# The release with the next minor version of etcd (3.5). Bare hosts can have this system too.
# shellcheck disable=SC2034 # for those who source this
NEWER=trixie
# shellcheck disable=SC2034 # for those who source this
BASE=$CACHE/cache/base-$SUITE NEWER_BASE=$CACHE/cache/base-$NEWER

# Releases of Kubernetes. The oldest is compiled from Debian's sources, and has no control plane. The others are
# conda-forge's.
OLDEST=1.20.2 USUAL=1.33.4 NEWEST=1.34.3

can_have_usual() { [ -e "$CACHE/cache/control-plane-$USUAL" ] || command -v micromamba >/dev/null; }

# use_kubernetes VERSION: sets KUBERNETES, and PROGRAMS, the folder with its kubeadm and kubelet. With QUORATE_LAB_LEAN,
# and unless complete ones exist already, the oldest are compiled without cloud providers and docker. That takes three
# quarters of the time, and the kubelet starts some seconds faster than a real one.
# shellcheck disable=SC2034 # for those who source this
use_kubernetes() {
  export QUORATE_LAB_KUBERNETES=$1
  KUBERNETES=$1
  case $1 in
    "$USUAL" | "$NEWEST") PROGRAMS=$CACHE/test-programs/kubernetes-$1 ;;
    "$OLDEST")
      PROGRAMS=$CACHE/bin
      [ -z "${QUORATE_LAB_LEAN:-}" ] || [ -x "$CACHE/bin/kubelet" ] || PROGRAMS=$CACHE/bin/lean
      ;;
    *) die "the lab has Kubernetes $OLDEST, $USUAL and $NEWEST, not '$1'" ;;
  esac
}

# The state of one lab. Everything outside this folder carries the lab's name.
RUN=$CACHE/run
[ "$NAME" = quorate ] || RUN=$CACHE/run-$NAME

OPERATOR=$NAME-operator   # network namespace: where Quorate itself runs, at $NET.1
SWITCH=$NAME-switch       # network namespace: the bridge that everyone is plugged into
CGROUP=$NAME-lab          # under every cgroup hierarchy

die() {
  echo "lab: $*" >&2
  exit 1
}

[[ $NAME =~ ^[a-z][a-z0-9]{0,15}$ ]] || die "QUORATE_LAB_NAME must be a short lower-case word, not '$NAME'"
[[ $NET =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || die "QUORATE_LAB_NET must be the first three numbers of a /24, not '$NET'"
# Folders in it are deleted with everything in them, so it must belong to the lab alone.
[[ $CACHE =~ ^/[^/]+/[^/]+ ]] || die "QUORATE_LAB_CACHE must be a folder for the lab alone, not '$CACHE'"
[ "$EUID" = 0 ] || die "needs root: network namespaces, mounts and cgroups are made"
if [ -n "${QUORATE_LAB_KUBERNETES:-}" ]; then
  use_kubernetes "$QUORATE_LAB_KUBERNETES"
elif can_have_usual; then
  use_kubernetes "$USUAL"
else
  use_kubernetes "$OLDEST"
fi

# stopwatch: sets $started; elapsed: prints the seconds since, like 3.14
stopwatch() { started=${EPOCHREALTIME/[.,]/}; }
elapsed() {
  local microseconds=$((${EPOCHREALTIME/[.,]/} - started))
  printf '%d.%02d' $((microseconds / 1000000)) $((microseconds / 10000 % 100))
}

# Only one command at a time may change a lab. Descriptor 9 is the lock. Any process that outlives the command must
# close it.
lock_lab() {
  mkdir -p "$CACHE"
  exec 9>"$CACHE/$NAME.lock"
  flock --exclusive --timeout 120 9 || die "another verb has been at work on lab '$NAME' for two minutes"
}

# --- the archive -----------------------------------------------------------------------------------------------------

# archive: the address of Debian's archive, as this machine's own apt is configured.
archive() {
  local address=${QUORATE_LAB_ARCHIVE:-}
  [ -n "$address" ] || address=$(apt_targets)
  [ -n "$address" ] || { apt-get -q update >&2 && address=$(apt_targets); }
  [ -n "$address" ] || die "apt here knows no archive of Debian's: name one in QUORATE_LAB_ARCHIVE (http://HOST/debian)"
  echo "$address"
}

apt_targets() {
  # shellcheck disable=SC2016 # for apt
  apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Label: Debian' 'Component: main' |
    head -n 1
}

# source_line TYPE [SUITE]: one line of a sources.list for the hosts' suite or another, TYPE deb or deb-src.
source_line() {
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  [ -e "$keyring" ] || keyring=
  echo "$1 ${keyring:+[signed-by=$keyring] }$(archive) ${2:-$SUITE} main"
}

# --- hosts -----------------------------------------------------------------------------------------------------------

# All hosts of the lab that is up, whether powered on or not: host0 host1 ...
hosts() { [ ! -e "$RUN/hosts" ] || cat "$RUN/hosts"; }

# Its control-plane nodes: cp0 cp1 ... What the functions below do to a HOST, they do to a node too.
nodes() { [ ! -e "$RUN/nodes" ] || cat "$RUN/nodes"; }

machines() { hosts && nodes; }

# as_it_is_up: uses the Kubernetes of the lab that is up.
as_it_is_up() { [ ! -e "$RUN/kubernetes" ] || use_kubernetes "$(cat "$RUN/kubernetes")"; }

# Whether the hosts have nothing of what a member needs: "up --bare".
is_bare() { [ -e "$RUN/mirror" ]; }

is_on() { [ -n "$(cgroup_pids "$CGROUP/$1")" ]; }

address_of() {
  case $1 in
    cp*) echo "$NET.$((21 + ${1#cp}))" ;;
    *) echo "$NET.$((11 + ${1#host}))" ;;
  esac
}

require_host() {
  grep -qx -- "${1:-}" <<< "$(machines)" || die "'${1:-}' is no host of lab '$NAME': $(machines | tr '\n' ' ')"
}

# host_pid1 HOST: prints the process that the host itself sees as number 1. Fails if the host is off.
host_pid1() {
  local pid
  for pid in $(cgroup_pids "$CGROUP/$1"); do
    if grep -qsP '^NSpid:\t\d+\t1$' "/proc/$pid/status"; then
      echo "$pid"
      return
    fi
  done
  return 1
}

# inside HOST CMD...: runs CMD as root in the host, without its network or sshd.
inside() {
  local pid
  pid=$(host_pid1 "$1") || die "$1 is off"
  nsenter --target "$pid" --mount --uts --ipc --net --pid --cgroup --root --wd -- "${@:2}"
}

# operator CMD...: runs CMD in the operator's network. "ip netns exec" would hide the cgroups, and the lab's commands
# would not work there.
operator() { nsenter --net="/run/netns/$OPERATOR" -- "$@"; }
ssh_to() { operator ssh -F "$RUN/ssh_config" "$@"; }

# --- cgroups ---------------------------------------------------------------------------------------------------------
# The same subtree under every hierarchy, be they v1 controllers (and an empty v2 beside them) or v2 alone. It is also the
# register of what belongs to the lab: a process cannot leave it, and no file with a number in it can go stale.

cgroup_hierarchies() { awk '$3 == "cgroup" || $3 == "cgroup2" { print $2 }' /proc/self/mounts; }

# cgroup_create PATH: creates it with all its parents.
cgroup_create() {
  local hierarchy group name
  for hierarchy in $(cgroup_hierarchies); do
    group=$hierarchy
    for name in ${1//\// }; do
      cgroup_delegate "$group"
      group+=/$name
      mkdir -p "$group"
      if [ -e "$group/cpuset.cpus" ] && [ -e "$group/cgroup.clone_children" ]; then
        # v1: a new cpuset has no processors, and takes no process until it has some.
        cat "$hierarchy/cpuset.cpus" > "$group/cpuset.cpus"
        cat "$hierarchy/cpuset.mems" > "$group/cpuset.mems"
        echo 1 > "$group/cgroup.clone_children"
      fi
    done
  done
}

# cgroup_delegate GROUP: gives the groups below it all controllers. Only v2 needs that, and allows it only for groups
# without processes, except for the true root. The root that a container sees may have some. They are moved to a leaf
# next to the lab, as images that run containers inside a container do it.
cgroup_delegate() {
  local controllers controller pid
  controllers=$(cat "$1/cgroup.controllers" 2>/dev/null || true)
  [ -n "$controllers" ] || return 0
  if [ -e "$1/cgroup.type" ] && [ -n "$(cat "$1/cgroup.procs")" ]; then
    mkdir -p "$1/beside-the-lab"
    while read -r pid; do
      echo "$pid" > "$1/beside-the-lab/cgroup.procs" || true
    done < <(cat "$1/cgroup.procs") 2>/dev/null
  fi
  for controller in $controllers; do
    echo "+$controller" > "$1/cgroup.subtree_control" || true
  done 2>/dev/null
}

# cgroup_enter PATH: moves the calling shell into it, and so everything it starts.
cgroup_enter() {
  local hierarchy
  for hierarchy in $(cgroup_hierarchies); do
    echo "$BASHPID" > "$hierarchy/$1/cgroup.procs"
  done
}

cgroup_pids() {
  local hierarchy
  for hierarchy in $(cgroup_hierarchies); do
    [ ! -d "$hierarchy/$1" ] || find "$hierarchy/$1" -name cgroup.procs -exec cat {} + 2>/dev/null || true
  done | sort -un
}

# cgroup_kill PATH: kills every process in it, by number, until there is none.
cgroup_kill() {
  local pids attempt
  for attempt in {1..200}; do
    pids=$(cgroup_pids "$1")
    [ -n "$pids" ] || return 0
    # shellcheck disable=SC2086 # a list
    kill -KILL $pids 2>/dev/null || true
    sleep 0.02
  done
  echo "lab: after $attempt attempts still alive in $1: $(tr '\n' ' ' <<< "$pids")" >&2
  return 1
}

# cgroup_remove PATH [MINDEPTH]: removes the empty groups; with MINDEPTH 1, only those below PATH.
cgroup_remove() {
  local hierarchy attempt
  for hierarchy in $(cgroup_hierarchies); do
    for attempt in {1..50}; do
      [ -d "$hierarchy/$1" ] || break
      find "$hierarchy/$1" -mindepth "${2:-0}" -depth -type d -exec rmdir {} + 2>/dev/null && break
      [ "$attempt" -lt 50 ] || echo "lab: cannot remove $hierarchy/$1" >&2
      sleep 0.02
    done
  done
}

# --- network ---------------------------------------------------------------------------------------------------------
# Everything happens in namespaces of the lab's own; the machine's network is not touched.
#
#   operator: eth0 (.1) ── operator ┐
#   host0:   eth0 (.11) ── host0 ───┤ bridge, all in the switch's namespace
#   host1:   eth0 (.12) ── host1 ───┘

network_create() {
  ip netns add "$SWITCH"
  ip netns add "$OPERATOR"
  ip -n "$SWITCH" -batch - <<END
link add bridge type bridge
link set bridge up
link add operator type veth peer name eth0 netns $OPERATOR
link set operator master bridge up
END
  ip -n "$OPERATOR" -batch - <<END
link set lo up
address add $NET.1/24 dev eth0
link set eth0 up
END
}

# network_connect HOST: creates a new namespace, so that rules and addresses set by a test disappear when the host is
# switched off. The hardware address stays the same, because the others remember it for half a minute.
network_connect() {
  local address mac
  address=$(address_of "$1")
  # shellcheck disable=SC2046,SC2183 # the address's four numbers
  mac=$(printf '02:00:%02x:%02x:%02x:%02x' $(tr . ' ' <<< "$address"))
  network_disconnect "$1"
  ip netns add "$NAME-$1"
  ip -n "$SWITCH" -batch - <<END
link add $1 type veth peer name eth0 address $mac netns $NAME-$1
link set $1 master bridge up
END
  # When it starts, kubelet 1.20 asks the cloud's metadata address. Outside a cloud, the answer is "unreachable" at
  # once. Silence would delay each start by six seconds.
  ip -n "$NAME-$1" -batch - <<END
link set lo up
address add $address/24 dev eth0
link set eth0 up
route add default via $NET.1
route add unreachable 169.254.169.254/32
END
}

# network_disconnect HOST: a host without power does not answer at all, not even with "connection refused".
network_disconnect() {
  ip -n "$SWITCH" link delete "$1" 2>/dev/null || true
  ip netns delete "$NAME-$1" 2>/dev/null || true
}

# wire PORT DELAY_MS LOSS_PERCENT: puts a long cable between the bridge and the operator, or a host.
wire() {
  cgroup_create "$CGROUP/wire-$1"
  ip -n "$SWITCH" -batch - <<END
link add $1-near type veth peer name $1-far
link set $1-near up
link set $1-far master bridge up
link set $1 nomaster
END
  (
    cgroup_enter "$CGROUP/wire-$1"
    exec nsenter --net="/run/netns/$SWITCH" -- "$CACHE/bin/wire" "$1" "$1-near" "$2" "$3" 9>&-
  )
}

# unwire PORT: plugs its cable straight into the bridge.
unwire() {
  cgroup_kill "$CGROUP/wire-$1"
  cgroup_remove "$CGROUP/wire-$1"
  ip -n "$SWITCH" link delete "$1-near" 2>/dev/null || true
  ip -n "$SWITCH" link set "$1" master bridge
}

networks() { ip netns list 2>/dev/null | awk '{ print $1 }' | grep -xE "$NAME-(operator|switch|host[0-9]+|cp[0-9])" || true; }

network_remove() {
  local namespace
  for namespace in $(networks); do
    ip netns delete "$namespace" || true
  done
}

# --- power -----------------------------------------------------------------------------------------------------------

# power_on HOST: returns at once; await_login waits until the host can be used.
power_on() {
  # A machine boots without cgroups. A recent kubelet would wait three seconds for each container that had one.
  cgroup_remove "$CGROUP/$1"
  cgroup_create "$CGROUP/$1/power"
  cgroup_create "$CGROUP/$1/machine"
  setsid "$LAB/internal/host" "$1" </dev/null >>"$RUN/$1/console.log" 2>&1 9>&- &
}

# heal HOST: undoes what "fault" did there, the last step first.
heal() {
  local step
  [ -e "$RUN/$1/undo" ] || return 0
  while IFS= read -r step; do
    (eval "$step") </dev/null >/dev/null || echo "lab: on $1, this failed: $step" >&2
  done < <(tac "$RUN/$1/undo")
  rm "$RUN/$1/undo"
}

# power_cut HOST...: does to processes what pulling the plug does: all are gone, without warning, and no peer is told.
power_cut() {
  local host pids=
  for host; do
    # A process that waits for a frozen disk cannot be killed.
    heal "$host"
    network_disconnect "$host"
    pids+=" $(host_pid1 "$host" || true)"
  done
  # When process 1 is killed, the kernel ends all of the host's processes, and nspawn can still clean up.
  # shellcheck disable=SC2086 # a list
  [ -z "${pids// /}" ] || kill -KILL $pids 2>/dev/null || true
  for host; do
    await_off "$host" 3 || cgroup_kill "$CGROUP/$host"
    cgroup_remove "$CGROUP/$host"
  done
}

# await_off HOST SECONDS
await_off() {
  local attempt
  for ((attempt = 0; attempt < $2 * 50; attempt++)); do
    is_on "$1" || return 0
    sleep 0.02
  done
  return 1
}

# await_login HOST...: waits until sshd lets the user in and containerd answers, which bare hosts do not have.
await_login() {
  local host waiting=() status=0
  for host; do
    await_one_login "$host" 9>&- &
    waiting+=("$!")
  done
  for host in "${waiting[@]}"; do
    wait "$host" || status=1
  done
  return "$status"
}

await_one_login() {
  local deadline=$((SECONDS + 40)) log=$RUN/$1/login.log ready="ctr version"
  ! is_bare || [[ $1 == cp* ]] || ready=true
  # Checking for sshd's greeting is cheap, and a login is not. So the greeting comes first.
  # shellcheck disable=SC2016 # for the inner shell
  until operator timeout --foreground 5 bash -c 'exec 3<>"/dev/tcp/$0/22" && read -r -u 3' "$(address_of "$1")" 2>/dev/null
  do
    await_a_bit "$1" "$deadline" 0.1 || return 1
  done
  until ssh_to -n -o BatchMode=yes -o ConnectTimeout=5 "$1" "sudo $ready >/dev/null" 2>"$log"; do
    await_a_bit "$1" "$deadline" 0.15 "$log" || return 1
  done
}

# await_a_bit HOST DEADLINE SECONDS [LOG]
await_a_bit() {
  if [ "$SECONDS" -lt "$2" ] && is_on "$1"; then
    sleep "$3"
  else
    {
      echo "lab: $1 does not let its user in; the end of what there is to read:"
      tail -n 20 "$RUN/$1/console.log" "${@:4}"
      ! is_on "$1" || inside "$1" journalctl --no-pager --priority warning --lines 20
    } >&2
    return 1
  fi
}

# blank HOST: creates the disk of a host that was never booted. Its ssh host keys stay the same.
blank() {
  local disk=$RUN/$1/disk database node
  rm -rf --one-file-system "$disk"
  mkdir -p "$disk"/{root,upper/etc/ssh,work,kubelet}
  echo "$1" > "$disk/upper/etc/hostname"
  cp "$RUN/etc-hosts" "$disk/upper/etc/hosts"
  # Instead of a load balancer: a name with the addresses of all nodes, a node's own first. Go tries one after the other.
  [[ $1 != cp* ]] || for node in "$1" $(nodes | grep -vx "$1"); do
    echo "$(address_of "$node") control-plane"
  done >> "$disk/upper/etc/hosts"
  cp "$RUN/$1/keys"/ssh_host_* "$disk/upper/etc/ssh/"
  cp "$RUN/known_hosts" "$disk/upper/etc/ssh/ssh_known_hosts"
  sha256sum <<< "$NAME $1" | cut -c1-32 > "$disk/upper/etc/machine-id"
  # containerd's store already contains the images. Blobs and unpacked layers are never written to, so they can be
  # shared. The databases cannot.
  cp --archive --link "$RUN/$1/template/containerd" "$disk/containerd"
  find "$disk/containerd" -name '*.db' | while read -r database; do
    cp --preserve "$database" "$database.own"
    mv "$database.own" "$database"
  done
}

# --- the whole lab ---------------------------------------------------------------------------------------------------

# Whether the lab is up, even if some hosts are switched off. The leftovers of a lab do not count after the machine was
# rebooted.
is_up() { [ -e "$RUN/up" ] && [ -n "$(cgroup_pids "$CGROUP")" ]; }

# Lists everything of the lab that exists, one per line; nothing if it is down. Finds it by name and ignores the run
# folder.
inventory() {
  local pid namespace hierarchy
  for pid in $(cgroup_pids "$CGROUP"); do
    echo "process $pid ($({ tr '\0' ' ' < "/proc/$pid/cmdline" | cut -c1-80; } 2>/dev/null))"
  done
  for namespace in $(networks); do
    echo "network namespace $namespace"
  done
  for hierarchy in $(cgroup_hierarchies); do
    [ ! -d "$hierarchy/$CGROUP" ] || echo "cgroup $hierarchy/$CGROUP"
  done
  awk -v below="$RUN/" 'index($2, below) == 1 { print "mount " $2 }' /proc/self/mounts
  [ ! -e "$RUN" ] || echo "folder $RUN"
}

# Removes everything that exists, including what a killed command left.
tear_down() {
  local host
  # shellcheck disable=SC2046 # a list
  power_cut $(machines)
  cgroup_kill "$CGROUP" || true
  cgroup_remove "$CGROUP"
  for host in $(networks); do
    [ "$host" != "$OPERATOR" ] || [ -z "$(ip netns pids "$host")" ] ||
      echo "lab: not of the lab, but still in its operator's network: processes $(ip netns pids "$host" | tr '\n' ' ')" >&2
  done
  network_remove
  rm -rf --one-file-system "$RUN"
}
