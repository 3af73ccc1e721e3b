# shellcheck shell=bash
# The steps of `cusinart up --hosts` and `cusinart down` on a host. HostShell sends launcher.sh, this
# file and one call of run_step to `bash -s`. A step reports values as "fact KEY VALUE", and a
# failure as the last line of its standard error. Every step may be repeated or interrupted.
#
# $dir is the directory of the node. $shared is in the home directory, which other hosts may use too:
#   installed/ID   a release or a Java runtime, which has this name only when it is complete
#   users/NODE     the IDs that a node needs
#   new/NODE       the files that the host of a node is unpacking or deleting

PATH=$PATH:/usr/sbin:/sbin
own_umask=$(umask)
umask 077

die() {
  echo "$*" >&2
  exit 1
}

fact() { echo "fact $1 ${*:2}"; }

# Runs a command, and fails with the first line of its errors.
must() { # DESCRIPTION COMMAND...
  local errors
  errors=$("${@:2}" 2>&1) || die "$1: ${errors%%$'\n'*}"
}

# Writes FILE.new, without an argument that other users could see in the list of processes.
stage() { # FILE TEXT
  local errors
  errors=$({ printf %s "$2" >"$1.new"; } 2>&1) && sync "$1.new" && return
  rm -f "$1.new"
  die "$dir/$1 cannot be written: ${errors##*: }"
}

replace() { # FILE TEXT
  stage "$1" "$2"
  must "$dir/$1 cannot be replaced" mv "$1.new" "$1"
}

has_node() { [[ -e $1/tls/authority.pem || -e $1/supervisor.lock ]]; }

