# Quorate's program on a host. It is sent with every command, carries out operations, and answers each on its standard output.
# Each line of an answer begins with the operation's number. The first operation that fails ends the program, so everything
# that was answered was also done.
#
# The first operations are its arguments: name and arguments of each, every word followed by the separator $w. The others come on
# standard input: the name, the number of arguments, and one argument per line. If an operation has a file's bytes, they follow
# directly.
#
# A shell reads its input byte by byte, and starting a program takes as long as hundreds of its own commands. So whatever can be
# an argument is one, and one program does for many files or commands what it can.
#
# Values are read as data and used as "$1"; none becomes part of this text. Needs: sh, coreutils; flock (util-linux)
# for changes; bash for HTTP; curl or openssl to talk to etcd. `sync` always has -d: without it, that of uutils syncs every
# file system.
#
# shellcheck shell=sh disable=SC2015,SC2016,SC2086,SC2154,SC3013,SC3067
umask 077
LC_ALL=C
PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
export LC_ALL PATH
set -f
n=0
stage=
stages=
self=
lock=
holder=
started=
instance=
unseen=
marker='%f|%u|%g|%U|%G|%s|%i|%z|%n'
# The program itself, the nonce, the operations, and the nonce again if everything has arrived.
nonce=$2
printf 'quorate %s\n' "$nonce"
shift 2
for operation; do :; done
[ "$operation" = "$nonce" ] || exit 96
reply() { printf '%s %s\n' "$n" "$*"; }
# An answer with text: the text's length in bytes, and the text after the line.
answer() { printf '%s %s %s\n%s\n' "$n" "$1" "${#2}" "$2"; }
failed() { answer "${2:-failed}" "$1"; exit 1; }
# The nonce follows the bytes of an operator's file. It shows that no more bytes came than announced.
sealed() { [ "$(head -c $((${#nonce} + 1)) | tr -d '\000')" = "$nonce" ]; }
# Whether this program's run still holds the lock. Always true if the program needs no lock. The waits below check the
# same in their own shells, so that none outlives its run.
ours() {
  [ -n "$lock" ] || return 0
  { IFS= read -r note <"$lock.holder"; } 2>/dev/null && [ "$note" = "$holder" ]
}
# PATH OWNER: whether what this program has just made is the owner's already. What the first thing says holds for all, except in
# folders that pass on their group.
belongs() {
  # The kernel's own files are root's, and the shell can compare with them without starting a program.
  if [ "$2" = root:root ] && [ -O "$1" ] && [ -G "$1" ] && [ -O /proc/version ] && [ -G /proc/version ]; then return 0; fi
  [ "$2" = - ] || { [ ! -g "${1%/*}/" ] && [ "${self:=$(stat -c %U:%G -- "$1")}" = "$2" ]; }
}
# Moves staged files into a folder, under the names that they have.
place() { [ -z "$names" ] || (cd -- "$stage" && mv -f -- $names "$into/") 2>/dev/null; }
# GETs a path from a plain HTTP listener on this host, and ends the shell that it runs in.
get() {
  exec timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/$1" && printf "GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n" "$2" >&3 && exec cat <&3' \
    "$1" "$2" "$3" </dev/null 2>/dev/null
}
plainly() { if command -v bash >/dev/null; then answer answer "$(get "$@")"; else reply unavailable bash; fi; }
# One POST to a member: endpoint, path, body, certificate, key, CA. The answer's last line is "#" and the HTTP status. The CA
# may be an intermediate one, as etcd and curl take it.
post() {
  said=$(printf 'POST %s HTTP/1.0\r\nHost: %s\r\nContent-Length: %s\r\n\r\n%s' "$2" "$1" "${#3}" "$3" |
    timeout 5 openssl s_client -quiet -verify_quiet -verify_return_error -partial_chain -connect "$1" -cert "$4" -key "$5" -CAfile "$6" 2>/dev/null)
  code=${said#HTTP/1.? }
  [ "$code" != "$said" ] || { printf '\n#0\n'; return; }
  printf '%s\n#%s\n' "$(printf %s "$said" | tr -d '\r' | sed '1,/^$/d')" "${code%% *}"
}
# OPTION (PATH BODY)...: asks a member with curl, on one connection; the option is for curl. The plain listener, if there is one,
# is asked last, so that its answer is not taken for the answer to another request. Ends the shell that it runs in.
gateway() {
  option=$1 separator=
  shift
  # The arguments are rebuilt after a mark. Without a folder of CAs curl accepts the system's too; this one holds none.
  set -- "$@" :
  while [ "$1" != : ]; do
    set -- "$@" ${separator:+--next} --silent --noproxy '*' --connect-timeout 2 --max-time 5 --cert "$certificate" --key "$key" \
      --cacert "$authority" --capath / --write-out '\n#%{http_code}\n' --data-binary "$2" "https://$endpoint$1"
    separator=1
    shift 2
  done
  shift
  [ -z "$plain" ] || set -- "$@" ${separator:+--next} --silent --noproxy '*' --connect-timeout 2 --max-time 5 \
    --write-out '\n#%{http_code}\n' "http://$plain:$port$path"
  # -q: options in root's curlrc could add output between the answers, or cut them off.
  [ $# = 0 ] || exec curl -q ${option:+"$option"} "$@" 2>/dev/null
}
# Runs commands that change nothing: a separator, a folder, and each command in one argument, every word followed by the
# separator. Its first word is its time limit. The second one is the file in the folder that keeps what it says, or "-".
#
# Large programs take longer to say their version than all else here together, and it stays the same as long as their file
# does. A file of less than 4 MB may be a script that starts another program: it is always asked.
several='
  set -f
  apart=$1 folder=$2
  shift 2
  # Programs in Go that only answer a question need less time with one thread and fewer garbage collections.
  export GOMAXPROCS=1 GOGC=1000
  kept() { IFS= read -r line && [ "$line" = "$seen" ] && while IFS= read -r line; do printf "%s\n" "$line"; done; }
  # TEXT NAME ARGUMENT...: runs a text as "sh -c" does, but in a copy of this shell.
  inside() (
    said=$1
    shift
    [ $# = 0 ] || shift
    set +f
    unset apart folder command file path line seen
    eval "$said"
  )
  for command; do
    IFS=$apart
    set -- $command
    unset IFS
    file=$folder/$2
    seen=
    if [ "$2" != - ] && [ -d "$folder" ] && path=$(command -v "$3"); then
      seen=$(stat -L -c "%s|%d|%i|%y|%z|%n" -- "$path" 2>/dev/null)
      [ "${seen%%|*}" -ge 4194304 ] 2>/dev/null || seen=
    fi
    shift 2
    # "sh -c" would start the same shell once more, so a copy of this one runs the text. Only $0 and $$ would differ.
    if [ "$1 $2" = "sh -c" ]; then
      case $3 in
      *\$0* | *\${0* | *\$\$*) ;;
      "command -v "*[!a-z]*) shift 2; set -- inside "$@" ;;
      "command -v "*) set -- command -v "${3#command -v }" ;;
      *) shift 2; set -- inside "$@" ;;
      esac
    fi
    printf "%s ran\n" "$n"
    if [ -z "$seen" ]; then
      "$@" </dev/null 2>/dev/null
    elif ! kept 2>/dev/null <"$file"; then
      said=$("$@" </dev/null 2>/dev/null; echo "|$?")
      printf %s "${said%|*}"
      # Only whole lines are kept.
      case $said in *"
