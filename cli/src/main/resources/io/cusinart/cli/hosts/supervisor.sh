# shellcheck shell=bash
# Runs the node of this directory, and restarts it when it fails or hangs. Written by
# `cusinart up --hosts`. The file launch names the release, the arguments and the port to probe.
cd "$(dirname "$0")" || exit

# The node inherits the lock, so it is held for as long as either process runs.
exec 8>>supervisor.lock
flock -w 5 8 || exit 0
echo $$ >supervisor.pid

max_log_bytes=10000000
stopping='' node='' delay=1 release='' arguments=()
probe_host='' probe_port='' probe_interval=5 max_silence=25 start_silence=90
trap 'stopping=yes; [[ -z $node ]] || kill "$node" 2>/dev/null' TERM

rotate_log() {
  (($(stat -c %s node.log 2>/dev/null || echo 0) < max_log_bytes)) ||
    { cp node.log node.log.1; : >node.log; }
}

is_stopped() { grep -q '^State:.[Tt]' "/proc/$node/status"; }

is_listening() { grep -q ":$(printf %04X "$probe_port") 0*:0000 0A" /proc/net/tcp{,6}; }

# Such a node accepts no connection, but does not hang. The kernel assigns the lowest free number.
lacks_descriptors() {
  local limit number used=0
  limit=$(awk '/^Max open files/ { print $4 }' "/proc/$node/limits")
  for ((number = limit - 16; number < limit; number++)); do
    [[ ! -L /proc/$node/fd/$number ]] || used=$((used + 1))
  done
  ((used > 8))
}

# Sends the TLS alert user_canceled, upon which a node closes the connection without a warning. The
# kernel also accepts connections for a node that hangs, but does not close them.
probe_node() {
  local progress
  # shellcheck disable=SC2016
  progress=$(timeout 5 bash -c 'exec 3<>"/dev/tcp/$1/$2" || exit
    trap "" PIPE
    printf connected
    printf "\x15\x03\x03\x00\x02\x02\x5a" >&3
    while read -r -u 3 _; do :; done
    printf ,closed' bash "$probe_host" "$probe_port")
  case $progress in
    *closed) true ;;
    connected) ! is_stopped && lacks_descriptors ;;
    # A firewall or a lost address says nothing against the node.
    *) ! is_stopped && is_listening ;;
  esac
} 2>/dev/null

# Prints the factor for the time that a node may be silent, as HangDetector computes it.
slowdown() {
  awk -v processors="$(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc)" \
    '{ factor = int($1 / (4 * processors) + 0.5); print (factor < 1 ? 1 : (factor > 8 ? 8 : factor)) }' \
    /proc/loadavg || echo 1
}

# Returns when the node has ended. Silence is counted in rounds, not by the clock, so that a
# suspended machine kills nothing when it wakes up.
watch_node() {
  local round probe='' silent=0 limit=$((max_silence > start_silence ? max_silence : start_silence))
  for ((round = 0; ; round++, silent++)); do
    kill -0 "$node" 2>/dev/null || break
    ((round % 10)) || rotate_log
    if [[ -n $probe ]] && ! kill -0 "$probe" 2>/dev/null; then
      if wait "$probe"; then silent=0 limit=$max_silence; fi
      probe=''
    fi
    if [[ -z $probe_host || -n $stopping ]]; then
      silent=0
    elif ((silent >= limit)) && ((silent >= limit * $(slowdown))); then
      echo "supervisor: the node has not replied for $silent s and is killed" >>node.log
      kill -KILL "$node"
      break
    elif [[ -z $probe ]] && ((round % probe_interval == 0)); then
      (exec 8>&- && probe_node) &
      probe=$!
    fi
    sleep 1
  done
}

until [[ -n $stopping ]]; do
  # shellcheck disable=SC1091
  source ./launch
  started=$SECONDS
  offset=$(stat -c %s node.log 2>/dev/null || echo 0)
  rm -f node.running
  # Hosts that share the release but have different JVMs would delete each other's AOT caches.
  caches=$PWD/releases/$release/aot-$({ uname -m; cat "$JAVA_HOME/release"; } 2>/dev/null | cksum | cut -d ' ' -f 1)
  CUSINART_CACHE=${CUSINART_CACHE:-$caches} CUSINART_RUN_FILE=$PWD/node.running \
    "releases/$release/bin/cusinart" node "${arguments[@]}" \
    --config "$PWD/cluster.toml" --data "$PWD/data" --tls "$PWD/tls" </dev/null >>node.log 2>&1 &
  node=$!
  echo "$node" >node.pid
  [[ -z $stopping ]] || kill "$node"
  watch_node
  wait "$node"
  status=$? node=''
  echo "supervisor: the node has exited with status $status" >>node.log

  # A drained node exits with 0, and one with invalid settings with 2. If the node has left its run
  # file, other code in its JVM has chosen the status.
  [[ -e node.running ]] || ((status != 0 && status != 2)) || break
  ((SECONDS - started < 60)) || delay=1
  # A planned restart is no failure.
  if ((status == 70)) && tail -c "+$((offset + 1))" node.log | grep -aq '^node [^ ]* restarts: '; then
    delay=1
  fi
  for ((i = 0; i < delay; i++)); do [[ -n $stopping ]] || sleep 1; done
  delay=$((delay < 30 ? 2 * delay : 60))
done
exit 0
