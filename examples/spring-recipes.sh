# shellcheck shell=bash disable=SC2154
# The recipes of docs/guide/spring-boot.md. examples/run sources this file.

spring_recipes=(spring_4 spring_3 spring_4_minimal spring_3_without_bom spring_devtools spring_client spring_actors spring_replicas)
shop=
declare -A replicas=()

start_shop() { # JAVA-ARGUMENT...
  "${java[@]}" "$@" --server.address=127.0.0.1 --server.port=0 >shop.log 2>&1 &
  shop=$!
  await_shop 1
}

await_shop() { # STARTS
  local deadline=$((SECONDS + 300))
  until (($(grep -c 'Started Shop' shop.log) >= $1)); do
    { kill -0 "$shop" && ((SECONDS < deadline)); } || fail "the application did not start"
    sleep 0.2
  done
  shop_url=http://127.0.0.1:$(sed -n 's/.*Tomcat started on port \([0-9]*\).*/\1/p' shop.log | tail -n 1)
}

stop_shop() {
  [[ -z $shop ]] || { kill "$shop" && wait "$shop"; } || true
  shop=
  for name in "${!replicas[@]}"; do stop_replica "$name"; done
}

# Requests a page until it matches. Its status follows its body.
expect_page() { # PATH REGEX [SECONDS]
  local deadline=$((SECONDS + ${3:-0}))
  until curl -sS -m 120 -w ' %{http_code}\n' "$shop_url$1" >page.log && grep -qE "$2" page.log; do
    ((SECONDS < deadline)) || fail "$1 does not match [$2]"
    sleep 0.5
  done
}

expect_invoices() { # WORD
  expect_page '/invoices?ids=1,2' "^\[\"$1 1\",\"$1 2\"\] 200"
  expect_page '/invoices?ids=0' '^there is no invoice 0 404'
}

drop_dependencies() { # ARTIFACT-REGEX
  DROP=$1 perl -0pi -e 's|<dependency>\s*<groupId>[^<]*</groupId>\s*<artifactId>(?:$ENV{DROP})<.*?</dependency>||gs' pom.xml
}

drop_bom() {
  sed -i -E -e '/<dependencyManagement>/,/<\/dependencyManagement>/d' \
    -e "s#(cusinart-spring-boot-starter|sharding)</artifactId>#&<version>$version</version>#" pom.xml
}

copy_spring_3() {
  copy_example spring-boot
  sed -i '/<parent>/,/<\/parent>/s|<version>.*<|<version>3.5.16<|' pom.xml
  drop_dependencies spring-boot-micrometer-tracing-opentelemetry
}

run_spring() { # MAVEN-ARGUMENT...
  maven clean package "$@"
  start_shop -jar target/shop.jar --logging.level.shop=debug
  expect_invoices invoice
  expect_page /actuator/health '"cusinart":\{"status":"UP"' 60
  expect_page /actuator/prometheus '^cusinart_executor_tasks_total\{outcome="completed"\} [1-9]' 60
  grep -qE '\[[0-9a-f]{32}-[0-9a-f]{16}\].*Rendered invoice 1' shop.log || fail "the task has no trace"
  ! grep -E 'older than|ERROR' shop.log || fail "the versions do not fit"
}

recipe_spring_4() {
  copy_example spring-boot
  run_spring
  expect "cusinart.node.prot is not a setting; did you mean cusinart.node.port?" \
    "${java[@]}" -jar target/shop.jar --spring.main.web-application-type=none --cusinart.node.prot=7000
  ! grep -m 1 '^\sat ' command.log || fail "a wrong setting prints a stack trace"
}

recipe_spring_3() {
  copy_spring_3
  run_spring
}

# The starter as the only dependency beside the web server: no BOM, Actuator, Micrometer or tracing.
recipe_spring_4_minimal() {
  copy_example spring-boot
  drop_dependencies 'sharding|[\w-]*(actuator|micrometer|opentelemetry)[\w-]*'
  drop_bom
  rm src/main/java/shop/ReportSchedule.java
  # Only Spring can read these lines.
  # shellcheck disable=SC2016
  printf '%s\n' 'cusinart.node.labels[0]=${shop.label:gpu}' 'cusinart.node.port=${shop.port:0}' \
    >src/main/resources/application.properties
  maven package
  start_shop -jar target/shop.jar
  expect_invoices invoice
  ! "$JAVA_HOME/bin/jar" --list --file target/shop.jar | grep jackson-dataformat-cbor || fail "Spring would serve CBOR"
  ! grep -E 'WARN|ERROR' shop.log || fail "the application prints warnings"
}

recipe_spring_3_without_bom() {
  copy_spring_3
  drop_bom
  maven package
  expect "import io.cusinart:cusinart-bom" "${java[@]}" -jar target/shop.jar --spring.main.web-application-type=none
  # The Jackson of Boot 3.5.0, which is older than the relocated CBOR module.
  run_spring -Djackson-bom.version=2.19.0 "-Dnetty.version=$(sed -n 's/.*netty.version to \([0-9.]*Final\).*/\1/p' command.log | tail -n 1)"
}

