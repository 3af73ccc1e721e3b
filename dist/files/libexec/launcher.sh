# shellcheck shell=bash
# The logic that the launchers of the checkout and of the distribution share. A launcher sources
# this file, and calls require_java, use_jars and exec_command.

jdk=
flags=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
# JDK 25 stores machine code in AOT caches and runs it on any CPU, also on one that lacks its
# instructions (JDK-8388703). A cache in an image or a shared directory must not contain any.
aot_flags=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
# Further flags for the commands that run a node.
node_flags=()
# Whether the JVM runs a node or a user's program, rather than a short command.
runs_node=
runs_program=
# The command that sets the variables of submit --env, if there are any.
with_variables=()
# The arguments of the command.
arguments=()

fail() {
  echo "cusinart: $*" >&2
  exit 1
}

# The feature version of a JDK by its release file, which costs no start of a JVM.
feature_version() {
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null
}

# Prints the directory above the one in which the links of a program end.
home_of() { # PROGRAM
  local file
  file=$(command -v "$1") && file=$(readlink -f "$file") && echo "${file%/*/*}"
}

# Prints the home of the Java that a command starts, which may be a shim of a version manager.
ask_for_home() { # COMMAND
  local home line
  home=$(home_of "$1") || return 0
  [[ ! -f $home/release ]] || { echo "$home" && return; }
  # The stub of macOS may open a dialog, and only starts what is in JavaVirtualMachines.
  [[ $home/bin != /usr/bin || ! -x /usr/libexec/java_home ]] || return 0
  while IFS= read -r -t 60 line; do
    [[ $line != *' java.home = '* ]] || echo "${line#*java.home = }"
  done < <(exec env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS \
    "$1" -Xmx32m -XshowSettings:properties -version </dev/null 2>&1)
}

# Calls `VISITOR PROGRAM HOME` for each possible home of a Java, until a call succeeds.
visit_javas() { # VISITOR PROGRAM
  local each user=${HOME:-} brew=${HOMEBREW_PREFIX:-/opt/homebrew}
  for each in "${JAVA_HOME:-}" "${CUSINART_JDK:-}" "$(home_of "$2")" \
    /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* "$user"/{.sdkman/candidates/java,.jdks}/* \
    {/Library,"$user"/Library}/Java/JavaVirtualMachines/*/Contents/Home; do
    "$@" "$each" && return
  done
  # Only now, because asking a shim starts a JVM.
  for each in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "${CUSINART_JDK:+$CUSINART_JDK/bin/java}" java; do
    [[ -n $each ]] && "$@" "$(ask_for_home "$each")" && return
  done
  # What is installed, but not selected. The home may be inside a bundle of macOS or Homebrew.
  for each in "${JAVA_HOME:-}" "${CUSINART_JDK:-}" \
    {"$brew",/usr/local,/home/linuxbrew/.linuxbrew}/opt/openjdk{@*,} \
    "${ASDF_DATA_DIR:-$user/.asdf}"/installs/java/* "${JENV_ROOT:-$user/.jenv}"/versions/* \
    "${MISE_DATA_DIR:-${XDG_DATA_HOME:-$user/.local/share}/mise}"/installs/java/* \
    "${SDKMAN_DIR:-/usr/local/sdkman}"/candidates/java/* /usr/lib64/jvm/*; do
    [[ -d $each ]] || continue
    "$@" "$each" || "$@" "$each/Contents/Home" || "$@" "$(home_of "$each/bin/java")" && return
  done
  return 1
}

print_if_suitable() { # PROGRAM HOME
  [[ -n $2 && -x $2/bin/$1 && $(feature_version "$2") -ge 25 ]] && echo "$2"
}

# Prints the home of the first Java 25 or newer that has this program.
find_java() { # PROGRAM
  visit_javas print_if_suitable "$1"
}

# Prints the version and the home of a Java. Always fails, so that all are visited.
describe_java() { # PROGRAM HOME
  local version lack=
  [[ -n $2 && -x $2/bin/java ]] || return 1
  # Java 8 runs in a subdirectory of its JDK.
  version=$(sed -n 's/^JAVA_VERSION="\([^"]*\).*/\1/p' "$2/release" "${2%/jre}/release" 2>/dev/null)
  [[ -x $2/bin/$1 ]] || lack=" without $1"
  [[ -z $version ]] || echo "${version%%$'\n'*}$lack in $2"
  return 1
}