|0")
        { printf "%s\n%s" "$seen" "${said%|*}" >"$file.$$" && mv -f -- "$file.$$" "$file"; } 2>/dev/null || rm -f -- "$file.$$"
        ;;
      esac
      (exit "${said##*|}")
    fi
    printf "\n%s %s\n" "$nonce" "$?"
  done'
perform() {
  n=$((n + 1))
  ours || failed "this run no longer holds the lock"
  case $op in
  files) # LIMIT LATER PATH...: what is there, and the content of regular files of at most LIMIT bytes; after the path "/." of
    # at most LATER bytes
    limit=$1 later=$2
    shift 2
    listing=$(stat -c "$marker" -- "$@" 2>/dev/null)
    answer stats "$listing"
    set --
    IFS='
'
    for line in $listing; do
      unset IFS
      rest=${line#*|*|*|*|*|}
      size=${rest%%|*}
      path=${rest#*|*|*|}
      [ "$path" != /. ] || limit=$later
      case $line in
      8???\|*)
        if [ "$limit" = 0 ] || [ "$size" -gt "$limit" ]; then
          continue
        elif ! [ -r "$path" ]; then
          reply unread "$path"
        elif [ "$size" -gt 0 ]; then
          set -- "$@" "$path"
        else # the kernel's own files have no size
          reply text "$path"
          cat -- "$path" 2>/dev/null
          printf '\n%s %s\n' "$nonce" "$?"
        fi
        ;;
      esac
    done
    unset IFS
    # The contents follow in one piece, split by their sizes. The nonce after them shows that none changed meanwhile.
    reply contents
    [ $# = 0 ] || cat -- "$@" 2>/dev/null
    printf '\n%s\n' "$nonce"
    ;;
  folder) # PATH...: the names in each one that is there
    for folder; do
      [ -d "$folder" ] || continue
      names=
      set +f
      for name in "$folder"/* "$folder"/.[!.]* "$folder"/..?*; do
        # A pattern that no name fits stays as it is.
        case ${name##*/} in '*' | '.[!.]*' | '..?*') [ -e "$name" ] || [ -h "$name" ] || continue ;; esac
        names="$names${name##*/}
