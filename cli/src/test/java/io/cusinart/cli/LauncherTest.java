package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.childjvms.JvmTuning;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The launcher script {@code cusinart}, in a temporary checkout whose path contains spaces, with a
 * fake JDK and a fake Maven that only record their arguments.
 */
@Tag("cluster")
final class LauncherTest {

  private static final int JAVA_VERSION = Runtime.version().feature();

  private static final String JAVA =
      """
      #!/usr/bin/env bash
      case " $* " in
        *SubmitArguments*)
          while [[ $1 != *SubmitArguments ]]; do shift; done
          CLASSPATH=$REAL_CLASS_PATH exec "$REAL_JAVA" "$@"
          ;;
        *" @/dev/fd/"*)
          printf '%s\\n' "$@" "GREETING=${GREETING:-}"
          for word; do [[ $word != @* ]] || "$REAL_JAVA" "$word" -XshowSettings:properties -version 2>&1; done
          ;;
        *) printf '%s\\n' "$@" "GREETING=${GREETING:-}" "LC_ALL=${LC_ALL:-}" "$(cat "${CHECKOUT:-.}/cli/target/cusinart-cli.jar")" ;;
      esac
      """;

  private static final String MAVEN =
      """
      #!/usr/bin/env bash
      [[ $* != *--version ]] || { echo "Apache Maven 3.10.3"; exit 0; }
      [[ -z ${FAILS:-} ]] || { echo "[ERROR] it does not compile"; exit 1; }
      echo "[INFO] Building Cusinart Process Tools 1.0-SNAPSHOT          [4/18]"
      echo "[INFO] Downloading from central: a.pom"
      echo "[INFO] Downloading from central: a.jar"
      echo "[INFO] Building jar: runtime-core.jar"
      mkdir -p cli/target/lib
      echo new >cli/target/cusinart-cli.jar
      touch cli/target/lib/a.jar
      """;

  private static final List<String> PROGRAMS_OF_THE_LAUNCHER =
      List.of(
          "bash cat cksum cut dirname env find mkdir mv readlink rm sed sort stat tee touch"
              .split(" ", -1));

  @TempDir private Path directory;
  private Path checkout;
  private Path jdk;
  private Path tools;