# Prints a command that installs a JDK where find_java looks.
install_command() {
  if command -v brew >/dev/null; then
    echo 'brew install openjdk@25'
  elif [[ -d ${SDKMAN_DIR:-${HOME:-}/.sdkman} ]]; then
    echo 'sdk install java'
  elif command -v mise >/dev/null; then
    echo 'mise install java@temurin-25'
  elif [[ -d ${ASDF_DATA_DIR:-${HOME:-}/.asdf}/plugins/java ]]; then
    echo 'asdf install java latest:temurin-25'
  elif [[ -n $(apt-cache show openjdk-25-jdk-headless 2>/dev/null) ]]; then
    echo 'sudo apt install openjdk-25-jdk-headless'
  elif command -v dnf >/dev/null; then
    echo 'sudo dnf install java-25-openjdk-devel'
  else
    echo 'curl -s https://get.sdkman.io | bash && . ~/.sdkman/bin/sdkman-init.sh && sdk install java'
  fi
}

# Sets jdk, or fails with the newest Java that there is.
require_java() { # PROGRAM NAME
  local newest found='no Java'
  jdk=$(find_java "$1") && return
  newest=$(visit_javas describe_java "$1" | LC_ALL=C sort -s -n -r | sed -n 1p) || true
  [[ -z $newest ]] || found="Java $newest"
  fail "needs $2 25 or newer but found $found; set JAVA_HOME, or install one with: $(install_command)"
}

# Sets the class path, in an order that no locale changes: an AOT cache fits one order only.
use_jars() { # DIRECTORY [FIRST-JAR]
  local each
  [[ $1 != *:* ]] || fail "Java cannot load classes from a path with a colon; move $1"
  jars=("${@:2}")
  while IFS= read -r each; do
    jars+=("$each")
  done < <(printf '%s\n' "$1"/*.jar | LC_ALL=C sort)
  class_path=$(IFS=: && echo "${jars[*]}")
}

# Without a locale, or with one that is not installed, a JVM takes text for ASCII.
case $(locale charmap 2>/dev/null):${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
  ANSI_X3.4-1968:* | US-ASCII:* | 646:* | :C | :POSIX) export LC_ALL=C.UTF-8 ;;
esac

# CUSINART_OPTS word by word; a * in it is no file name.
set -f
# shellcheck disable=SC2206
options=(${CUSINART_OPTS:-})
set +f

user_options=" ${options[*]-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}"

# Sets user_words to the user's options, and heap_bytes to their maximum heap if they have one.
read_user_options() {
  local word unit
  heap_bytes=
  # In the order in which the JVM reads them; the last one wins.
  IFS=$' \t\n"\'' read -r -d '' -a user_words \
    <<<"${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${options[*]-} ${_JAVA_OPTIONS:-}" || true
  for word in ${user_words[@]+"${user_words[@]}"}; do
    [[ $word =~ ^(-Xmx|-XX:MaxHeapSize=)([0-9]+)([kKmMgGtT]?)$ ]] || continue
    case ${BASH_REMATCH[3]} in
      '') unit=0 ;;
      [kK]) unit=10 ;;
      [mM]) unit=20 ;;
      [gG]) unit=30 ;;
      *) unit=40 ;;
    esac
    heap_bytes=$((10#${BASH_REMATCH[2]} << unit))
  done
}
read_user_options

# Deserialization sets final fields, for which JDK 26 prints a warning (JEP 500). JDK 25 would refuse
# the option, and --enable-final-field-mutation would turn off the linking of classes in AOT caches.
allow_final_field_mutation() {
  [[ $(feature_version "$jdk") -lt 26 ]] || flags+=(--illegal-final-field-mutation=allow)
}

# Prints the name of the folder of the AOT caches. Another build or JDK has another name; neither
# locale, time zone nor options change it.
aot_key() {
  local each suffix='' own=()
  # JDK 25.0.3 compares a cache with none of the jars (JDK-8377932). The files of all archives have
  # the same time, and a jar may keep its name and size, so Cusinart's own jars are read.
  for each in "${jars[@]}"; do
    [[ ${each##*/} != cli-*.jar ]] || suffix=${each##*/cli}
  done
  for each in "${jars[@]}"; do
    [[ -z $suffix || $each != *"$suffix" ]] || own+=("$each")
  done
  {
    cat "$jdk/release"
    [[ -z $suffix ]] || cksum "${own[@]}"
    stat -L -c '%n %s %Y' "${jars[@]}" 2>/dev/null || stat -L -f '%N %z %m' "${jars[@]}"
  } | cksum | cut -d ' ' -f 1
}