"
      done
      set -f
      printf '%s names %s %s\n%s\n' "$n" "${#names}" "$folder" "$names"
    done
    reply ok
    ;;
  command) # SECONDS SEPARATOR FOLDER COMMAND...: commands that change nothing. Several run as `several` says, with one time limit
    # for all of them. If they do not keep it, each runs again with its own
    limit=$1 apart=$2
    shift
    if [ $# -gt 3 ] && said=$(n=$n nonce=$nonce timeout -k 2 "$limit" sh -c "$several" quorate "$@" </dev/null 2>/dev/null); then
      printf '%s\n' "$said"
      return
    fi
    shift 2
    for command; do
      IFS=$apart
      set -- $command
      unset IFS
      limit=$1
      shift 2
      said=$(timeout -k 2 "$limit" "$@" </dev/null 2>/dev/null; echo "|$?")
      printf '%s ran\n%s\n%s %s\n' "$n" "${said%|*}" "$nonce" "${said##*|}"
    done
    ;;
  http) # HOST PORT PATH
    plainly "$@"
    ;;
  etcd) # HOST PORT PATH ENDPOINT CERTIFICATE KEY CA (PATH BODY)...: requests to a member on one connection. If there is a HOST, it is
    # asked too, by plain HTTP. What it says comes before the rest, or is the last one of the answers
    plain=$1 port=$2 path=$3 first=
    shift 3
    if [ -n "$plain" ] && ! { [ -r "$2" ] && [ -r "$3" ] && command -v curl >/dev/null; }; then
      plainly "$plain" "$port" "$path"
    fi
    endpoint=$1 certificate=$2 key=$3 authority=$4
    shift 4
    if ! [ -r "$key" ] || ! [ -r "$certificate" ]; then
      reply unavailable "no client certificate"
    elif command -v curl >/dev/null; then
      case $plain in *:*) plain=[$plain] ;; esac
      if ! said=$(gateway --fail-early "$@"); then
        asked=$(printf '%s\n' "$said" | grep -c '^#[0-9]*$')
        if [ "$asked" = 1 ]; then
          # A member needs no other one to answer the first request. If it does not answer even that, the rest would time out too,
          # one after the other.
          shift 2
          while [ $# -gt 0 ]; do
            said=$(printf '%s\n#000' "$said")
            shift 2
          done
          said="$said
$(gateway '')"
        elif [ "$asked" -le $(($# / 2)) ]; then
          shift $((asked * 2))
          said="$said
$(gateway '' "$@")"
        fi
      fi
      answer answers "$said"
    elif command -v openssl >/dev/null; then
      answer answers "$(while [ $# -gt 1 ]; do
        said=$(post "$endpoint" "$1" "$2" "$certificate" "$key" "$authority")
        printf '%s\n' "$said"
        # As above: what is missing counts as not answered.
        [ -n "$first" ] || { [ "${said##*#}" != 0 ] || break; }
        first=$1
        shift 2
      done)"
    else
      reply unavailable "neither curl nor openssl"
    fi
    ;;
  lock) # FILE HOLDER: holds the lock until the input ends or is silent for 30 seconds. "locked after": the last run
    # did not end properly, so what was seen of the host a moment ago may have changed since
    [ -d "${1%/*}/" ] || mkdir -p -- "${1%/*}" || failed "cannot make ${1%/*}"
    command -v flock >/dev/null || failed "there is no flock (package util-linux)"
    true 2>/dev/null >>"$1" || failed "cannot write $1"
    exec 9>>"$1"
    # When a run has just ended, its lock is released as soon as this host sees the end of its connection.
    after=
    flock -n 9 || { after=1 && flock -w 2 9; } || { answer held "$(cat -- "$1.holder" 2>/dev/null)"; exit 0; }
    # A holder that is still recorded is gone. Waits that it left behind end when its record is gone (`ours`). A
    # command that it left running shares the second lock until it ends.
    [ ! -e "$1.holder" ] || mv -f -- "$1.holder" "$1.former" || failed "cannot write $1.former"
    printf '%s\n' "$2" 2>/dev/null >"$1.holder" || failed "cannot write $1.holder"
    [ ! -e "$1.former" ] || after=1
    exec 8>>"$1.running"
    if ! flock -n 8 && after=1 && ! flock -w 1 8; then
      former=$(cat -- "$1.former" 2>/dev/null)
      answer waiting "$former"
      tries=40
      until flock -n 8; do
        tries=$((tries - 1))
        # The operator sends nothing before it has the lock, so the end of the input means that it has left.
        if [ "$tries" = 0 ] || { timeout 1 dd bs=1 count=1 >/dev/null 2>&1; [ "$?" != 124 ]; }; then
          rm -f -- "$1.holder"
          answer working "$former"
          exit 0
        fi
      done
    fi
    [ ! -e "$1.former" ] || rm -f -- "$1.former"
    exec 8>&-
    reply "locked${after:+ after}"
    beat=.
    while [ "$beat" = . ]; do beat=$(timeout 30 dd bs=1 count=1 2>/dev/null); done
    # A run that ends properly says so. After any other, the next run checks again, and is told whose work is still
    # going on.
    if [ "$beat" = x ]; then rm -f -- "$1.holder"; else mv -f -- "$1.holder" "$1.former"; fi
    exit 0
    ;;
  holding) # FILE HOLDER: whether this run still holds the lock; shares it for as long as this program runs
    true 2>/dev/null >>"$1.running" || failed "cannot write $1.running"
    exec 8>>"$1.running"
    flock -s -n 8 || failed "somebody else is taking the lock"
    lock=$1 holder=$2
    ours || failed "this run no longer holds the lock"
    reply ok
    ;;
  expect) # COUNT PATH... LINE...: that nothing changed since the survey
    count=$1
    shift
    lines=
    paths=$count
    while [ "$paths" -gt 0 ]; do
      set -- "$@" "$1"
      shift
      paths=$((paths - 1))
    done
    while [ $# -gt "$count" ]; do
      lines="$lines$1
"
      shift
    done
    actual=$(stat -c "$marker" -- "$@" 2>/dev/null; echo .)
    [ "$actual" = "$lines." ] || failed "changed since the survey, expected:
${lines}found:
${actual%.}"
    reply ok
    ;;
  stage) # FOLDER: where files wait before they are renamed into place
    stage=$1
    stages="$stages$1
