# shellcheck shell=bash
# Functions of the scripts in .ci, which call them in the project's directory.

# The options of Maven that skip the tests of some modules. Set by .ci/run.
skipped_parts=()

feature_version() {
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null
}

find_jdk_25() {
  local candidate
  for candidate in "${JAVA_HOME:-}" /usr/lib/jvm/*; do
    if [[ -n $candidate && -x $candidate/bin/javac && $(feature_version "$candidate") -ge 25 ]]; then
      echo "$candidate"
      return
    fi
  done
  return 1
}

require_jdk_25() {
  find_jdk_25 || {
    echo "needs a JDK 25: install one under /usr/lib/jvm or set JAVA_HOME" >&2
    return 1
  }
}

install() {
  local sudo=()
  [[ $(id -u) -eq 0 ]] || sudo=(sudo)
  "${sudo[@]}" apt-get update -qq
  DEBIAN_FRONTEND=noninteractive "${sudo[@]}" apt-get install -y -qq --no-install-recommends "$@"
}

# Installs the build tools and the programs that tests use, and sets $jdk. A test is skipped if a
# program that it needs is missing, which check_skipped_tests reports.
install_tools() {
  [[ $(id -u) -eq 0 || -n ${ALLOW_SKIPPED_TESTS:-} ]] || {
    echo "some tests need root: run this script with sudo, or set ALLOW_SKIPPED_TESTS=1" >&2
    exit 1
  }
  # Tests look for mkfs.ext4 and nft on the PATH.
  PATH=$PATH:/usr/sbin:/sbin
  find_jdk_25 >/dev/null || install openjdk-25-jdk-headless || true
  jdk=$(require_jdk_25) || exit 1
  require_maven
  local package
  for package in redis-server redis-tools python3-redis prometheus \
    rclone awscli s3cmd python3-boto3 curl protobuf-compiler python3-grpcio python3-protobuf \
    iproute2 nftables strace e2fsprogs openssl libnss3-tools openssh-server fonts-dejavu-core; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] ||
      install "$package" || echo "$package is not installed: its tests are skipped"
  done
  install_node_redis || echo "node-redis is not installed (needs Node.js 26): its tests are skipped"
  # On Ubuntu, these packages would replace a working browser with a snap.
  hash chromium chromedriver 2>/dev/null || install chromium chromium-driver ||
    echo "chromium is not installed: its tests are skipped"
  install_from_conda_forge kubectl kubernetes-client=1.34
}

# Puts the project's wrapper on the PATH as mvn, unless Maven 3.10 or newer is there.
require_maven() {
  local folder=${XDG_CACHE_HOME:-$HOME/.cache}/cusinart-ci/maven
  [[ ! $(JAVA_HOME=$jdk mvn -B --version 2>/dev/null) =~ Maven\ (3\.[1-9][0-9]|[4-9]) ]] || return 0
  mkdir -p "$folder"
  printf '#!/usr/bin/env bash\nexec %q "$@"\n' "$PWD/mvnw" >"$folder/mvn"
  chmod +x "$folder/mvn"
  PATH=$folder:$PATH
}

install_node_redis() {
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/cusinart-ci/node-redis
  mkdir -p "$prefix" && cp kvs-sample/src/test/node/package*.json "$prefix" &&
    npm ci --prefix "$prefix" --engine-strict --ignore-scripts --prefer-offline --silent &&
    export NODE_PATH=$prefix/node_modules
}

install_from_conda_forge() { # PROGRAM PACKAGE
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/cusinart-ci/$1 client=micromamba
  command -v micromamba >/dev/null || client=${CONDA:+$CONDA/bin/}conda
  [[ -x $prefix/bin/$1 ]] ||
    "$client" create -y -q -p "$prefix" --override-channels -c conda-forge "$2" ||
    command -v "$1" >/dev/null ||
    echo "$1 is not installed (needs micromamba or conda): its tests are skipped"
  [[ -x $prefix/bin/$1 ]] || return 0
  # Only the program itself goes on the PATH. Gradle's package has a JDK, which Maven would use.
  mkdir -p "$prefix/link"
  ln -sf "$prefix/bin/$1" "$prefix/link/$1"
  PATH=$prefix/link:$PATH
}

step() {
  printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# Runs a command. If it fails, records it in the file $failures and continues.
check() { # COMMAND...
  "$@" || echo "$*" >>"${failures:?}"
}

# Prints the result of all checks, and fails if one has failed. Repeats the failed and skipped tests
# of these copies of the project, so that the end of a log explains it.
conclude() { # PROJECT...
  [[ -s ${failures:?} ]] || {
    step "passed"
    return
  }
  step "failed"
  local project
  for project in "$@"; do
    (
      cd "$project"
      list_skipped_tests '*'
      find . \( -path '*/target/*-reports/*.txt' -o -path '*/target/long-tests/*.txt' \) \
        -not -name '*-output.txt' -exec grep -hvE '^\s+at (java|jdk|org|scala)\.' {} + |
        grep -E -A12 '<<< (FAILURE|ERROR)!$' | cut -c1-300
    ) || true
  done
  sed 's/^/failed: /' "$failures"
  return 1
}

# Runs Maven without the optimizing JIT compiler, whose work would compete with the tests.
# The long tests use the fixed seed too, unless TEST_SEED is set.
maven() { # ARGUMENT...
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" mvn -B -ntp \
    "-Dcusinart.test.seed=${TEST_SEED:-1}" "${skipped_parts[@]}" "$@"
}

# Creates a Maven repository that links to the libraries that Maven has already downloaded, but
# not to an installed Cusinart.
create_repository() { # FOLDER
  local cache=$HOME/.m2/repository group
  mkdir -p "$1/io"
  for group in "$cache"/* "$cache"/io/*; do
    [[ ! -e $group || $group == "$cache/io" || $group == "$cache/io/cusinart" ]] ||
      ln -s "$group" "$1/${group#"$cache"/}"
  done
}

# Compiles in Maven's own JVM, so that the compiler warms up once and not twice per module.
# Needs -Pquick, because that JVM lacks the exports for Error Prone.
build() { # ARGUMENT...
  local options=(-Xms512m -XX:ReservedCodeCacheSize=240m)
  JAVA_HOME=$jdk MAVEN_OPTS="${options[*]} ${MAVEN_OPTS:-}" maven -T2 -DskipTests \
    -Dmaven.compiler.fork=false package "$@"
}

# The formatter needs Maven itself on the JDK 25.
check_format() {
  JAVA_HOME=$jdk maven -q -Ppeers spotless:check
}

# Runs the compilations of `mvn -Plong,peers test-compile` in a project that has not been built.
# Maven would load Error Prone again for each of them, so that the JIT compiler would never catch
# up. It therefore only records their arguments, and one JVM runs them with one copy of Error Prone.
analyze() {
  local folder=$PWD/target/compilations exports
  mkdir -p "$folder"
  COMPILATIONS=$folder JAVA_HOME=$jdk maven -q -Plong,peers \
    "-Dmaven.compiler.executable=$PWD/.ci/record-javac" test-compile || return
  mapfile -t exports < <(sed -n 's|.*<arg>-J\(--add-.*\)</arg>|\1|p' pom.xml)
  "$jdk/bin/java" "${exports[@]}" -XX:+UseSerialGC -Xms2g -XX:MetaspaceSize=256m \
    -XX:+UseTransparentHugePages -cp "$(sed -n '/^"-processorpath"$/{n;s/"//gp}' "$folder/000")" \
    .ci/Compile.java "$folder"/*
}

# Runs `cusinart bench counts` on the jars that are already built; the launcher would build again.
count_costs() {
  "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Dbench.home=$PWD" \
    -cp "$PWD/benchmarks/target/cusinart-benchmarks.jar:$PWD/benchmarks/target/lib/*" \
    io.cusinart.benchmarks.Main counts
}

# Prints the value of -Dit.test that selects the given tests.
test_patterns() { # CLASS[#METHOD]...
  local selected patterns=()
  # The name of a class alone would not select the tests of its nested classes.
  for selected in "$@"; do
    patterns+=("$selected")
    [[ $selected == *#* ]] || patterns+=("$selected\$*")
  done
  (IFS=, && echo "${patterns[*]}")
}

# Runs Maven with the slow tests, on classes that are already compiled. A failed test does not stop
# later modules.
run_short_tests() { # ARGUMENT...
  local status=0
  delete_reports '*-reports'
  maven -Pslow,no-compile -Dmaven.test.failure.ignore "$@" || status=1
  check_failed_tests || status=1
  check_skipped_tests '*-reports' || status=1
  return $status
}

# Prints the short tests that have failed, and fails if there is one. Failsafe records a crashed JVM
# only in its summary, while Surefire fails the build for it.
check_failed_tests() {
  local failed
  failed=$(
    find . -path '*/target/*-reports/*.txt' -not -name '*-output.txt' -exec grep -hE '<<< (FAILURE|ERROR)' {} +
    find . -path '*/target/*-reports/failsafe-summary.xml' -exec grep -l 'result="255"' {} +
  ) || true
  [[ -n $failed ]] || return 0
  printf '%s\n' "tests have failed:" "$failed" >&2
  return 1
}

# Runs the long tests that match a tag expression, or only the given ones of them, on classes that
# are already compiled. Failsafe only records failures and crashed JVMs until its verify goal runs,
# so a failure does not stop later modules.
run_long_tests() { # TAGS [CLASS[#METHOD]]...
  local options=(-Plong,long-only,no-compile "-Dlong.test.groups=(long | scaled) & $1") status=0 selected
  shift
  (($# == 0)) || options+=("-Dit.test=$(test_patterns "$@")")
  delete_reports long-tests
  maven "${options[@]}" integration-test || status=1

  step "results of the long tests"
  # A part of .ci/run may have no test with these tags.
  search_long_reports '*.txt' '^Tests run:|<<< (FAILURE|ERROR)' || ((${#skipped_parts[@]} > 0)) || status=1
  maven "${options[@]}" -q -pl '!bom' failsafe:verify || status=1
  check_skipped_tests long-tests || status=1
  for selected in "$@"; do
    long_test_exists "$selected" || {
      echo "no long test ran for $selected: check its name and its tag" >&2
      status=1
    }
  done
  return $status
}

delete_reports() { # FOLDER
  find . -type d -path "*/target/$1" -prune -exec rm -r {} +
}

