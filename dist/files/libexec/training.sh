# shellcheck shell=bash
# Creates the AOT caches, with which a JVM finds its classes loaded and linked. launcher.sh runs
#   bash training.sh background|foreground FOLDER JDK CLASS-PATH
# The caches appear in FOLDER all at once. Its parent directory belongs to this script.

script=${BASH_SOURCE[0]}
# shellcheck source=dist/files/libexec/launcher.sh
source "${script%/*}/launcher.sh"

mode=$1 folder=$2 jdk=$3 class_path=$4 caller=${5:-}
[[ $folder == /* ]] || folder=$PWD/$folder
[[ $jdk == /* ]] || jdk=$PWD/$jdk
allow_final_field_mutation
IFS=: read -r -a jars <<<"$class_path"
all=${folder%/*}
key=${folder##*/}
# Has one line for each attempt, and the time of the last one.
attempts=$all/attempts-$key
log=$all/training.log

deadline_seconds=1800
# Even at the lowest priority, a training slows down the start of the command that has caused it.
head_start_seconds=30
# A training needs about 1.5 GiB. In the background, it leaves the rest to the user's nodes.
start_free_mib=2560
stop_free_mib=512

# Prints the least memory that is left on the machine or in a control group of this process, or
# nothing if the system does not tell. The page cache counts as free.
free_mib() {
  local controllers group limit
  {
    awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo
    while IFS=: read -r _ controllers group; do
      [[ -z $controllers || $controllers == memory ]] || continue
      group=/sys/fs/cgroup${controllers:+/memory}${group%/}
      while [[ $group == /sys/fs/cgroup* ]]; do
        for limit in "$group"/memory.{max,high,limit_in_bytes}; do
          [[ ! -r $limit ]] || awk '
            NR == 1 { limit = $1 }
            $1 ~ /^(anon|shmem|total_rss|total_shmem)$/ { used += $2 }
            END { if (limit ~ /^[0-9]+$/ && limit < 2 ^ 50) print int((limit - used) / 1048576) }
          ' "$limit" "$group/memory.stat"
        done
        group=${group%/*}
      done
    done </proc/self/cgroup
  } 2>/dev/null | sort -n | sed -n 1p
}

has_free_mib() { # MIB
  local free
  free=$(free_mib)
  [[ -z $free ]] || ((free >= $1))
}

count_attempts() { if [[ -e $attempts ]]; then sed -n '$=' "$attempts"; else echo 0; fi; }

# An attempt that has failed looks like one that was starved or stopped, so none is the last. The
# pause after it is 1, 4, 16, 64, 256 and then always 1,024 minutes.
is_due() {
  local count
  count=$(count_attempts)
  ((count == 0)) || [[ -z $(find "$attempts" -mmin "-$((4 ** (count > 6 ? 5 : count - 1)))") ]]
}

# Without flock, the process id of a running training stands for the lock.
try_lock() {
  if command -v flock >/dev/null; then flock -n 9; else ! kill -0 "$(cat "$all/new/pid")"; fi
} 2>/dev/null

# Takes the lock of the directory on descriptor 9.
lock() { # SECONDS
  local end=$((SECONDS + $1))
  { command exec 9>>"$all/.lock"; } 2>/dev/null || return
  until try_lock; do
    ((SECONDS < end)) && sleep 1 || return
  done
}

# Counts the attempt in advance, because a process that is killed cannot do so.
begin_attempt() {
  local each
  # Nodes that still run keep the files they have opened.
  for each in "${all:?}"/*; do
    [[ $each == "$attempts" ]] || rm -rf "$each"
  done
  mkdir "$all/new" && echo $$ >"$all/new/pid" && date >>"$attempts"
} 2>/dev/null

# Runs a JVM with the options that all users of a cache have. It sees none of the user's options,
# secrets, profiles and clusters.
java_of_caches() {
  env -i PATH="$PATH" LANG="${LANG:-}" LC_CTYPE="${LC_CTYPE:-}" LC_ALL="${LC_ALL:-}" \
    ${LD_LIBRARY_PATH:+"LD_LIBRARY_PATH=$LD_LIBRARY_PATH"} \
    XDG_CONFIG_HOME="$scratch" XDG_STATE_HOME="$scratch" \
    "$jdk/bin/java" "${flags[@]}" -XX:+UseSerialGC "${aot_flags[@]}" -XX:TieredStopAtLevel=1 \
    -cp "$class_path" "$@" 9>&-
}

# Does the JDK take this cache? Not one that was cut off.
is_whole() { # FILE
  [[ -s $1 ]] && java_of_caches "-XX:AOTCache=$1" -XX:AOTMode=on -Xlog:disable -version
}

# Waits until the command has ended, or has had the time to start its nodes.
await_caller() {
  while ((SECONDS < head_start_seconds)) && kill -0 "$caller" 2>/dev/null; do sleep 0.2; done
}

create_caches() {
  local new=$all/new
  await_caller
  cd "$scratch" || return
  # A run with a failed step gives caches that lack some classes. They are better than none, but a
  # run in the background may only have been starved, and is first repeated.
  java_of_caches -Xms32m "-XX:AOTCacheOutput=$new/command.aot" io.cusinart.cli.LauncherTraining \
    "$scratch/data" "$new/program.aot" "$new/node.aot" ||
    [[ $mode == foreground ]] || (($(count_attempts) >= 3)) || return
  is_whole "$new/command.aot" && is_whole "$new/node.aot" || return
  is_whole "$new/program.aot" || rm -f "$new/program.aot"
  # Half a file after a power cut would be believed.
  sync "$new"/* 2>/dev/null
  rm -rf "$folder"
  mv "$new" "$folder" && rm -f "$folder/pid" "$attempts"
}

# Not so after a deletion, when the directory may already be that of another training.
owns_directory() { [[ $(cat "$all/new/pid") == "$$" ]]; } 2>/dev/null

# Kills a process group as soon as there is a reason to.
supervise() { # GROUP
  local reason=
  while [[ -z $reason ]] && sleep 1 && kill -0 "$1" 2>/dev/null; do
    ((SECONDS < deadline_seconds)) || reason="it has not ended within $deadline_seconds s"
    { owns_directory || is_trained "$folder"; } && [[ $(aot_key 2>/dev/null) == "$key" ]] ||
      reason="its files were changed or deleted"
    [[ $mode == foreground ]] || has_free_mib $stop_free_mib ||
      reason="less than $stop_free_mib MiB are free"
  done
  [[ -z $reason ]] || { echo "the training is stopped, because $reason" && kill -KILL -- "-$1"; }
}

end_attempt() {
  kill -KILL -- ${work:+"-$work"} ${supervisor:+"-$supervisor"}
  wait
  touch -c "$attempts"
  rm -rf "$scratch"
  ! owns_directory || rm -rf "$all/new"
} 2>/dev/null

run_attempt() {
  SECONDS=0 work='' supervisor=''
  echo $$ >"$all/new/pid" || return
  # Not in the installation, which nodes would create again after its deletion.
  scratch=$(mktemp -d) || return
  trap end_attempt EXIT
  # Gives each job a process group, so that one signal reaches all of its processes.
  set -m
  create_caches &
  work=$!
  supervise $work &
  supervisor=$!
  set +m
  wait $work
  is_trained "$folder"
}

# Continues in a process that has none of the caller's terminal, process group and descriptors.
detach() (
  local descriptor session=
  exec </dev/null >"$log" 2>&1
  for descriptor in {3..8} 57 /dev/fd/*; do
    descriptor=${descriptor##*/}
    [[ $descriptor == [0129] || $descriptor == *[!0-9]* ]] || eval "exec $descriptor>&-"
  done
  cd / || exit
  trap '' HUP
  if command -v setsid >/dev/null; then session=setsid; else set -m; fi
  $session nice -n 19 "$BASH" "$script" detached "$folder" "$jdk" "$class_path" "$PPID" &
  echo $! >"$all/new/pid"
)

yield_to_others() {
  # The kernel kills these processes first if memory runs out.
  echo 1000 >/proc/self/oom_score_adj
  # Linux divides the processors among sessions first, by a nice value of their own. It accepts
  # one change of such a value in 100 ms.
  [[ -w /proc/self/autogroup ]] && command -v setsid >/dev/null || return 0
  for _ in {1..20}; do
    echo 19 >/proc/self/autogroup && return
    sleep 0.2
  done
} 2>/dev/null

train_in_background() {
  mkdir -p "$all" 2>/dev/null && lock 0 && ! is_trained "$folder" && is_due &&
    has_free_mib $start_free_mib && begin_attempt || return 0
  detach
  echo "cusinart: creating AOT caches in the background, to make later starts faster" >&2
}

train_in_foreground() {
  mkdir -p "$all" 2>/dev/null && [[ -w $all ]] ||
    fail "$all cannot be written; set CUSINART_CACHE to a directory for the AOT caches"
  lock 0 || {
    echo "cusinart: waiting for the AOT caches that another process is creating" >&2
    lock $deadline_seconds || fail "$all/.lock cannot be locked; check its owner, and try again"
  }
  ! is_trained "$folder" || return 0
  echo "cusinart: creating AOT caches, which can take minutes" >&2
  begin_attempt || fail "$all cannot be written; check that its disk has space"
  run_attempt </dev/null >"$log" 2>&1 || fail "the AOT caches were not created; see $log"
}

case $mode in
  background) train_in_background ;;
  foreground) train_in_foreground ;;
  detached) yield_to_others; run_attempt ;;
esac
