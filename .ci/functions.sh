# shellcheck shell=bash
# Functions of .ci/run and .ci/long, which call them in the project's directory.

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

install() {
  local sudo=()
  [[ $(id -u) -eq 0 ]] || sudo=(sudo)
  "${sudo[@]}" apt-get update -qq
  DEBIAN_FRONTEND=noninteractive "${sudo[@]}" apt-get install -y -qq --no-install-recommends "$@"
}

# Installs the build tools and the programs that tests use, and sets $jdk. A test is skipped if a
# program that it needs is missing.
install_tools() {
  command -v mvn >/dev/null || install maven
  jdk=$(find_jdk_25) || { install openjdk-25-jdk-headless && jdk=$(find_jdk_25); } || {
    echo "needs a JDK 25: install one under /usr/lib/jvm or set JAVA_HOME" >&2
    exit 1
  }
  local package
  for package in redis-server redis-tools python3-redis node-redis prometheus \
    rclone awscli s3cmd python3-boto3 curl protobuf-compiler python3-grpcio python3-protobuf \
    iproute2 nftables strace e2fsprogs openssl chromium chromium-driver fonts-dejavu-core; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] ||
      install "$package" || echo "$package is not installed: its tests are skipped"
  done
  command -v node >/dev/null || install nodejs || echo "nodejs is not installed: its tests are skipped"
  install_from_conda_forge kubectl kubernetes-client=1.34
}

install_from_conda_forge() { # PROGRAM PACKAGE
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/cusinart-ci/$1
  PATH=$prefix/bin:$PATH
  [[ -x $prefix/bin/$1 ]] ||
    micromamba create -y -q -p "$prefix" --override-channels -c conda-forge "$2" ||
    command -v "$1" >/dev/null ||
    echo "$1 is not installed (needs micromamba): its tests are skipped"
}

step() {
  printf '\n== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# Checks the format and runs the static analysis, at the lowest priority.
analyze() {
  # Only the formatter needs Maven itself on the JDK 25; otherwise the toolchain finds it.
  JAVA_HOME=$jdk nice -n 19 mvn -B -ntp -q -Ppeers spotless:check &&
    # The muted logger warns once per module that the toolchains plugin is not marked as thread-safe.
    nice -n 19 mvn -B -ntp -T2 -Plong,peers -DskipTests package \
      -Dorg.slf4j.simpleLogger.log.org.apache.maven.lifecycle.internal.builder.BuilderCommon=error
}

# Runs the given long tests, or all, on classes that are already compiled. Failsafe only records
# failures and crashed JVMs until its verify goal runs, so a failure does not stop later modules.
run_long_tests() { # [CLASS[#METHOD]]...
  local maven=(mvn -B -ntp -Plong,long-only,no-compile) status=0 selected patterns=()
  # The name of a class alone would not select the tests of its nested classes.
  for selected in "$@"; do
    patterns+=("$selected")
    [[ $selected == *#* ]] || patterns+=("$selected\$*")
  done
  (($# == 0)) || maven+=("-Dit.test=$(IFS=, && echo "${patterns[*]}")")
  find . -path '*/target/long-tests' -prune -exec rm -r {} +
  "${maven[@]}" integration-test || status=1

  step "results of the long tests"
  search_long_reports '*.txt' '^Tests run:|<<< (FAILURE|ERROR)' || true
  "${maven[@]}" -q -pl '!bom' failsafe:verify || status=1
  for selected in "$@"; do
    long_test_exists "$selected" || {
      echo "no long test ran for $selected: check its name and its tag" >&2
      status=1
    }
  done
  return $status
}

search_long_reports() { # FILES REGEX
  find . -path "*/target/long-tests/$1" -exec cat {} + | grep -E "$2"
}

long_test_exists() { # CLASS[#METHOD]
  local class method
  IFS='#' read -r class method <<<"$1"
  search_long_reports "TEST-*.${class}[.\$]*xml" "<testcase name=\"$method" >/dev/null
}
