# What Quorate does on a control-plane node: control-plane.sh VERB ROOT ARGUMENT...
# ROOT is the folder that stands for "/", or empty. Every verb is safe to repeat.
# Needs: sh, coreutils, grep, sed, awk; curl or kubectl to ask the API server; kubectl for the ConfigMap.
#
# shellcheck shell=sh disable=SC2016,SC2086,SC3013
verb=$1 root=$2
shift 2
folder=$root/etc/kubernetes
manifest=$folder/manifests/kube-apiserver.yaml
readers='kube-apiserver kube-controller-manager kube-scheduler'
nl='
'
unset HTTPS_PROXY https_proxy
die() { echo "$1"; exit 1; }
has() { command -v "$1" >/dev/null; }
now() { read -r up _ </proc/uptime && echo "${up%.*}"; }

# NAME: the value of a flag among $words.
flag() {
  case $words in *"$nl--$1="*) value=${words##*"$nl--$1="} && echo "${value%%"$nl"*}" ;; esac
}

# Finds the node's own API server: $pids, and the arguments of one of them in $words. A node may also run the API servers of
# other clusters, as pods. Their CA file is not the node's.
find_server() {
  pids=
  own=
  # shellcheck disable=SC2013 # the names have no spaces
  for process in $(grep -l -s -x kube-apiserver /proc/[0-9]*/comm); do
    process=${process%/comm}
    words=$(tr '\0' '\n' 2>/dev/null <"$process/cmdline")
    file=$(flag etcd-cafile)
    case $file in "$root"/*) ;; *) continue ;; esac
    [ "$process/root${file%/*}" -ef "${file%/*}" ] || continue
    pids="$pids ${process#/proc/}"
    own=$words
  done
  words=$own
  address=$(flag bind-address)
  case $address in '' | 0.0.0.0 | ::) address=$(flag advertise-address) ;; esac
  case $address in '') address=127.0.0.1 ;; *:*) address=[$address] ;; esac
  port=$(flag secure-port)
  url=https://$address:${port:-6443}
  [ -n "$pids" ]
}

can_control() { has kubectl && [ -r "$folder/admin.conf" ]; }
# Asks this node's API server, not the one that admin.conf names.
control() {
  kubectl --kubeconfig "$folder/admin.conf" --server "$url" --tls-server-name kubernetes --request-timeout 5s \
    --cache-dir "$root/run/quorate/kubectl" "$@"
}

# The same, with the output alone in $said: kubectl may warn and succeed. If it fails, $said says why.
fetch() { said=$(control "$@" 2>/dev/null) || { said=$(control "$@" 2>&1 >/dev/null) && false; }; }

# Whether the API server is ready. Status 1: it is not; 2: nothing answers; 3: there is nothing to ask with. $said says why.
# Like the kubelet's probe, curl sends nothing secret and checks no certificate.
is_ready() {
  if has curl; then
    said=$(curl -q --silent --globoff --insecure --noproxy '*' --max-time 5 --write-out '\n%{http_code}' --url "$url/readyz")
    case ${said##*"$nl"} in
    200) return 0 ;;
    000) said="nothing answers on $url" && return 2 ;;
    401 | 403) ;;
    *) said=$(echo "$said" | sed -n 's/^\[-\]\([^ ]*\).*/\1/p' | head -n 3 | paste -s -d , -) &&
      said="its /readyz fails${said:+: $said}" && return 1 ;;
    esac
  fi
  can_control || { said="it cannot be asked without curl, or kubectl and $folder/admin.conf" && return 3; }
  said=$(control get --raw /readyz 2>&1) && return 0
  case $said in *refused*) said="nothing answers on $url" && return 2 ;; esac
  said="its /readyz fails: $(echo "$said" | tail -n 1 | cut -c 1-200)"
  return 1
}

