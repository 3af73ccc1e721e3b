#!/usr/bin/env bash
# Runs a program on a cluster with one worker on each node of a Slurm allocation, stops the workers,
# and exits with the program's status. The arguments are those of `cusinart submit`:
#
#   sbatch --nodes 4 --exclusive submit.sh App.java --size 10
#
# All nodes must see the working directory and the installation. See docs/guide/slurm.md.
#
# The job continues when a node other than its first one fails.
#SBATCH --no-kill
# shellcheck disable=SC2317 # Functions are called by traps, by await and by srun.
set -euo pipefail

fail() {
  echo "submit.sh: $*" >&2
  exit 1
}

# Prints the option for a heap that is a share of the memory, unless the user has set a maximum. Like
# the JVM's default, it follows -XX:MaxRAMPercentage, and is at least 128 MiB and the initial heap.
heap_option() { # MEGABYTES PERCENT
  tr -s " \t\"'" '\n' <<<"${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${CUSINART_OPTS:-} ${_JAVA_OPTIONS:-}" |
    LC_ALL=C awk -v memory="$1" -v percent="$2" '
      function max(a, b) { return a > b ? a : b }
      /^-Xmx|^-XX:(MaxHeapSize|MaxRAM)=/ { chosen = 1 }
      sub(/^-XX:MaxRAMPercentage=/, "") { percent = $0 }
      sub(/^-Xms|^-XX:(Initial|Min)HeapSize=/, "") {
        initial = max(initial, $0 * 1024 ^ (index("kmgt", tolower(substr($0, length($0)))) - 2))
      }
      END { if (!chosen) printf "-Xmx%dm\n", max(memory * percent / 100, max(initial, 128)) + 0.999999 }'
}

# Prints the JVM options for this job's share of a node, in case no cgroup enforces it.
allocation_options() { # HEAP-PERCENT
  local cpus=${SLURM_CPUS_ON_NODE:-0}
  local megabytes=${SLURM_MEM_PER_NODE:-$((${SLURM_MEM_PER_CPU:-0} * cpus))}
  ((cpus == 0)) || echo "-XX:ActiveProcessorCount=$cpus"
  ((megabytes == 0)) || heap_option "$megabytes" "$1"
}

# The task on each node. srun copies its standard input to all tasks: a line with the address of
# worker 0, which has chosen a free port, and then the end of the input, which stops the worker.
run_worker() { # COMMAND DIRECTORY SIZE
  local name=worker-$SLURM_PROCID seed='' data worker
  exec >>"$2/$name.log" 2>&1
  ((SLURM_PROCID == 0)) || read -r seed || return 0
  data=$(mktemp -d "${TMPDIR:-/tmp}/cusinart.XXXXXX") || return
  CUSINART_OPTS="$(allocation_options 60) -Dcusinart.cluster.size=$3 -Dcusinart.code.shipping=true ${CUSINART_OPTS:-}" \
    "$1" node --name "$name" --host "$(hostname)" --bind 0.0.0.0 --port 0 ${seed:+--seed "$seed"} \
    --data "$data" --tls "$2/keys/worker" </dev/null &
  worker=$!
  { cat >/dev/null && kill "$worker" 2>/dev/null; } <&0 &
  # Slurm signals the worker too, whose data is deleted once it has stopped.
  trap '' TERM
  wait "$worker"
  echo "$name has exited with status $?"
  rm -rf "$data"
}

stop_workers() {
  trap '' TERM
  [[ -z $program ]] || kill "$program" 2>/dev/null || true
  if [[ -n $step ]]; then
    exec {to_workers}>&-
    wait "$step" || true
  fi
  rm -rf "$directory/keys"
}

# Waits until a command succeeds, as long as all workers may still start.
await() { # COMMAND...
  until "$@"; do
    if grep -s '^worker-[0-9]* has exited' "$directory"/worker-*.log >&2 || ! kill -0 "$step" 2>/dev/null; then
      fail "a worker has not started; see the logs in $directory"
    fi
    ((SECONDS < start_timeout)) ||
      fail "the workers have not joined within $start_timeout s; see the logs in $directory"
    sleep 1
  done
}

find_seed() {
  seed=$(sed -n 's/^node worker-0 is up at \([^,]*\),.*/\1/p;T;q' "$directory/worker-0.log")
  [[ -n $seed ]]
}

all_workers_are_up() {
  [[ $("$cusinart" status "${access[@]}" 2>/dev/null) == *": $size of $size workers"* ]]
}

[[ -n ${SLURM_JOB_ID:-} ]] || fail "there is no allocation; start this script with sbatch or salloc"
(($# > 0)) || fail "pass the arguments of \`cusinart submit\`, such as App.java"
cusinart=$(command -v "${CUSINART:-cusinart}") ||
  fail "${CUSINART:-cusinart} is not a command; set CUSINART to the path of bin/cusinart"
size=$SLURM_JOB_NUM_NODES start_timeout=300 step='' program=''
# Otherwise all nodes would create the same AOT caches, on the job's processors.
export CUSINART_TRAINING=${CUSINART_TRAINING:-off}

# Only this account can enter the directory. The certificate authority is used for this job alone.
directory=$(mktemp -d "$PWD/cusinart-$SLURM_JOB_ID.XXXX")
trap stop_workers EXIT
trap 'exit 143' TERM
"$cusinart" ca init --dir "$directory/keys" >/dev/null
"$cusinart" ca issue worker --replicas --role node --role deploy --dir "$directory/keys" >/dev/null
"$cusinart" ca issue program --role node --role deploy --dir "$directory/keys" >/dev/null
rm "$directory/keys/authority-key.pem"

# sbatch copies this file only to the first node, so the tasks get their functions as an argument.
: >"$directory/worker-0.log"
exec {to_workers}> >(exec srun --nodes "$size" --ntasks "$size" --ntasks-per-node 1 --whole \
  --cpu-bind none --export ALL --input all --no-kill --kill-on-bad-exit=0 --wait 0 \
  bash -c "$(declare -f heap_option allocation_options run_worker); run_worker \"\$@\"" \
  bash "$cusinart" "$directory" "$size")
step=$!
await find_seed
echo "$seed" >&"$to_workers"
access=(--at "$seed" --tls "$directory/keys/program")
await all_workers_are_up
echo "submit.sh: $size workers are up; other commands reach them with$(printf ' %q' "${access[@]}")" >&2

# In the background, so that a signal is handled at once.
CUSINART_OPTS="$(allocation_options 25) ${CUSINART_OPTS:-}" \
  "$cusinart" submit --local "${access[@]}" "$@" <&0 {to_workers}>&- &
program=$!
status=0
wait "$program" || status=$?
program=''
exit "$status"