  private record Result(int status, List<String> lines) {}

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = Files.createDirectories(directory.resolve("a check out"));
    jdk = Files.createDirectories(directory.resolve("a jdk"));
    tools = Files.createDirectories(directory.resolve("tools"));
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    writeProgram(jdk.resolve("bin/java"), JAVA);
    writeProgram(jdk.resolve("bin/javac"), "");
    writeProgram(tools.resolve("mvn"), MAVEN);
    for (String script :
        List.of("cusinart", "dist/files/libexec/launcher.sh", "dist/files/bin/cusinart")) {
      writeProgram(checkout.resolve(script), Files.readString(Path.of("..", script)));
    }
    writeProgram(checkout.resolve("dist/files/lib/a.jar"), "");
    Files.writeString(checkout.resolve("pom.xml"), "");
    for (String module :
        List.of(
            "bom",
            "runtime-api",
            "process-tools",
            "runtime-testkit",
            "healing",
            "runtime-core",
            "ddata-state",
            "chat-server",
            "sharding",
            "dataflow",
            "kvs-sample",
            "http",
            "commit-log",
            "file-store",
            "dashboard",
            "samples",
            "child-jvms",
            "cli")) {
      Files.createDirectories(checkout.resolve(module).resolve("src/main"));
      Files.writeString(checkout.resolve(module).resolve("pom.xml"), "");
    }
    Files.createDirectories(checkout.resolve("cli/target/lib"));
    Files.writeString(checkout.resolve("cli/target/lib/a.jar"), "");
    Files.writeString(checkout.resolve("cli/target/cusinart-cli.jar"), "old\n");
    Files.writeString(checkout.resolve("cli/target/.built"), "");
  }

  private static void writeProgram(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Result run(Map<String, String> environment, String... words) {
    return run(checkout.resolve("cusinart"), environment, words);
  }

  private Result run(Path command, Map<String, String> environment, String... words) {
    var line = new ArrayList<>(List.of(command.toString()));
    line.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
    builder.redirectErrorStream(true);
    Map<String, String> all = builder.environment();
    Stream.of("LANG", "LC_ALL", "LC_CTYPE", "TZ", "CUSINART_OPTS").forEach(all::remove);
    all.put("JAVA_HOME", jdk.toString());
    all.put("CUSINART_TRAINING", "off");
    all.put("CHECKOUT", checkout.toString());
    all.put("PATH", tools + ":" + all.get("PATH"));
    all.putAll(environment);
    try {
      Process process = builder.start();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), text.lines().toList());
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  private void changeSources() throws IOException {
    Path source = Files.writeString(checkout.resolve("cli/src/main/A.java"), "");
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
  }

  @Test
  void failedBuildLeavesThePreviousCommandUsable() throws IOException {
    changeSources();

    Result result = run(Map.of("FAILS", "yes"), "status");

    assertThat(result.lines())
        .contains("[ERROR] it does not compile", "old", "status")
        .anyMatch(line -> line.endsWith("; running the previous build"));
    assertThat(result.status()).isZero();
  }

  @Test
  void nodesAndProgramsGetTheSameTuningAsThoseThatCommandsStart() throws IOException {
    assertThat(optionsOf("node", JAVA_VERSION))
        .containsExactlyInAnyOrderElementsOf(JvmTuning.forNode(List.of(), List.of()));
    assertThat(optionsOf("replay", JAVA_VERSION))
        .containsExactlyInAnyOrderElementsOf(JvmTuning.forDriver());
  }

  private List<String> optionsOf(String command, int java) throws IOException {
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + java + "\"\n");
    return run(Map.of(), command).lines().stream()
        .takeWhile(word -> !word.equals("-cp"))
        .filter(word -> !word.matches("-XX:(Error|ReplayData)File=.*"))
        .toList();
  }

  @Test
  void crashReportsGoToTheFirstDirectoryThatIsTheUsersOwn() throws IOException {
    Path state = directory.resolve("100% state");
    var environment = Map.of("XDG_STATE_HOME", "" + state, "TMPDIR", "" + directory);
    assertThat(run(environment, "status").lines())
        .contains(
            "-XX:ErrorFile=" + directory + "/100%% state/cusinart/crash-reports/hs_err_pid%p.log");
    Path reports = state.resolve("cusinart/crash-reports");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(reports)))
        .isEqualTo("rwx------");

    Files.delete(reports);
    Files.createSymbolicLink(reports, directory);
    Path fallback =
        directory.resolve("cusinart-crash-reports-" + Files.getAttribute(state, "unix:uid"));
    assertThat(run(environment, "status").lines())
        .contains("-XX:ErrorFile=" + fallback + "/hs_err_pid%p.log");

    Files.delete(fallback);
    Files.createSymbolicLink(fallback, directory);
    assertThat(run(environment, "status").lines()).contains("-XX:ErrorFile=/dev/null");
    assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-XX:ErrorFile=mine.log"), "status").lines())
        .contains("status")
        .noneMatch(word -> word.startsWith("-XX:ErrorFile"));
  }

  @ParameterizedTest
  @CsvSource({"25, false", "26, true"})
  void finalFieldMutationIsEnabledWhereTheOptionExists(int java, boolean exists)
      throws IOException {
    List<String> options = optionsOf("status", java);

    assertThat(options.contains("--illegal-final-field-mutation=allow")).isEqualTo(exists);
    assertThat(options)
        .filteredOn(option -> option.startsWith("--"))
        .isEqualTo(JvmTuning.permissionsOn(java));
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx512m, true",
    "-Duser=a@b, true",
    "-Xms1g, false",
    "-Xmn200m, false",
    "-XX:InitialRAMPercentage=50, false",
    "-XX:MinHeapSize=100m, false",
    "@options.txt, false"
  })
  void nodeStartsWithASmallHeapUnlessTheUserHasChosenOne(String option, boolean small) {
    assertThat(run(Map.of("JDK_JAVA_OPTIONS", option), "node").lines().contains("-Xms48m"))
        .isEqualTo(JvmTuning.forNode(List.of(option), List.of()).contains("-Xms48m"))
        .isEqualTo(small);
  }

  @Test
  void nodeWithServicesKeepsTheInitialHeapOfTheJvm() {
    assertThat(run(Map.of(), "node", "--service", "kvs").lines()).doesNotContain("-Xms48m");
    assertThat(run(Map.of(), "kvs-server").lines()).doesNotContain("-Xms48m");
    assertThat(JvmTuning.forNode(List.of(), List.of("--service=kvs"))).doesNotContain("-Xms48m");
  }

  @Test
  void failedFirstBuildEndsTheCommand() throws IOException {
    Files.delete(checkout.resolve("cli/target/cusinart-cli.jar"));

    Result result = run(Map.of("FAILS", "yes"), "status");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.lines()).last().asString().contains("the build failed; the whole log is");
  }

  @Test
  void interruptedBuildLeavesThePreviousCommandUsable() throws IOException {
    Path target = checkout.resolve("cli/target");
    Path previous = Files.createDirectory(target.resolve(".previous"));
    Files.move(target.resolve("cusinart-cli.jar"), previous.resolve("cusinart-cli.jar"));
    Files.move(target.resolve("lib"), previous.resolve("lib"));

    Result result = run(Map.of("FAILS", "yes"), "status");

    assertThat(result.lines()).contains("old");
    assertThat(previous).doesNotExist();
  }

  @Test
  void changedSourcesAreBuiltOnce() throws IOException {
    Files.setLastModifiedTime(checkout.resolve("cli/target/.built"), FileTime.fromMillis(0));

    assertThat(run(Map.of(), "status").lines())
        .contains("new")
        .anyMatch(line -> line.startsWith("cusinart: compiling cli"));
    assertThat(run(Map.of(), "status").lines())
        .noneMatch(line -> line.startsWith("cusinart: compiling"));
  }

  @Test
  void buildNamesEachModuleAndItsFirstDownload() throws IOException {
    changeSources();

    assertThat(run(Map.of(), "status").lines())
        .filteredOn(line -> line.startsWith("cusinart: ") || line.startsWith("[INFO]"))
        .containsExactly(
            "cusinart: compiling cli and what it needs",
            "cusinart: module 4 of 18: Cusinart Process Tools",
            "cusinart: downloading libraries and Maven plugins");
  }

  @Test
  void launcherBuildsWithTheWrapperIfMavenIsMissing() throws IOException {
    Files.move(tools.resolve("mvn"), checkout.resolve("mvnw"));
    for (String folder : System.getenv("PATH").split(":", -1)) {
      for (String program : PROGRAMS_OF_THE_LAUNCHER) {
        Path file = Path.of(folder, program);
        if (Files.isExecutable(file) && Files.notExists(tools.resolve(program))) {
          writeProgram(tools.resolve(program), "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(file));
        }
      }
    }
    changeSources();

    assertThat(run(Map.of("PATH", tools.toString()), "status").lines()).contains("new", "status");
  }

  @Test
  void launcherBuildsWithTheWrapperIfMavenIsAShimWithoutAVersion() throws IOException {
    Files.move(tools.resolve("mvn"), checkout.resolve("mvnw"));
    writeProgram(tools.resolve("mvn"), "#!/bin/sh\nexit 126\n");
    changeSources();

    assertThat(run(Map.of(), "status").lines()).contains("new", "status");
  }

  @Test
  void launcherBuildsWithTheWrapperIfMavenIsTooOld() throws IOException {
    Files.move(tools.resolve("mvn"), checkout.resolve("mvnw"));
    writeProgram(tools.resolve("mvn"), "#!/bin/sh\necho 'Apache Maven 3.9.11'\n");
    changeSources();

    assertThat(run(Map.of(), "status").lines()).contains("new", "status");
  }

  @Test
  void launcherWorksThroughALinkAndWithoutFlock() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), checkout.resolve("cusinart"));
    writeProgram(tools.resolve("flock"), "#!/bin/sh\nexit 127\n");
    changeSources();

    assertThat(run(link, Map.of(), "status").lines()).contains("new", "status");
  }

  @Test
  void optionsOfTheUserTakePrecedenceAndAreNotExpanded() {
    assertThat(run(Map.of(), "status").lines()).contains("-XX:+UseSerialGC");

    List<String> lines =
        run(Map.of("CUSINART_OPTS", "-XX:+UseZGC  -Da=* -XX:TieredStopAtLevel=4"), "status")
            .lines();

    assertThat(lines)
        .contains("-XX:+UseZGC", "-Da=*")
        .doesNotContain("-XX:+UseSerialGC")
        .containsSubsequence("-XX:TieredStopAtLevel=1", "-XX:TieredStopAtLevel=4");
  }

  @Test
  void onlyNodesWithASmallHeapGetTheSerialCollector() {
    String serial = "-XX:+UseSerialGC";
    var larger = Map.of("JAVA_TOOL_OPTIONS", "-Xmx128m", "CUSINART_OPTS", "-Xmx1G");
    var chosen = Map.of("JAVA_TOOL_OPTIONS", "-Xmx128m -XX:+UseZGC");

    assertThat(run(Map.of("CUSINART_OPTS", "-Xmx1023m"), "node").lines()).contains(serial);
    assertThat(run(larger, "node").lines()).doesNotContain(serial);
    assertThat(run(larger, "status").lines()).contains(serial);
    assertThat(run(chosen, "node").lines()).doesNotContain(serial);
    assertThat(run(Map.of(), "node").lines()).doesNotContain(serial);
  }

  @ParameterizedTest
  @CsvSource({
    "@, -XX:+UseG1GC, false",
    "@, -Dshop=a, true",
    "@, -XX:VMOptionsFile=more, false",
    "-XX:VMOptionsFile=, -XX:+UseZGC, false",
    "-XX:Flags=, +UseG1GC, false"
  })
  void fileOfOptionsMayChooseTheCollector(String prefix, String text, boolean serial)
      throws IOException {
    Files.writeString(directory.resolve("jvm.options"), text + "\r\n");

    assertThat(
            run(Map.of("CUSINART_OPTS", prefix + "jvm.options"), "status")
                .lines()
                .contains("-XX:+UseSerialGC"))
        .isEqualTo(serial);
  }

  @Test
  void programsGetTheCompilersAndTheCollectorOfPlainJava() {
    for (String command : List.of("submit", "replay")) {
      assertThat(run(Map.of(), command, "file").lines())
          .contains(command)
          .noneMatch(line -> line.contains("TieredStop") || line.endsWith("GC"));
    }
  }

  @Test
  void propertiesAndVariablesBeforeTheFileAreSetAtTheStartOfTheJvmAndLeaveItsCommandLine() {
    JavaCommand real = JavaCommand.of(Main.class);
    var environment = Map.of("REAL_JAVA", "" + real.java(), "REAL_CLASS_PATH", real.classPath());

    List<String> lines =
        run(
                environment,
                "submit",
                "-Da=b = \"c\" * \\n & #\nend\\",
                "--env=OTHER=x",
                "--env",
                "GREETING=it's $x = *",
                "-D",
                "d=e",
                "App.java",
                "-Dlate=1",
                "--env",
                "GREETING=late")
            .lines();

    assertThat(lines)
        .containsSequence(
            "submit", "-Da", "--env=OTHER", "--env", "GREETING", "-D", "d", "App.java", "-Dlate=1")
        .containsSequence("    a = b = \"c\" * \\n & #", "end\\")
        .contains("    d = e")
        .doesNotContain("    late = 1")
        .noneMatch(line -> line.startsWith("-Da="));
    assertThat(lines).containsSubsequence("GREETING=late", "GREETING=it's $x = *");
  }

  private List<String> runInstalled(Map<String, String> environment, String command) {
    return run(checkout.resolve("dist/files/bin/cusinart"), environment, command).lines();
  }

  @Test
  void installedLauncherSizesTheHeapOfNodesUnlessTheUserDoes() {
    String heap = "-XX:MaxRAMPercentage=60";

    assertThat(runInstalled(Map.of(), "node")).contains(heap);
    assertThat(runInstalled(Map.of(), "status")).doesNotContain(heap);
    assertThat(runInstalled(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=30"), "node"))
        .doesNotContain(heap);
  }

  @Test
  void launcherUsesUtf8IfNoLocaleIsSet() {
    assertThat(run(Map.of(), "status").lines()).contains("LC_ALL=C.UTF-8");
    assertThat(run(Map.of("LANG", "xx_YY.UTF-8"), "status").lines()).contains("LC_ALL=C.UTF-8");
    assertThat(run(Map.of("LANG", "C.UTF-8"), "status").lines()).contains("LC_ALL=");
  }
}