# URL: what a new connection to a member comes to, with the API server's own files. Its open connections hide a wrong file.
reach() {
  if has curl; then
    authority=$(flag etcd-cafile) certificate=$(flag etcd-certfile) key=$(flag etcd-keyfile)
    said=$(curl -q --silent --show-error --globoff --noproxy '*' --connect-timeout 2 --max-time 3 --capath / \
      --cacert "${authority:-$folder/pki/etcd/ca.crt}" --cert "${certificate:-$folder/pki/apiserver-etcd-client.crt}" \
      --key "${key:-$folder/pki/apiserver-etcd-client.key}" --url "$1/health" 2>&1) ||
      { said=${said%%"$nl"*} && echo "reach $1 fails ${said#curl: (*) }" && return; }
    case $said in *'"health":"true"'*) echo "reach $1 healthy" ;; *) echo "reach $1 answers" ;; esac
  elif has bash; then
    place=${1#*://}
    name=${place%:*}
    name=${name#[}
    if timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "${name%]}" "${place##*:}" 2>/dev/null; then
      echo "reach $1 answers"
    else
      echo "reach $1 fails no connection"
    fi
  fi
}

# LIST...: the same for lists with commas, all at once.
reach_all() {
  set -f
  for member in $(printf '%s\n' "$@" | tr , '\n' | grep '^http' | sort -u); do reach "$member" & done
  set +f
  wait
}

# TENTHS COMMAND...: waits until a command fails, for at most so many tenths of a second.
while_true() {
  tries=$1
  shift
  while "$@"; do
    [ $((tries -= 1)) -gt 0 ] || return 1
    sleep 0.1
  done
}
# shellcheck disable=SC2317 # while_true calls these
{
  is_alive() { for pid in $pids; do ! grep -q -s . "/proc/$pid/cmdline" || return 0; done; return 1; }
  is_listening() { is_alive && { is_ready || [ $? = 1 ]; }; }
  is_undisturbed() { is_alive && is_ready; }
  lacks_kubelet() { ! grep -q -s -x kubelet /proc/[0-9]*/comm; }
  runs_others() { grep -q -s -x -e kube-controller -e kube-scheduler /proc/[0-9]*/comm; }
}

# Ends the API server that find_server has found. $1 is set if the kubelet does that too: a second SIGTERM would end it without
# answering what it has accepted. It keeps its --shutdown-delay-duration. After that it only waits for watches, which never
# end, until the kubelet kills it 30 seconds later.
end_server() {
  if [ -z "$1" ] || ! while_true 50 is_undisturbed; then kill -TERM $pids 2>/dev/null; fi
  if [ -n "$(flag shutdown-delay-duration)" ]; then while_true 600 is_listening; else while_true 10 is_listening; fi
  while_true 10 is_alive || kill -KILL $pids 2>/dev/null
  while_true 100 is_alive
}

# A kubelet waits 10 to 15 seconds before it starts a pod whose namesake has just ended, and up to five minutes after
# crashes (kubernetes pkg/kubelet/pod_workers.go, kubelet.go). A restarted one has forgotten that. Its pods keep running.
restart_kubelet() { [ -n "$root" ] || ! systemctl -q is-active kubelet 2>/dev/null || systemctl restart kubelet; }

# SECONDS [SERVERS]: waits until the API server is ready, with these endpoints.
await_ready() {
  began=$(now) ended=
  while :; do
    if ! find_server; then
      said="it does not run"
    elif [ -n "${2-}" ] && [ "$(flag etcd-servers)" != "$2" ]; then
      said="it runs with other endpoints than $manifest has"
      # The kubelet may have started the old pod once more. After that, it runs another file.
      if [ -n "$ended" ]; then
        said="$said; the kubelet reads every file there: $(cd "${manifest%/*}" && grep -l -s -e --etcd-servers -- * | paste -s -d ' ' -)"
        return 1
      fi
      ended=yes
      end_server && restart_kubelet
    else
      is_ready
      case $? in 0) return 0 ;; 3) [ $(($(now) - began)) -lt 30 ] || return 0 ;; esac
    fi
    [ $(($(now) - began)) -lt "$1" ] || { said="after $1 s $said" && return 1; }
    sleep 0.3
  done
}

# Replaces the lists of endpoints below "etcd:" in a ClusterConfiguration, and fails if there is none.
rewrite='
  function indent() { match($0, /^ */); return RLENGTH }
  within && (/^ *$/ || indent() > at || indent() == at && /^ *[-#]/) { next }
  { within = 0 }
  /^[^ #]/ { section = /^etcd:/ }
  section && /^ +(endpoints|httpEndpoints):/ {
    at = indent()
    print substr($0, 1, index($0, ":"))
    count = split(list, urls, ",")
    for (i = 1; i <= count; i++) print substr($0, 1, at) "- " urls[i]
    within = found = 1
    next
  }
  { print }
  END { exit !found }'

# Replaces the key "etcd" in a ClusterConfiguration with the lines in $section.
replace='
  /^[^ #]/ { within = /^etcd:/ }
  within && !found { print ENVIRON["section"]; found = 1 }
  !within { print }
  END { if (!found) print ENVIRON["section"] }'

# PROGRAM [SERVERS]: changes the ConfigMap with one of these programs, unless somebody else changes it meanwhile. $said says
# why not.
configure() {
  fetch -n kube-system get configmap kubeadm-config \
    -o 'jsonpath={.metadata.resourceVersion}{"\n"}{.data.ClusterConfiguration}' || return 1
  version=${said%%"$nl"*} old=${said#*"$nl"}
  new=$(printf '%s\n' "$old" | awk -v list="${2-}" "$1") || { said="it has no etcd.external.endpoints" && return 1; }
  [ "$new" != "$old" ] || return 0
  said=$({
    printf 'metadata: {resourceVersion: "%s"}\ndata:\n  ClusterConfiguration: |\n' "$version"
    printf '%s\n' "$new" | sed 's/^/    /'
  } | control -n kube-system patch configmap kubeadm-config --type merge --patch-file /dev/stdin 2>&1)
}

case $verb in
look) # MEMBERS [brief]: a line for each fact. "brief": only the endpoints, and which of them can be reached
  if find_server; then
    for name in etcd-servers etcd-servers-overrides etcd-cafile etcd-certfile etcd-keyfile advertise-address; do
      echo "flag $name $(flag $name)"
    done
    reach_all "$1" "$(flag etcd-servers)" &
    if [ -z "${2-}" ]; then
      is_ready
      case $? in 0) state=ready said= ;; 3) state=unknown ;; *) state=not-ready ;; esac
      echo "state $state $said"
    fi
    wait
  else
    echo "state not-running"
    for file in "$manifest" "$folder/kube-apiserver.yaml.quorate"; do
      [ -r "$file" ] || continue
      words=$nl$(sed -n "s/^ *- *[\"']*\(--etcd-[^\"' ]*\).*/\1/p" "$file" | tr -d '\r')
      reach_all "$1" "$(flag etcd-servers)"
      break
    done
  fi
  if [ -n "${2-}" ]; then
    :
  elif ! can_control; then
    echo "kubeadm-config unavailable the node has no kubectl, or no $folder/admin.conf"
  elif [ "${state-}" != ready ]; then
    echo "kubeadm-config later"
  elif fetch get --raw /api/v1/namespaces/kube-system/configmaps/kubeadm-config; then
    printf 'kubeadm-config read %s\n' "$(printf %s "$said" | tr -d '\n')"
  else
    echo "kubeadm-config unavailable $(echo "$said" | tail -n 1 | cut -c 1-200)"
  fi
  echo end
  ;;
reaches) # NEW ALL: fails unless the node reaches each of the new members, and at least one of all
  find_server
  for attempt in 1 2 3; do
    found=$(reach_all "$1")
    if [ -n "$1" ]; then
      echo "$found" | grep -q '^reach [^ ]* fails' || exit 0
    else
      found=$(reach_all "$2")
      ! echo "$found" | grep -q -v '^reach [^ ]* fails' || exit 0
    fi
    [ "$attempt" = 3 ] || sleep 1
  done
  die "$(echo "$found" | sed -n 's/^reach \([^ ]*\) fails/\1:/p' | paste -s -d ';' -); is that port open to this node?"
  ;;
restart) # always|unless-ready must|try [SERVERS]: restarts the static pod, and waits until it is ready
  [ -e "$manifest" ] || [ -e "$folder/kube-apiserver.yaml.quorate" ] || exit 0
  for name in $readers; do
    [ ! -e "$folder/$name.yaml.quorate" ] || [ -e "$folder/manifests/$name.yaml" ] ||
      mv -f -- "$folder/$name.yaml.quorate" "$folder/manifests/$name.yaml" || exit 1
  done
  if find_server; then
    [ "$1" = always ] || ! is_ready || exit 0
    [ -n "$root" ] || while_true 50 lacks_kubelet || die "no kubelet runs, so nothing would start the kube-apiserver again"
    changed=
    [ -z "${3-}" ] || [ "$(flag etcd-servers)" = "$3" ] || changed=yes
    end_server "$changed" || die "the kube-apiserver does not end"
  fi
  restart_kubelet
  if [ "$2" = try ]; then await_ready 60 "${3-}" || true; else await_ready 180 "${3-}" || die "$said"; fi
  ;;