# Devtools restarts the application in the same JVM when the trigger file changes.
recipe_spring_devtools() {
  copy_example spring-boot
  sed -i 's|spring-boot-starter-actuator|spring-boot-devtools|' pom.xml
  maven compile dependency:build-classpath -Dmdep.outputFile=class-path.txt
  start_shop -cp "target/classes:$(<class-path.txt)" shop.Shop \
    --spring.devtools.restart.trigger-file=trigger --spring.devtools.livereload.enabled=false
  expect_invoices invoice
  sed -i 's/return "invoice /return "bill /' src/main/java/shop/Invoices.java
  maven compile
  date >target/classes/trigger
  await_shop 2
  expect_invoices bill
}

# A client that starts before `up` and outlasts its restart. The workers of `up` have no beans.
recipe_spring_client() {
  local -x XDG_STATE_HOME=$PWD/state XDG_CONFIG_HOME=$PWD/config
  copy_example spring-boot
  sed -i 's/task.service(Invoices.class)/new Invoices()/' src/main/java/shop/*.java
  maven package
  # The first start chooses the ports, which later starts keep.
  start_server "nodes are up" "$root/cusinart" up --nodes 2 --no-dashboard
  stop_server
  start_shop -jar target/shop.jar --cusinart.node.worker=false \
    "--cusinart.node.seeds=$(awk '/^node-1 is up/ { print $5 }' server.log)"
  for _ in 1 2; do
    expect_page /actuator/health '"cusinart":\{"status":"DOWN".* 503' 120
    start_server "nodes are up" "$root/cusinart" up --nodes 2 --no-dashboard
    expect_page /actuator/health '"cusinart":\{"status":"UP".* 200' 120
    expect_invoices invoice
    stop_server
  done
}

start_replica() { # NAME
  : >"replica-$1.log"
  "${java[@]}" -jar target/shop.jar --server.address=127.0.0.1 --server.port=0 --cusinart.node.worker=false \
    "--cusinart.node.seeds=$(awk '/^node-. is up/ { print $5 }' server.log | sort -u | paste -sd,)" >"replica-$1.log" 2>&1 &
  replicas[$1]=$!
  await_visits "$1"
}

stop_replica() { # NAME
  { kill "${replicas[$1]}" && wait "${replicas[$1]}"; } || true
  unset "replicas[$1]"
}

await_visits() { # NAME
  local deadline=$((SECONDS + 300)) before
  before=$(grep -c '^visit ' "replica-$1.log" || true)
  until (($(grep -c '^visit ' "replica-$1.log") >= before + 30)); do
    { kill -0 "${replicas[$1]}" && ((SECONDS < deadline)); } || fail "replica $1 records no visits"
    sleep 0.2
  done
}

# Checks that the actors hold each acknowledged visit once, and prints the ids of their objects.
audit_visits() {
  grep -h '^visit ' replica-*.log | sort >acknowledged.txt
  timeout 120 "$root/cusinart" submit "$root/examples/spring-actors/Audit.java" >audit.log 2>&1 || fail "the audit"
  grep '^visit ' audit.log | sort >held.txt
  [[ -z $(comm -23 acknowledged.txt held.txt) ]] || fail "visits were lost"
  [[ -z $(uniq -d held.txt) ]] || fail "visits were repeated"
  grep '^object ' audit.log
}

# Two replicas share three named actors, while first the replicas and then the workers are replaced.
recipe_spring_actors() {
  local -x XDG_STATE_HOME=$PWD/state XDG_CONFIG_HOME=$PWD/config
  local before after
  copy_example spring-boot
  rm src/main/java/shop/ReportSchedule.java
  cp "$root/examples/spring-actors/Visits.java" src/main/java/shop
  maven package
  start_server "nodes are up" "$root/cusinart" up --nodes 3 --no-dashboard --service files
  start_replica a
  start_replica b
  before=$(audit_visits)

  stop_replica a
  start_replica c
  stop_replica b
  start_replica d
  after=$(audit_visits)
  [[ $after == "$before" ]] || fail "the actors have not outlived their spawner"
  echo "the replicas were replaced, and the same objects hold all $(wc -l <acknowledged.txt) visits"

  for worker in node-1 node-2 node-3; do
    timeout 300 "$root/cusinart" restart "$worker" >restart.log 2>&1 || fail "the restart of $worker"
    await_visits c
    await_visits d
  done
  after=$(audit_visits)
  ! grep -F "$before" <<<"$after" || fail "an object has outlived its worker"
  ! grep -m 1 'RuntimeFailure.Indeterminate' replica-[cd].log || fail "a replica was told of a loss"
  echo "the workers were restarted, and new objects hold all $(wc -l <acknowledged.txt) visits"
}

recipe_spring_replicas() {
  [[ $(id -u) -eq 0 ]] || {
    echo "spring_replicas: skipped, because network namespaces need root"
    return
  }
  copy_example spring-boot
  maven package
  expect authority "$root/cusinart" ca init --dir ca
  expect shop "$root/cusinart" ca issue shop --dir ca --replicas
  "$root/examples/spring-replicas.py" target/shop.jar ca/shop || fail "the rolling deployment"
}
