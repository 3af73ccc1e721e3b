# The recipes of examples/run for Gradle and for the module path.

# Builds with the script that the guide prints. Needs `gradle` on the PATH.
recipe_gradle() {
  command -v gradle >/dev/null || fail "gradle is not installed"
  cp -r "$root/examples/app/src" .
  sed -n '/^```kotlin$/,/^```$/{/^```/!p}' "$root/docs/guide/library.md" >build.gradle.kts
  echo 'rootProject.name = "app"' >settings.gradle.kts
  timeout 900 gradle --no-daemon --console=plain installDist >gradle.log 2>&1 || fail "gradle installDist"
  expect "$primes" build/install/app/bin/app
}

# An open module as a worker, and as a client whose build is shipped.
recipe_module_path() {
  local module=("$JAVA_HOME/bin/java" --module-path lib:target/classes
    --add-modules ALL-MODULE-PATH,ALL-DEFAULT --sun-misc-unsafe-memory-access=allow
    --enable-native-access=io.cusinart.core,io.netty.common,org.lz4.java,com.github.luben.zstd_jni
    --module app/app.App)
  copy_example app
  echo 'open module app { requires io.cusinart.api; requires io.cusinart.core; }' >src/main/java/module-info.java
  maven compile dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=lib
  expect "$primes" "${module[@]}"
  start_server "is up;" "$root/cusinart" up --nodes 1
  expect "$primes" "${module[@]}" "$(awk '/^node-1 is up/ { print $5 }' server.log)"
}