"
    # Files kept here from an earlier commit are already in place. Newly staged files are not ready before their own
    # commit.
    if [ ! -d "$stage" ]; then mkdir -p -- "$stage"; else rm -f -- "$stage/ready" "$stage/list"; fi &&
      true 2>/dev/null >"$stage/list" || failed "cannot make $stage"
    reply ok
    ;;
  makefolder) # PATH MODE OWNER
    if ! [ -d "$1" ]; then
      # The folders above are not secret: etcd's user must be able to pass through them.
      [ -d "${1%/*}/" ] || (umask 022 && mkdir -p -- "${1%/*}/") || failed "cannot make $1"
      # A stage beside this one may have made it meanwhile.
      mkdir -m "$2" -- "$1" 2>/dev/null || { mkdir -p -- "$1" && chmod "$2" -- "$1"; } || failed "cannot make $1"
      belongs "$1" "$3" || chown "$3" -- "$1" || failed "cannot give $1 to $3"
    else
      chmod "$2" -- "$1" || failed "cannot set the mode of $1"
    fi
    reply ok
    ;;
  put) # INDEX BYTES MODE UMASK OWNER PATH CONTENT, or without the content, and then the bytes: stages a file. With the umask it
    # is born with its mode. A kept copy is the same file as the one in place.
    name=${6##*/}
    # With its own name, one command can place it together with others. If the name may stand for something else, it gets the index.
    case $name in ready | list | *.new | -* | [0-9]* | *[!A-Za-z0-9._-]*) name=$1 ;; esac
    [ ! -e "$stage/$name" ] && [ ! -h "$stage/$name" ] || name=$1
    if [ -e "$stage/$name" ] || [ -h "$stage/$name" ]; then
      rm -f -- "$stage/$name" || failed "cannot remove $stage/$name"
    fi
    umask "$4"
    if [ "$2" = 0 ]; then
      true 2>/dev/null >"$stage/$name"
    elif [ $# = 6 ]; then
      dd bs="$2" count=1 iflag=fullblock of="$stage/$name" 2>/dev/null
    else
      # Everybody can see the arguments of a program, and nobody those of a built-in command.
      case ${printing:=$(command -v printf)} in
      printf) printf %s "$7" 2>/dev/null >"$stage/$name" ;;
      *) dd bs="$2" count=1 iflag=fullblock of="$stage/$name" 2>/dev/null <<END ;;
