# shellcheck shell=bash
# The steps of `cusinart up --hosts` and `cusinart down` on a host. HostShell sends launcher.sh, this
# file and one call of run_step to `bash -s`. A step reports values as "fact KEY VALUE", and a
# failure as the last line of its standard error. Every step may be repeated or interrupted.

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

# Waits for the step of an earlier command that was interrupted.
enter_directory() {
  must "$dir cannot be created" mkdir -p "$dir/tls" "$dir/releases"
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

# Changes nothing.
step_inspect() { # RELEASE JVM-OPTION...
  local existing=$dir program output fingerprint='' ports=''
  # Earlier releases have left the heap to the launcher.
  local heap_percent=60
  fact time "$(date +%s)"
  fact system "$(uname -s)"
  [[ $(uname -s) == Linux ]] || return 0
  for program in tar flock setsid sha256sum timeout; do
    command -v "$program" >/dev/null || fact lacks "$program"
  done
  if jdk=$(find_java java); then
    fact java "$jdk"
    output=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS "$jdk/bin/java" "${@:2}" -version 2>&1) ||
      fact java-error "$(head -n 2 <<<"$output" | tr '\n' ' ')"
  fi
  until [[ -e $existing ]]; do existing=$(dirname "$existing"); done
  fact directory "$dir"
  [[ ! -d $existing || ! -w $existing ]] || fact writable yes
  fact free-kib "$(df -Pk "$existing" | awk 'NR == 2 { print $4 }')"
  # The memory determines the default heap, which must not override the host's own choice.
  [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *MaxRAMPercentage* ]] || fact memory-mib "$(memory_mib)"
  fact connection "${SSH_CONNECTION:-}"
  fact addresses "$({ ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'
    hostname -I; } 2>/dev/null | tr '\n' ' ')"
  fact listening "$(listening_ports | sort -u | tr '\n' ' ')"
  fact authority "$(digest "$dir/tls/authority.pem")"
  fact certificate "$(digest "$dir/tls/certificate.pem")"
  [[ ! -d $dir/releases/$1 ]] || fact installed yes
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

# Unpacks the archive on the standard input. A release has its final name only when it is complete.
step_install() { # RELEASE
  enter_directory
  trap 'rm -rf "$dir/releases/new"' EXIT
  rm -rf releases/new
  if [[ ! -d releases/$1 ]]; then
    must "$dir/releases cannot be written" mkdir releases/new
    must "the installation in $dir has failed" tar -xmof - -C releases/new
    (cd releases/new && must "the installation in $dir is damaged" sha256sum --quiet -c SHA256SUMS) || exit
    chmod u+x releases/new/bin/cusinart
    sync -f releases/new
    must "$dir/releases cannot be written" mv releases/new "releases/$1"
  fi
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

step_configure() { # SETTINGS
  enter_directory
  replace cluster.toml "$1"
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

step_stop() { # SECONDS
  [[ -d $dir ]] || return 0
  cd "$dir" || exit
  stop_node "$1"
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

await_node() { # LOG-OFFSET SECONDS
  local end=$((SECONDS + $2)) output problem=''
  until [[ -n $problem ]]; do
    sleep 0.3
    (($(stat -c %s node.log) >= $1)) || set -- 0 "$2"
    output=$(tail -c "+$(($1 + 1))" node.log | sed '/^cusinart: creating AOT caches/d')
    if [[ $output == *'supervisor: the node has exited'* ]]; then
      problem=$(grep '^cusinart' <<<"$output" || grep -v '^supervisor: ' <<<"$output")
      problem="has not started: ${problem##*$'\n'}"
    elif [[ $output == *"node $name is up at "* ]]; then
      return
    elif ((SECONDS >= end)); then
      problem="is not up after $2 s"
    fi
  done
  die "the node $problem; see $dir/node.log"
}

# Starts or restarts the node. The files are written first, so that a full disk stops nothing.
step_start() { # RELEASE STOP-SECONDS SUPERVISOR LAUNCH SETTINGS
  local file offset
  enter_directory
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
    setsid -f bash "$dir/supervisor.sh" </dev/null >/dev/null 2>&1 7>&-
  await_node "$offset" 150
  find releases -mindepth 1 -maxdepth 1 ! -name "$1" -exec rm -rf {} +
  return 0
}

# Status 3 means that some member was not reached, which adopts the value later.
step_resize() { # SIZE
  local output release=''
  cd "$dir" || exit
  # shellcheck disable=SC1091
  source ./launch
  output=$(CUSINART_OPTS='' "releases/$release/bin/cusinart" ctl --dir data --all-nodes --yes \
    set Membership::Size "$1" </dev/null 2>&1) || (($? == 3)) ||
    die "cluster.size cannot be set to $1: ${output##*$'\n'}"
}

run_step() { # PROFILE NODE STEP ARGUMENT...
  name=$2
  # Existing nodes have their data under these shortened names.
  local folder=$2
  ((${#folder} <= 24)) || folder=${folder:0:13}-$(cksum <<<"$folder" | cut -d ' ' -f 1)
  dir=${XDG_DATA_HOME:-$HOME/.local/share}/cusinart/$1/$folder
  units=${XDG_CONFIG_HOME:-$HOME/.config}/systemd/user
  unit=cusinart-$1-$2.service
  "step_$3" "${@:4}"
}
