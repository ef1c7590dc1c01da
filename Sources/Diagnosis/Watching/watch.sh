#!/bin/sh
# What `quorate doctor` reads on a host. Each line of the output begins with a word that says what it is. What cannot be read
# is left out. Only `disk` writes anything: a file that has no name.
export LC_ALL=C
verb=$1
shift

# PID: id, nanoseconds run, nanoseconds waited for a processor, turns, and state of each thread (proc(5)).
threads() {
  for task in /proc/"$1"/task/*; do
    read -r stat <"$task/stat" || continue
    read -r times <"$task/schedstat" || times='- - -'
    stat=${stat##*) }
    echo "$2 ${task##*/} $times ${stat%% *}"
  done 2>/dev/null
}

# PID: how often each of its cgroups, and those above them, had used up their processor time; and their limits of memory.
cgroups() {
  while IFS=: read -r _ kinds group; do
    case ,$kinds, in
      ,,) top=/sys/fs/cgroup ;;
      *,cpu,*) top=/sys/fs/cgroup/cpu ;;
      *,memory,*) top=/sys/fs/cgroup/memory ;;
      *) continue ;;
    esac
    while :; do
      while read -r name count; do
        case $name in nr_periods | nr_throttled) echo "$name $count $top$group" ;; esac
      done <"$top$group/cpu.stat"
      for file in memory.max memory.limit_in_bytes; do
        read -r limit <"$top$group/$file" && echo "limit $limit"
      done
      [ -n "$group" ] || break
      group=${group%/*}
    done
  done <"/proc/$1/cgroup"
} 2>/dev/null

# ADDRESS PORT: connects once, and prints the status, the seconds, and the error.
link() {
  # shellcheck disable=SC2016 # for bash
  said=$(timeout 1.3 bash -c 'TIMEFORMAT=%3R; time : 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1)
  status=$?
  echo "link $1 $2 $status ${said##*[!0-9.]} $(printf '%s\n' "$said" | sed -n '1s/.*: //p')"
  return $status
}

case $verb in
  reading) # PID DATA_FOLDER SOCKETS [last]: counters of the host, and of etcd if there is a PID
    pid=$1 data=$2
    read -r up _ </proc/uptime
    echo "uptime $up"
    [ -z "$pid" ] || own=$(threads "$pid" thread)
    echo "$own"
    sed -n 's/^cpu  */cpu /p' /proc/stat
    sed 's/^/disk /' /proc/diskstats
    grep -hE '^(MemTotal|MemAvailable|VmRSS|VmSwap):' /proc/meminfo "/proc/$pid/status"
    cat /proc/[0-9]*/stat | sed 's/^/process /'
    grep -sH '^write_bytes' /proc/[0-9]*/io
    command -v ss >/dev/null && ss -tinH state established "$3" | sed 's/^/socket /' && echo sockets
    if [ -n "$pid" ]; then
      cgroups "$pid"
      case $data in /*) data=/proc/$pid/root$data ;; *) data=/proc/$pid/cwd/$data ;; esac
    fi
    timeout 1 stat -f -c 'room %S %a %b %T' -- "$data/."
    timeout 1 stat -c 'device %d' -- "$data/."
    # A thread that waits for a disk now, and has not run a second later, is stuck.
    [ -n "${4:-}" ] && printf '%s\n' "$own" | grep -q ' D$' && sleep 1 && threads "$pid" later
    ;;
  links) # (ADDRESS PORT)...: connects to each some times
    command -v bash >/dev/null || exit 0
    while [ $# -gt 1 ]; do
      if ! { link "$1" "$2" && link "$1" "$2" && link "$1" "$2"; }; then
        # Many at once tell a link that loses packets from one that is cut.
        for _ in 1 2 3 4 5 6; do link "$1" "$2" & done
        wait
      fi &
      shift 2
    done
    wait
    ;;
  log) # PID POD PATTERN PATTERN: for each pattern, the last lines of etcd's log that match. POD is 1 for a static pod
    echo "zone $(date +%z)"
    file=/proc/$1/fd/2
    # shellcheck disable=SC2012 # the kubelet chooses these names
    [ "$2" != 1 ] || file=$(ls -t /var/log/pods/*/etcd/*.log | head -n 1)
    if [ -f "$file" ]; then tail -n 20000 "$file"; else journalctl -q -b -o short-unix -n 5000 "_PID=$1"; fi | {
      read -r _ && echo readable
      found=$(grep -aE -e "$3" -e "$4")
      for phrases in "$3" "$4"; do
        printf '%s\n' "$found" | grep -aE "$phrases" | tail -n 100 | cut -c -500 | sed 's/^/line /'
      done
    }
    ;;
  disk) # DATA_FOLDER: appends of 2300 bytes with fdatasync, as etcd's log gets them, for eight seconds or 2000 times
    folder=$1
    until [ -d "${folder:-/}" ]; do folder=${folder%/*}; done
    echo "folder ${folder:=/}"
    if ! file=$(mktemp "$folder/.quorate-disk.XXXXXX" 2>&1); then
      echo "failed ${file##*: }"
      exit 0
    fi
    exec 3>>"$file"
    rm -f -- "$file"
    # dd reports the time of the write and the sync, without that of its own start.
    # shellcheck disable=SC2016 # for the inner shell
    timeout 8 sh -c 'n=0; while [ $((n += 1)) -le 2000 ]; do dd if=/dev/zero bs=2300 count=1 conv=fdatasync 2>&1 >&3 || break; done' |
      sed -n -e 's/.* copied, \([0-9.e-]*\) s.*/seconds \1/p' -e 's/^dd: .*: /failed /p'
    ;;
esac
exit 0