# Sets dir to the place that has the node, and otherwise to the one at which it is to be created.
# The profiles of earlier releases record no directory, and XDG_DATA_HOME may have changed since.
find_directory() { # PARENT, the value of --dir or empty
  local parent=${1#\~/} candidates each
  [[ -z $parent || $parent == /* ]] || parent=$HOME/$parent
  requested=${parent:+${parent%/}/$profile/$folder}
  candidates=("$recorded" "$requested")
  [[ -n $recorded ]] || candidates+=("$standard" "$HOME/.local/share/cusinart/$profile/$folder")
  dir=''
  for each in "${candidates[@]}"; do
    [[ $each != "$standard" || ! -L $each ]] || each=$(readlink -f "$each" || readlink "$each")
    if [[ -z $each ]] || ! has_node "$each"; then continue; fi
    if [[ -z $dir ]] || { ! is_running && dir=$each is_running; }; then dir=$each; fi
  done
  dir=${dir:-${requested:-${recorded:-$standard}}}
  require_own_directory
}

# The steps run the files of this directory, and anybody can create it in a place such as /tmp.
require_own_directory() {
  local each
  for each in "$dir" "${dir%/*}"; do
    [[ $dir == "$standard" || $dir == "$HOME"/* || ! -e $each || -O $each ]] ||
      die "$each belongs to another user; choose another --dir"
  done
}

# Waits for the step of an earlier command that was interrupted.
enter_directory() {
  # The link to a directory of --dir that was deleted.
  [[ $dir != "$standard" || ! -L $dir || -e $dir ]] || rm -f "$dir"
  must "$dir cannot be created" mkdir -p "$dir/tls" "$dir/releases"
  require_own_directory
  must "$dir cannot be written" touch "$dir/step.lock" "$dir/supervisor.lock" "$dir/node.log"
  cd "$dir" || exit
  exec 7>>step.lock
  flock -w 180 7 || die "another command still changes $dir; try again later"
}

is_running() { [[ -e $dir/supervisor.lock ]] && ! flock -sn "$dir/supervisor.lock" true; }

# A process id may have been reused, so the process must have the supervisor's lock open.
signal() { # SIGNAL PID-FILE
  local pid
  pid=$(cat "$2" 2>/dev/null) && [[ /proc/$pid/fd/8 -ef supervisor.lock ]] && kill "-$1" "$pid"
}

has_systemd() {
  [[ $dir =~ ^[[:alnum:]/._-]+$ && $(loginctl show-user "$(id -u)" -p Linger) == Linger=yes ]] &&
    systemctl --user show-environment >/dev/null
} 2>/dev/null

listening_ports() {
  local address state
  while read -r _ address _ state _; do
    [[ $state != 0A ]] || echo $((16#${address##*:}))
  done < <(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null)
}

digest() { [[ ! -f $1 ]] || sha256sum <"$1" | cut -d ' ' -f 1; }

# Prints the memory of the machine, or the limit of its container if that is lower.
memory_mib() {
  {
    awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo
    cat /sys/fs/cgroup/memory{.max,/memory.limit_in_bytes} | awk '/^[0-9]+$/ && $1 < 2 ^ 50 { print int($1 / 1048576) }'
  } 2>/dev/null | sort -n | head -n 1
}

inspect_disk() { # KEY DIRECTORY
  local existing=$2
  until [[ -e $existing ]]; do existing=$(dirname "$existing"); done
  fact "$1" "$2"
  [[ ! -d $existing || ! -w $existing ]] || fact "$1-writable" yes
  fact "$1-free-kib" "$(df -Pk "$existing" | awk 'NR == 2 { print $4 }')"
}

is_java() { [[ -n $1 && -x $1/bin/java && $(feature_version "$1") -ge 25 ]]; }

# Reports the end of the output, without the frames of stack traces. JvmFailure finds the reason.
report_failed_jvm() { # OUTPUT
  # shellcheck disable=SC2001 # The pattern applies to each line.
  fact failed-jvm "$(sed $'s/^\t\t*at .*/\tat/' <<<"$1" | uniq | tail -c 30000 | base64 | tr -d '\n')"
}

# Reports each library of a Java together with what it needs and the host lacks, as LIBRARY:NEEDED.
inspect_libraries() { # JAVA-HOME
  local library needed
  for library in "$1"/lib/*.so; do
    # The messages are those of glibc, for a file and for a version, and that of musl.
    for needed in $(LC_ALL=C LD_LIBRARY_PATH=$1/lib/server:$1/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH} ldd "$library" 2>&1 |
      sed -n -e 's/ => not found$//p' -e "s/.* version .\([^ ]*\)' not found.*/\1/p" \
        -e 's/^Error loading shared library \([^:]*\):.*/\1/p'); do
      fact unresolved "${library##*/}:$needed"
    done
  done
}

# Runs a class of an installed release. The libraries of a host's own Java are left to its packages.
step_try_java() { # RELEASE JAVA-HOME CLASS JVM-OPTION...
  local output
  output=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$2/bin/java" "${@:4}" \
    -cp "$shared/installed/$1/lib/*" "$3" 2>&1) || report_failed_jvm "${output:-status $?}"
  [[ $2 != "$shared"/installed/* ]] || inspect_libraries "$2"
}

# Reports the reason if a Java does not start with these options.
inspect_options() { # JAVA-HOME JVM-OPTION...
  local output
  output=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$1/bin/java" "${@:2}" -version 2>&1) ||
    fact java-error "$(head -n 2 <<<"${output:-status $?}" | tr '\n' ' ')"
}

# Reports the host's own Java, and the one with which the node was last started.
inspect_java() { # JAVA-HOME JVM-OPTION...
  local named=${1#\~/} last
  [[ -z $named || $named == /* ]] || named=$HOME/$named
  # shellcheck disable=SC1091
  last=$(JAVA_HOME='' && source "$dir/launch" 2>/dev/null && echo "$JAVA_HOME")
  if is_java "$last"; then fact last-java "$last"; else last=''; fi
  if is_java "$named"; then
    jdk=$named
    fact named-java yes
  else
    jdk=$(find_java java)
  fi
  fact java "$jdk"
  [[ -z $jdk$last ]] || inspect_options "${jdk:-$last}" "${@:2}"
  fact machine "$(uname -m)"
  fact loaders /lib{,64}/ld*.so*
}

# Reports the programs that are missing, and those that lack an option, as the ones of BusyBox do.
inspect_programs() {
  local program
  for program in tar flock setsid sha256sum timeout; do
    command -v "$program" >/dev/null || fact lacks "$program"
  done
  sha256sum /dev/null | sha256sum --quiet -c - || fact limited sha256sum
  flock -w 1 --version >/dev/null || fact limited flock
  setsid -f true || fact limited setsid
} 2>/dev/null

# Changes nothing.
step_inspect() { # PARENT JAVA-HOME JVM-OPTION...
  local fingerprint='' ports=''
  # Earlier releases have left the heap to the launcher.
  local heap_percent=60
  fact time "$(date +%s)"
  fact system "$(uname -s)"
  [[ $(uname -s) == Linux ]] || return 0
  inspect_programs
  find_directory "$1"
  [[ $dir == "$requested" || $dir -ef $requested ]] || fact requested "$requested"
  inspect_java "${@:2}"
  inspect_disk directory "$dir"
  inspect_disk shared "$shared"
  # The memory determines the default heap, which must not override the host's own choice.
  [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *MaxRAMPercentage* ]] || fact memory-mib "$(memory_mib)"
  fact connection "${SSH_CONNECTION:-}"
  fact addresses "$({ ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'
    hostname -I; } 2>/dev/null | tr '\n' ' ')"
  fact listening "$(listening_ports | sort -u | tr '\n' ' ')"
  fact authority "$(digest "$dir/tls/authority.pem")"
  fact certificate "$(digest "$dir/tls/certificate.pem")"
  fact installed "$(cd "$shared/installed" 2>/dev/null && echo *)"
  ! has_systemd || fact systemd yes
  if [[ -e $dir/launch ]]; then
    # shellcheck disable=SC1091
    source "$dir/launch"
    fact heap-percent "$heap_percent"
  fi
  if is_running; then
    fact running "$fingerprint"
    fact ports "$ports"
  fi
}

# Reports the authority of the node, and the values from which a lost profile is rebuilt.
step_recall() { # PARENT
  local arguments=() CUSINART_OPTS=''
  find_directory "$1"
  fact directory "$dir"
  fact authority "$(digest "$dir/tls/authority.pem")"
  # shellcheck disable=SC1091
  [[ -s $dir/cluster.toml ]] && source "$dir/launch" || return 0
  fact arguments "${arguments[*]}"
  fact jvm "$CUSINART_OPTS"
  fact settings "$(base64 <"$dir/cluster.toml" | tr -d '\n')"
  fact configured "$(stat -c %Y "$dir/cluster.toml")"
}

# Reports the address from which this host sends to another. Sends nothing.
step_route() { # ADDRESS
  fact source "$(ip route get "$1" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')"
}

# Reports the ports that do not answer. A refusal is an answer: the node does not run yet.
step_probe() { # ADDRESS/PORT...
  local target output
  for target; do
    # shellcheck disable=SC2016
    output=$(LC_ALL=C timeout 5 bash -c ': <>"/dev/tcp/$1"' bash "$target" 2>&1) ||
      [[ $output == *'Connection refused'* ]] || fact silent "$target" &
  done
  wait
}

unpack_release() { # DIRECTORY
  must "the installation in $shared has failed" tar -xmof - -C "$1"
  (cd "$1" && must "the installation in $shared is damaged" sha256sum --quiet -c SHA256SUMS) || exit
  chmod u+x "$1/bin/cusinart"
}

unpack_java() { # DIRECTORY
  must "the installation of Java in $shared has failed" tar -xzmof - -C "$1"
}

# Unpacks the archive on the standard input. The lock only saves the other hosts of a shared home the
# transfer: where it does not work, each unpacks a copy, and the first one that is complete stays.
step_install() { # release|java ID
  local target=$shared/installed/$2
  must "$shared cannot be created" mkdir -p "$shared"/{installed,new}
  { command exec 6>>"$shared/install.lock" && flock -w 900 6; } 2>/dev/null
  [[ ! -d $target ]] || return 0
  trap 'rm -rf "$shared/new/$folder"' EXIT
  rm -rf "$shared/new/$folder"
  must "$shared cannot be written" mkdir "$shared/new/$folder"
  "unpack_$1" "$shared/new/$folder"
  sync -f "$shared/new/$folder"
  mv -T "$shared/new/$folder" "$target" 2>/dev/null || [[ -d $target ]] || die "$target cannot be created"
}

# Deletes the releases and runtimes that no node of this home needs, not even one whose host is off.
step_prune() {
  local used each
  used=$(cat "$shared"/users/* 2>/dev/null) && mkdir -p "$shared/new" || return 0
  for each in "$shared"/installed/*; do
    grep -qxF "${each##*/}" <<<"$used" && continue
    rm -rf "$shared/new/$folder"
    mv -T "$each" "$shared/new/$folder" && rm -rf "$shared/new/$folder"
  done 2>/dev/null
  return 0
}

# Records what the node needs from the shared directory.
record_use() { # ID...
  must "$shared cannot be written" mkdir -p "$shared/users"
  (cd "$shared/users" && dir=$PWD replace "$folder" "$(printf '%s\n' "$@" | sort -u)"$'\n') || exit
}

# The certificate is replaced last, because the next run compares only that file.
step_certify() { # AUTHORITY KEY CERTIFICATE
  local file
  enter_directory
  stage tls/authority.pem "$1"
  stage tls/key.pem "$2"
  stage tls/certificate.pem "$3"
  for file in tls/{authority,key,certificate}.pem; do
    must "$dir/$file cannot be replaced" mv "$file.new" "$file"
  done
}

# Also reports the nodes whose directories are beside this one, and thus in the same file system.
step_configure() { # SETTINGS
  local each
  enter_directory
  replace cluster.toml "$1"
  for each in "${dir%/*}"/*; do
    [[ $each == "$dir" || -L $each || ! -d $each/data ]] || fact neighbors "${each##*/}"
  done
}

stop_node() {
  local end=$((SECONDS + $1))
  if [[ -e $units/$unit ]]; then
    # Otherwise systemd would restart a supervisor that has to be killed below.
    systemctl --user stop --no-block "$unit" >/dev/null 2>&1
    systemctl --user disable "$unit" >/dev/null 2>&1
    rm -f "$units/$unit"
  fi
  signal TERM supervisor.pid || signal TERM node.pid
  while is_running; do
    ((SECONDS < end)) || { signal KILL supervisor.pid; signal KILL node.pid; }
    ((SECONDS < end + 10)) || die "the node in $dir does not stop; end its processes"
    sleep 0.2
  done
}

step_stop() { # SECONDS PARENT
  find_directory "$2"
  fact directory "$dir"
  if has_node "$dir"; then
    fact found yes
    cd "$dir" || exit
    stop_node "$1"
  fi
  fact listening "$(listening_ports | sort -u | tr '\n' ' ')"
}

start_unit() { # STOP-SECONDS
  mkdir -p "$units" && cat >"$units/$unit" <<END &&
[Unit]
Description=Cusinart node
# Hosts that share a home directory see each other's units.
ConditionHost=$(uname -n)

[Service]
ExecStart=/usr/bin/env bash $dir/supervisor.sh
KillMode=mixed
# When the kernel kills one process for lack of memory, the others keep running.
OOMPolicy=continue
Restart=on-failure
RestartSec=3
TimeoutStopSec=$1

[Install]
WantedBy=default.target
END
    systemctl --user daemon-reload && systemctl --user enable "$unit" &&
    systemctl --user restart "$unit"
} >/dev/null 2>&1

# A node that lacks a majority may not be able to join, and keeps trying.
await_node() { # LOG-OFFSET SECONDS required|optional
  local end=$((SECONDS + $2)) output
  while true; do
    sleep 0.3
    (($(stat -c %s node.log) >= $1)) || set -- 0 "${@:2}"
    output=$(tail -c "+$(($1 + 1))" node.log)
    if [[ $output == *'supervisor: the node has exited'* ]]; then
      report_failed_jvm "$output"
      exit
    elif [[ $output == *"node $name is up at "* ]]; then
      return
    elif ((SECONDS >= end)); then
      [[ $3 == required ]] || { fact searching yes && return; }
      die "the node is not up after $2 s; see $dir/node.log"
    fi
  done
}

# A node forgets the members that stop before it, and forms no cluster while half of those that it
# remembers do not answer. With these hosts added, it counts the majority of the whole cluster.
step_remember() { # ADDRESS...
  local address
  [[ -s $dir/data/members ]] || return 0
  enter_directory
  for address; do
    grep -qxF "member $address" data/members || replace data/members "$(<data/members)"$'\n'"member $address"$'\n'
  done
}

# Starts or restarts the node. The files are written first, so that a full disk stops nothing.
step_start() { # RELEASE STOP-SECONDS SUPERVISOR LAUNCH SETTINGS JAVA-HOME required|optional
  local file offset needed=("$1")
  enter_directory
  [[ $6 != "$shared"/installed/* ]] || needed+=("${6##*/}")
  record_use "${needed[@]}" "$(cat "$shared/users/$folder" 2>/dev/null)"
  must "$dir/releases cannot be written" ln -sfn "$shared/installed/$1" "releases/$1"
  # With this link, a command without the profile finds a directory of --dir.
  [[ $dir == "$standard" || -d $standard && ! -L $standard ]] || ln -sfn "$dir" "$standard"
  stage supervisor.sh "$3"
  stage launch "$4"
  stage cluster.toml "$5"
  stop_node "$2"
  for file in supervisor.sh launch cluster.toml; do
    must "$dir/$file cannot be replaced" mv "$file.new" "$file"
  done
  offset=$(stat -c %s node.log)
  umask "$own_umask"
  { has_systemd && start_unit "$2"; } 7>&- ||
    setsid -f bash "$dir/supervisor.sh" </dev/null >/dev/null 2>>node.log 7>&- ||
    die "setsid has not started the supervisor; see $dir/node.log"
  if [[ $7 == required ]]; then await_node "$offset" 150 "$7"; else await_node "$offset" 30 "$7"; fi
  record_use "${needed[@]}"
  find releases -mindepth 1 -maxdepth 1 ! -name "$1" -exec rm -rf {} +
  return 0
}

step_log() { # LINES MAX-BYTES
  find_directory ''
  [[ -r $dir/node.log ]] || die "$dir/node.log is missing or cannot be read"
  fact file "$dir/node.log"
  fact log "$(cat "$dir"/node.log{.1,} 2>/dev/null | tail -n "$1" | tail -c "$2" | base64 | tr -d '\n')"
}

# Status 3 means that some member was not reached, which adopts the value later.
step_resize() { # SIZE
  local output release=''
  cd "$dir" || exit
  # shellcheck disable=SC1091
  source ./launch
  output=$(CUSINART_OPTS='' CUSINART_TRAINING=off "releases/$release/bin/cusinart" ctl --dir data \
    --all-nodes --yes set Membership::Size "$1" </dev/null 2>&1) || (($? == 3)) ||
    die "cluster.size cannot be set to $1: ${output##*$'\n'}"
}

run_step() { # PROFILE NODE RECORDED-DIRECTORY STEP ARGUMENT...
  profile=$1 name=$2 recorded=$3
  # Existing nodes have their data under these shortened names.
  folder=$2
  ((${#folder} <= 24)) || folder=${folder:0:13}-$(cksum <<<"$folder" | cut -d ' ' -f 1)
  standard=${XDG_DATA_HOME:-$HOME/.local/share}/cusinart/$1/$folder
  # No node has a name that begins with _.
  shared=${standard%/*}/_shared
  dir=${recorded:-$standard}
  units=${XDG_CONFIG_HOME:-$HOME/.config}/systemd/user
  unit=cusinart-$1-$2.service
  "step_$4" "${@:5}"
}