# Prints CLASS#METHOD and the reason of each skipped test in these folders of the modules.
list_skipped_tests() { # FOLDER
  # shellcheck disable=SC2016 # The program is awk's.
  find . -path "*/target/$1/TEST-*.xml" -exec awk '
    function attribute(name) {
      if (!match($0, " " name "=\"[^\"]*")) return ""
      return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    /^    <skipped[ \/>]/ && opened {
      reason = attribute("message")
      if (reason == "" && match($0, /CDATA\[.*/)) reason = substr($0, RSTART + 6)
      sub(/.*(Assumption failed|TestAbortedException): /, "", reason)
      print test ": " reason
    }
    # The output of a test, which may look like a report, never follows its opening tag directly.
    { opened = /^  <testcase / }
    opened {
      test = attribute("classname")
      sub(/.*\./, "", test)
      test = test "#" attribute("name")
    }' {} + | sort
}

# Fails if a required test was skipped, unless ALLOW_SKIPPED_TESTS is set.
check_skipped_tests() { # FOLDER
  # The only test that is not required. It needs a disk with less than 512 GiB free.
  local optional='^CodeStoreTest#aFileThatDoesNotFitOnTheDiskIsNotFetched' skipped
  skipped=$(list_skipped_tests "$1") || return
  skipped=$(grep -v "$optional" <<<"$skipped") || true
  [[ -n $skipped ]] || return 0
  printf '%s\n' "required tests were skipped:" "$skipped" >&2
  [[ -n ${ALLOW_SKIPPED_TESTS:-} ]] || {
    echo "provide what they need, or set ALLOW_SKIPPED_TESTS=1" >&2
    return 1
  }
}

search_long_reports() { # FILES REGEX
  find . -path "*/target/long-tests/$1" -not -name '*-output.txt' -exec cat {} + | grep -E "$2"
}

long_test_exists() { # CLASS[#METHOD]
  local class method
  IFS='#' read -r class method <<<"$1"
  search_long_reports "TEST-*.${class}[.\$]*xml" "<testcase name=\"$method" >/dev/null
}