$7
END
      esac
    fi || failed "cannot write $stage/$name"
    umask 077
    belongs "$stage/$name" "$5" || chown "$5" -- "$stage/$name" || failed "cannot give $stage/$name to $5"
    case $3 in *[1357]*) chmod "$3" -- "$stage/$name" || failed "cannot set the mode of $stage/$name" ;; esac
    printf '%s %s %s\n' "$name" "$2" "$6" >>"$stage/list" || failed "cannot write $stage/list"
    reply ok
    ;;
  stream) # INDEX BYTES MODE OWNER PATH SHA256, then the bytes: stages a large file, which has that sum
    rm -f -- "$stage/$1"
    why=$(head -c "$2" 2>&1 >"$stage/$1") && sealed && [ "$(sha256sum <"$stage/$1")" = "$6  -" ] || {
      # The disk may be full, so everything that this program has staged is removed.
      printf %s "$stages" | while IFS= read -r folder; do rm -rf -- "$folder"; done
      failed "cannot write $5: ${why:-it did not arrive as it was sent}"
    }
    belongs "$stage/$1" "$4" || chown "$4" -- "$stage/$1" || failed "cannot give $stage/$1 to $4"
    chmod "$3" -- "$stage/$1" || failed "cannot set the mode of $stage/$1"
    printf '%s %s %s\n' "$1" "$2" "$5" >>"$stage/list" || failed "cannot write $stage/list"
    reply ok
    ;;
  commit | resume) # STAGE keep|clear: renames what is staged into place, in order; kept copies allow a "resume"
    stage=$1 keep=$2
    set --
    if [ "$op" = resume ]; then
      # If the folder is gone, the run that staged it finished after all.
      [ -e "$stage" ] || { reply ok; return; }
      [ -e "$stage/ready" ] || failed "nothing is ready in $stage"
    else
      names=
      folders=
      sizes=
      # Collects each folder once, as the arguments.
      while read -r index size path; do
        names="$names $index"
        sizes="$sizes $size"
        [ "${path%/*}" = "$folders" ] || set -- "$@" "${path%/*}"
        folders=${path%/*}
      done <"$stage/list"
      # Before anything is ready: the next run would try to finish what cannot be placed.
      for folder; do
        [ -d "$folder/" ] || failed "there is no folder $folder"
      done
      # No name needs quotes. After them come the stage itself, and the folders.
      {
        for size in $sizes; do
          read -r device found && [ "$found" = "$size" ] || failed "cannot write to $stage: is the disk full?"
        done
        read -r device found
        while read -r other found; do
          [ "$other" = "$device" ] || failed "$stage is not on the file system of: $*"
        done
      } <<END
$(cd -- "$stage" && stat -c '%d %s' $names . "$@")
END
      (cd -- "$stage" && sync -d $names list) || failed "cannot sync $stage"
      true 2>/dev/null >"$stage/ready" || failed "cannot write $stage/ready"
      sync -d -- "$stage" 2>/dev/null
      # No member uses what is replaced: then one command places what comes one after the other in one folder. If it leaves
      # something, that is placed below, or fails there.
      names=
      into=
      if [ "$keep" = clear ]; then
        while read -r index size path && [ "${path##*/}" = "$index" ]; do
          if [ "${path%/*}" != "$into" ]; then
            place || break
            names=
            into=${path%/*}
          fi
          names="$names $index"
        done <"$stage/list"
        place
      fi
    fi
    while read -r index size path; do
      # A kubelet would restart the member at once, and other members may be down. The next plan writes this file, one
      # member at a time.
      # Of the other files, one whose folder is missing is dropped: a plan that still wants it makes the folder too.
      case $op:$path in
      resume:*/etc/kubernetes/manifests/*) continue ;;
      resume:*/etc/kubernetes/*) ;;
      resume:*) [ -d "${path%/*}/" ] || continue ;;
      esac
      # Gone from here, or a link to it: it is in place already, from the run that was interrupted.
      if ! [ -e "$stage/$index" ] || [ "$stage/$index" -ef "$path" ]; then
        continue
      elif [ "$keep" = keep ]; then
        ln -f -- "$stage/$index" "$stage/$index.new" && mv -f -T -- "$stage/$index.new" "$path" || failed "cannot place $path"
      else
        mv -f -T -- "$stage/$index" "$path" || failed "cannot place $path"
      fi
    done <"$stage/list"
    [ $# = 0 ] || sync -d -- "$@" 2>/dev/null
    [ "$keep" = keep ] || rm -rf -- "$stage"
    reply ok
    ;;
  discard) # FOLDER always|seen: removes staged copies; "seen": unless a certificate of theirs could not be looked for
    if [ "$2" = seen ] && [ -n "$unseen" ]; then
      reply ok
      return
    fi
    rm -rf -- "$1" || failed "cannot remove $1"
    reply ok
    ;;
  setattributes) # MODE OWNER PATH
    [ "$2" = - ] || chown -h "$2" -- "$3" || failed "cannot give $3 to $2"
    chmod "$1" -- "$3" || failed "cannot set the mode of $3"
    reply ok
    ;;
  remove) # PATH
    rm -f -- "$1" || failed "cannot remove $1"
    reply ok
    ;;
  execute) # SECONDS ARGUMENT...
    limit=$1
    shift
    output=$(timeout -k 5 "$limit" "$@" </dev/null 2>&1 8>&- 9>&-; echo "|$?")
    answer "status ${output##*|}" "${output%|*}"
    [ "${output##*|}" = 0 ] || exit 1
    ;;
  import) # BYTES ctr|docker|podman [SOCKET], then the bytes: an archive of images, straight into the container runtime
    size=$1
    case $2 in
    ctr) set -- ctr ${3:+--address "$3"} --namespace k8s.io images import - ;;
    *) set -- "$2" load ;;
    esac
    # The import may stop at the archive's end mark. The rest must be read all the same.
    output=$(head -c "$size" | { "$@" 2>&1 8>&- 9>&- && cat >/dev/null; }; echo "|$?")
    [ "${output##*|}" = 0 ] || failed "$1 rejects the archive: ${output%|*}"
    sealed || failed "the archive changed while it was sent"
    reply ok
    ;;
  receive) # BYTES PATH SHA256, then the bytes: a snapshot, which ends in that sum, and takes its name when it is whole
    mkdir -p -- "${2%/*}" || failed "cannot make ${2%/*}"
    # The folder belongs to etcd, so do not write through anything that it may have put there.
    rm -f -- "$2.partial"
    # If it does not fit, remove it at once: the member needs the space.
    why=$(set -C; head -c "$1" 2>&1 >"$2.partial") || { rm -f -- "$2.partial"; failed "cannot write $2: $why"; }
    [ "$(stat -c %s -- "$2.partial")" = "$1" ] || { rm -f -- "$2.partial"; failed "cannot write $2: the transfer was incomplete"; }
    sealed && [ "$(tail -c 32 -- "$2.partial" | od -An -v -tx1 | tr -d ' \n')" = "$3" ] ||
      { rm -f -- "$2.partial"; failed "cannot write $2: it is not the snapshot that was checked"; }
    # No sync: the restore copies the file, checks its sum and deletes it, and a run that is interrupted sends it again.
    mv -f -T -- "$2.partial" "$2" || failed "cannot place $2"
    reply ok
    ;;
  mark) # HOST PORT [ARGUMENT...]: remembers, for "await ... restarted", what the command prints; else since when the member runs
    host=$1 port=$2
    shift 2
    started=
    instance=
    [ $# = 0 ] || instance=$(timeout 10 "$@" </dev/null 2>/dev/null)
    if [ -n "$instance" ]; then
      reply ok
      return
    fi
    set -- "$host" "$port"
    tries=0
    while [ -z "$started" ] && [ "$tries" -lt 5 ]; do
      tries=$((tries + 1))
      started=$(get "$1" "$2" /metrics | grep -m 1 '^process_start_time_seconds')
      # If nothing listens, there is nothing to remember. A slow member must not be taken for one that is down: it
      # would seem to have restarted at once.
      [ -n "$started" ] || timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" </dev/null 2>/dev/null || tries=down
      [ "$tries" != down ] || break
    done
    [ -n "$started" ] || [ "$tries" = down ] || failed "the member on $1 port $2 does not report when it was started"
    reply ok
    ;;
  await) # HOST PORT SECONDS any|UNCHANGED|never healthy|answering COUNT [ARGUMENT...]: until the member answers alone that it is healthy, or answers at all, and is another one; after UNCHANGED seconds the one of before will do. COUNT arguments are the command that tells instances apart, the others one that prints why the member will not come up
    before=
    [ "$4" = any ] || before=${started:-none}
    well=true
    [ "$5" = healthy ] || well="*"
    host=$1 port=$2 limit=$3 unchanged=$4
    shift 5
    output=$(lock=$lock holder=$holder timeout -k 20 "$limit" bash -c '
      ask() { { exec 3<>"/dev/tcp/$host/$port"; } 2>/dev/null && printf "GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n" "$1" >&3; }
      # A member that ends closes what it has just accepted.
      trap "" PIPE
      last="nothing listens on $0 port $1"
      # timeout signals this shell, and then its whole group.
      trap "trap \"\" TERM; echo \"\$last\"; exit 1" TERM
      set -f
      printf -v nl "\n"
      host=$0 port=$1 before=$2 was=$3 well=$4 unchanged=$5 count=$6
      shift 6
      instance=("${@:1:count}") failure=("${@:count + 1}") hopeless= look=2 silent=0
      # Nobody writes there: to read from it is to wait, without a program that does.
      { exec {silence}<> <(:); } 2>/dev/null
      # Whether the one that answers is not the one of before. Where the service manager tells them apart, none of those
      # may be there any more: a kubelet may start the old pod once again beside the new one.
      isanother() {
        if [ -n "$was" ]; then
          now=$("${instance[@]}" 2>/dev/null </dev/null) && [ -n "$now" ] || return 1
          local IFS=$nl one
          for one in $was; do [[ $nl$now$nl != *"$nl$one$nl"* ]] || return 1; done
        else
          ask /metrics && now=$(grep -m 1 "^process_start_time_seconds" <&3)
          exec 3>&-
          [ "$now" != "$before" ] && [ -n "$now" ]
        fi
      }
      while :; do
        pause=0.05
        [ -z "$lock" ] || { read -r note <"$lock.holder" && [ "$note" = "$holder" ]; } 2>/dev/null || exit 3
        if ask /health; then
          body=
          while IFS= read -r -t 5 line <&3 || [ -n "$line" ]; do body=$line; line=; done
          exec 3>&-
          case $body in
          *"\"health\":\""$well"\""*)
            [ -n "$before" ] || exit 0
            ! isanother || exit 0
            # A change that means nothing to the kubelet (a comment in a manifest) restarts nothing. It looks at a
            # changed file at once, and at all of them every 20 seconds; a pod has 30 seconds to end.
            [ "$unchanged" = never ] || [ "$SECONDS" -lt "$unchanged" ] || exit 0
            # Telling instances apart starts several programs, and the new one needs longer than this to start.
            last="the member was not restarted" pause=0.25 ;;
          *) last="+the member says: $body" ;;
          esac
        elif [ "${#failure[@]}" -gt 0 ] && [ "$SECONDS" -ge "$look" ]; then
          # Said twice: the first time it may still be about the start before. Asking takes a host a twentieth of a second.
          why=
          IFS= read -r why < <(QUORATE_SECONDS=$((SECONDS + 1)) timeout 10 "${failure[@]}" 2>/dev/null </dev/null)
          [ -z "$why" ] || [ -z "$hopeless" ] || { echo "$why"; exit 4; }
          hopeless=$why look=$((SECONDS + 5))
          [ -z "$why" ] || look=$((SECONDS + 1))
        elif [ $((++silent)) -gt 20 ]; then
          # A start that takes this long is waiting for something else, such as a kubelet.
          pause=0.3
        elif [ "$silent" -gt 6 ]; then
          pause=0.1
        fi
        read -r -t "$pause" -u "${silence:-0}" || [ "$?" -gt 128 ] || sleep "$pause"
      done' "$host" "$port" "$before" "$instance" "$well" "$unchanged" "$@" </dev/null 2>/dev/null; echo "|$?")
    [ "${output##*|}" != 3 ] || failed "this run no longer holds the lock"
    [ "${output##*|}" != 4 ] || failed "the member does not come up: ${output%|*}" down
    # A plus sign marks the member's own answer.
    case $output in +*) output=${output#+} how=unhealthy ;; *) how=timeout ;; esac
    [ "${output##*|}" = 0 ] || failed "not healthy after $limit s: ${output%|*}" "$how"
    reply ok
    ;;
  served) # ENDPOINT CERTIFICATE SECONDS: until who listens there shows this certificate in the handshake
    if ! command -v openssl >/dev/null; then
      unseen=yes
      reply unavailable openssl
      return
    fi
    # Connects with the certificate itself, which every member trusts. For a client without one, etcd would log an
    # error.
    lock=$lock holder=$holder timeout -k 2 "$3" sh -c '
      wanted=$(openssl x509 -noout -fingerprint -sha256 -in "$1" 2>/dev/null)
      while :; do
        [ -z "$lock" ] || { read -r note <"$lock.holder" && [ "$note" = "$holder" ]; } 2>/dev/null || exit 3
        shown=$(timeout 5 openssl s_client -connect "$0" -cert "$1" -key "${1%.crt}.key" </dev/null 2>/dev/null |
          openssl x509 -noout -fingerprint -sha256 2>/dev/null)
        if [ -n "$shown" ] && [ "$shown" = "$wanted" ]; then exit 0; fi
        sleep 0.1
      done' "$1" "$2" </dev/null 2>/dev/null ||
      { ours && failed "after $3 s, $1 does not present the certificate in $2" || failed "this run no longer holds the lock"; }
    reply ok
    ;;
  trusts) # ENDPOINT FILE CERTIFICATE KEY SECONDS: until who listens there names the CAs of the file as those it trusts
    if ! command -v openssl >/dev/null; then
      reply unavailable openssl
      return
    fi
    lock=$lock holder=$holder timeout -k 2 "$5" sh -c '
      wanted=$(openssl crl2pkcs7 -nocrl -certfile "$1" 2>/dev/null | openssl pkcs7 -print_certs -noout 2>/dev/null |
        sed -n "s/^subject= *//p" | sort)
      while :; do
        [ -z "$lock" ] || { read -r note <"$lock.holder" && [ "$note" = "$holder" ]; } 2>/dev/null || exit 3
        shown=$(timeout 5 openssl s_client -connect "$0" -cert "$2" -key "$3" </dev/null 2>/dev/null |
          sed -n "/^Acceptable client certificate CA names/,/^\(Client Certificate Types\|Requested Signature\|---\)/{/^Acceptable\|^Client Cert\|^Requested\|^---/!p}" | sort)
        if [ -n "$shown" ] && [ "$shown" = "$wanted" ]; then exit 0; fi
        sleep 0.1
      done' "$1" "$2" "$3" "$4" </dev/null 2>/dev/null ||
      { ours && failed "after $5 s, $1 does not trust the CAs in $2" || failed "this run no longer holds the lock"; }
    reply ok
    ;;
  *) failed "unknown operation $op" ;;
  esac
}
for operation; do
  [ "$operation" != "$nonce" ] || break
  IFS=$w
  set -- $operation
  unset IFS
  op=$1
  shift
  perform "$@"
done
while IFS= read -r op && [ "$op" != end ]; do
  IFS= read -r count || exit 96
  set --
  while [ "$count" -gt 0 ]; do
    IFS= read -r argument || exit 96
    set -- "$@" "$argument"
    count=$((count - 1))
  done
  perform "$@"
done
printf 'end\n'