configure) # must|try SERVERS: the ConfigMap kubeadm-config
  await_ready 120 && for attempt in 1 2 3; do
    ! configure "$rewrite" "$2" || exit 0
    sleep 1
  done
  [ "$1" = try ] || die "$said"
  ;;
section) # BASE64: all that the same ConfigMap says about etcd
  section=$(printf %s "$1" | base64 -d) || exit 1
  export section
  await_ready 120 && for attempt in 1 2 3; do
    ! configure "$replace" || exit 0
    sleep 1
  done
  die "$said"
  ;;
stop) # never fails: etcd's members are stopped at the same time and must come back, whatever a kubelet does
  moved=
  for name in $readers; do
    [ -e "$folder/manifests/$name.yaml" ] || continue
    if mv -f -- "$folder/manifests/$name.yaml" "$folder/$name.yaml.quorate"; then
      moved="$moved $name"
    else
      echo "$name is not stopped"
    fi
  done
  [ -n "$moved" ] || exit 0
  if { ! find_server || end_server changed; } && { [ -n "$root" ] || while_true 800 runs_others; }; then
    echo "stopped:$moved"
  else
    echo "the kubelet has not stopped all of:$moved; restart them by hand"
  fi
  ;;
start)
  # First, so that it is not cut off while it starts the pods.
  restart_kubelet
  moved=
  for name in $readers; do
    [ -e "$folder/$name.yaml.quorate" ] || continue
    mv -f -- "$folder/$name.yaml.quorate" "$folder/manifests/$name.yaml" ||
      die "move $folder/$name.yaml.quorate back to $folder/manifests/$name.yaml"
    moved="$moved $name"
  done
  echo "started:$moved"
  ;;
*) die "unknown verb $verb" ;;
esac