is_trained() { # FOLDER
  [[ -s $1/command.aot && -s $1/node.aot ]]
}

asks_for_help() {
  local word
  for word in "${arguments[@]:---help}"; do
    case $word in -h | --help | -V | --version) return 0 ;; esac
  done
  [[ ${arguments[0]} == help ]]
}

# Creates the AOT caches if they are missing, at the time that CUSINART_TRAINING chooses.
train() { # FOLDER
  local mode=${CUSINART_TRAINING:-background}
  case $mode in
    background) ! asks_for_help || return 0 ;;
    foreground) ;;
    off) return 0 ;;
    *) fail "CUSINART_TRAINING must be background, foreground or off but is [$mode]" ;;
  esac
  is_trained "$1" ||
    "$BASH" "${BASH_SOURCE[0]%/*}/training.sh" "$mode" "$1" "$jdk" "$class_path" </dev/null ||
    [[ $mode == background ]] || exit 1
}

# Tests if the JVM will compress its pointers. If not, it would refuse the AOT cache, and then not
# use the JDK's own archive of classes either.
has_compressed_pointers() {
  local word sizing=() memory_kib=0
  [[ $user_options != *-XX:+UseZGC* && $user_options != *-XX:-UseCompressedOops* ]] || return 1
  [[ -z $heap_bytes ]] || return $((heap_bytes >= 32 << 30))
  for word in "${flags[@]}" ${user_words[@]+"${user_words[@]}"}; do
    [[ $word != -XX:MaxRAM* ]] || sizing+=("$word")
  done
  [[ ! -r /proc/meminfo ]] || read -r _ memory_kib _ </proc/meminfo
  [[ ${sizing[*]-} == *MaxRAM=* ]] || ((${#sizing[@]} > 0 && memory_kib > 29 << 20)) || return 0
  # The JVM knows the limit of its container, and the size from which it needs full pointers.
  [[ $(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$jdk/bin/java" "${sizing[@]}" \
    -Xms8m -XX:+UseSerialGC -XX:+PrintCommandLineFlags -version 2>&1) != *-XX:-UseCompressedOops* ]]
}

use_aot_cache() { # DIRECTORY-OF-CACHES FILE
  local folder file=$2
  # An inherited cache may be that of another build.
  unset CUSINART_AOT_CACHE
  # The JDK takes only one cache of classes: the user's, if there is one.
  case "$user_options ${_JAVA_OPTIONS:-}" in
    *-XX:AOT* | *-Xshare:* | *-XX:SharedArchiveFile*) return 0 ;;
  esac
  folder=$1/$(aot_key)
  train "$folder"
  # For the nodes that a command starts, which use the file as soon as it exists.
  export CUSINART_AOT_CACHE=$folder/node.aot
  # Naming a missing cache would also turn off the JDK's own archive of classes.
  is_trained "$folder" && has_compressed_pointers || return 0
  # A Java without a compiler has no cache for programs.
  [[ $file != program.aot || -s $folder/$file ]] || file=node.aot
  flags+=("-XX:AOTCache=$folder/$file" -Xlog:aot=off "${aot_flags[@]}")
}

# Tests if an option chooses a collector, or names a file of options that may do so. Only a regular
# file is read, because reading would empty a pipe.
may_choose_collector() { # OPTION
  local file
  case $1 in
    -XX:+Use*GC) return 0 ;;
    @*) file=${1#@} ;;
    -XX:VMOptionsFile=* | -XX:Flags=*) file=${1#*=} ;;
    *) return 1 ;;
  esac
  [[ ! -f $file || $file == /dev/* ]] ||
    LC_ALL=C grep -Eqs '\+Use[A-Za-z0-9]+GC|VMOptionsFile=|Flags=' -- "$file"
}

# Commands, and nodes with a heap below 1 GiB, get the serial collector. For programs and other
# nodes the JVM chooses, which is G1 from two processors (decision 0034). It accepts only one choice
# of a collector, so none is added to the user's.
choose_collector() {
  local word small=
  for word in ${user_words[@]+"${user_words[@]}"}; do
    ! may_choose_collector "$word" || return 0
  done
  [[ -z $heap_bytes ]] || ((heap_bytes >= 1 << 30)) || small=yes
  [[ -n $runs_program || -n $runs_node && -z $small ]] || flags+=(-XX:+UseSerialGC)
}

# A node's heap starts small unless it serves a store or another port, which would be slower.
# Its AOT cache is not relocated, which keeps the pages shared.
save_memory() {
  local sized='[ '\''"](-Xm[sn]|-XX:((Min|Initial)(HeapSize|RAM)|NewSize|VMOptionsFile=|Flags=)|@)'
  if [[ ${arguments[0]} == node && " ${arguments[*]}" != *" --service"* ]]; then
    [[ "$user_options ${_JAVA_OPTIONS:-}" =~ $sized ]] || tuning+=(-Xms48m)
  fi
  tuning+=(-XX:ArchiveRelocationMode=0)
}

# Gives options to the JVM in an argument file that has no name, if the system has /dev/fd.
use_hidden_options() { # OPTION...
  local word text= backslash='\' quote='"' newline=$'\n' return=$'\r'
  for word; do
    word=${word//"$backslash"/"$backslash$backslash"}
    word=${word//"$quote"/"$backslash$quote"}
    word=${word//"$newline"/"${backslash}n"}
    word=${word//"$return"/"${backslash}r"}
    text+=$quote$word$quote$newline
  done
  if { command exec 57<<<"$text"; } 2>/dev/null && [[ -r /dev/fd/57 ]]; then
    options+=(@/dev/fd/57)
  else
    options+=("$@")
  fi
}

# Applies the -D and --env options of submit, which only a new JVM can take. The same words after
# FILE belong to the program, and only the command can tell which word is FILE.
# Every user of the machine can read a command line, so only the names stay in the arguments.
use_program_options() { # ARGUMENT...
  local count word previous= variables=() properties=() index=0
  [[ " $*" == *" -D"* || " $*" == *" --env"* ]] || return 0
  count=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$jdk/bin/java" \
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable -XX:ErrorFile=/dev/null \
    -cp "$class_path" io.cusinart.cli.submit.SubmitArguments "$@" 2>/dev/null) || return 0
  for word in "${@:1:count}"; do
    index=$((index + 1))
    case $previous in
      --env) word=--env=$word ;;
      -D) word=-D$word ;;
    esac
    # The command reports a missing name.
    case $word in
      --env=[!=]*=*) variables+=("${word#--env=}") ;;
      -D[!=]*) properties+=("$word") ;;
      *) previous=$word && continue ;;
    esac
    case ${arguments[index]} in
      --env=*) word=${word#--env=} && arguments[index]=--env=${word%%=*} ;;
      *) arguments[index]=${arguments[index]%%=*} ;;
    esac
    previous=
  done
  [[ ${#properties[@]} == 0 ]] || use_hidden_options "${properties[@]}"
  [[ ${#variables[@]} == 0 ]] || with_variables=(env -- "${variables[@]}")
}

# Tests if a directory is the user's, after creating it for the user alone if it is missing.
has_own_directory() { # DIRECTORY
  [[ -d $1 ]] || (umask 077 && mkdir -p "$1") 2>/dev/null
  [[ ! -L $1 && -O $1 && -w $1 ]]
}

# A crash report shows options and memory, and the JVM would let everybody read it. The JVMs that
# this one starts get the same options.
use_private_crash_reports() {
  local folder state=${XDG_STATE_HOME:-} report=/dev/null replay=/dev/null
  [[ $user_options != *-XX:ErrorFile=* ]] || return 0
  # Under sudo, HOME may be that of another user, who could not write to what root creates.
  [[ $state == /* || ! -O ${HOME:-} ]] || state=$HOME/.local/state
  for folder in ${state:+"$state/cusinart/crash-reports"} "${TMPDIR:-/tmp}/cusinart-crash-reports-$EUID"; do
    [[ $folder == /* ]] && has_own_directory "$folder" || continue
    report=${folder//\%/%%}/hs_err_pid%p.log replay=${folder//\%/%%}/replay_pid%p.log
    break
  done
  flags+=("-XX:ErrorFile=$report" "-XX:ReplayDataFile=$replay")
}

exec_java() { # MAIN-CLASS ARGUMENT...
  use_private_crash_reports
  choose_collector
  allow_final_field_mutation
  exec ${with_variables[@]+"${with_variables[@]}"} \
    "$jdk/bin/java" "${flags[@]}" ${options[@]+"${options[@]}"} -cp "$class_path" "$@"
}

# Runs the command. The directory must be the launcher's alone, because a training empties it.
exec_command() { # DIRECTORY-OF-CACHES ARGUMENT...
  local cache=command.aot tuning=(-XX:TieredStopAtLevel=1)
  local command=${2:-}
  arguments=("${@:2}")
  case $command:${3:-} in
    log:serve | files:serve) command=node ;;
    # Only the optimizing compiler has the fast code for MD5 and TLS, and little else should reach it.
    files:copy)
      tuning=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining
        -XX:Tier4InvocationThreshold=150000 -XX:Tier4MinInvocationThreshold=8000
        -XX:Tier4CompileThreshold=500000 -XX:Tier4BackEdgeThreshold=600000)
      ;;
  esac
  case $command in
    node | chat | kvs-server)
      cache=node.aot
      runs_node=yes
      # A node needs the optimizing compiler, but late: it takes a third of a start's processor time.
      # The code that each task or write runs through keeps about the JVM's own thresholds.
      tuning=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining
        -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=8000
        -XX:Tier4CompileThreshold=80000 -XX:Tier4BackEdgeThreshold=400000 -XX:CompileCommand=quiet
        '-XX:CompileCommand=CompileThresholdScaling,io.cusinart.core.*::*,0.15'
        '-XX:CompileCommand=CompileThresholdScaling,io.netty.*::*,0.15'
        '-XX:CompileCommand=CompileThresholdScaling,io.cusinart.state.*::*,0.15'
        ${node_flags[@]+"${node_flags[@]}"})
      # The patterns of the start stay interpreted, and so out of the type profiles of tasks.
      tuning+=('-XX:CompileCommand=CompileThresholdScaling,java.util.regex.*::*,10.0')
      # The serial collector's loops have no safepoints, and so no lines for a profile.
      tuning+=(-XX:+DebugNonSafepoints)
      # A crashed node whose report is stuck would stay for two minutes.
      tuning+=(-XX:ErrorLogTimeout=10)
      save_memory
      ;;
    demo) cache=node.aot ;;
    # A program gets the compilers, thresholds and collector that it has under java (decision 0034).
    submit | replay)
      runs_program=yes
      tuning=()
      if [[ $command == submit ]]; then
        cache=program.aot
        use_program_options "${@:3}"
      else
        # The profiles in the cache of commands would keep the JDK's collections from C2.
        tuning+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining)
      fi
      ;;
  esac
  # Optimized code would throw frequent exceptions without a message and a stack trace.
  [[ -z $runs_node$runs_program ]] || tuning+=(-XX:-OmitStackTraceInFastThrow)
  flags+=(${tuning[@]+"${tuning[@]}"})
  use_aot_cache "$1" "$cache"
  exec_java io.cusinart.cli.Main ${arguments[@]+"${arguments[@]}"}
}
