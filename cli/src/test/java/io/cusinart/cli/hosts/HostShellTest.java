package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.cli.terminal.NodeUpLine;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the script of a step in a local {@code bash}, as {@code sshd} would. */
@Tag("cluster")
final class HostShellTest {

  private static final SshHost ADA = SshHost.parse("ada");
  private static final SshHost BO = SshHost.parse("bo");
  private static final Path JAVA = Path.of(System.getProperty("java.home", ""));
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory;

  private Process start(SshHost host, Step step, String dataHome) throws IOException {
    var builder = new ProcessBuilder("bash", "-s").redirectErrorStream(true);
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("XDG_CONFIG_HOME", directory.toString());
    builder.environment().put("XDG_DATA_HOME", directory.resolve(dataHome).toString());
    Process bash = builder.start();
    String script = new HostShell("default", new ProgressReporter(_ -> {})).scriptOf(host, step);
    bash.getOutputStream().write(script.getBytes(StandardCharsets.UTF_8));
    bash.getOutputStream().flush();
    return bash;
  }

  private static String finish(Process bash, byte[] input)
      throws IOException, InterruptedException {
    try (OutputStream in = bash.getOutputStream()) {
      in.write(input);
    } catch (IOException _) {
      // The step has ended without reading its input.
    }
    return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        + bash.waitFor();
  }

  private String run(Step step, byte[] input) throws IOException, InterruptedException {
    return finish(start(ADA, step, "a home"), input);
  }

  private String run(SshHost host, Step step) throws IOException, InterruptedException {
    return finish(start(host, step, "a home"), new byte[0]);
  }

  /** Returns a step that starts a supervisor which only reports that its node is up. */
  private static Step startOf(SshHost host, String release, String java) {
    String supervisor =
        "echo '%s' >>node.log".formatted(new NodeUpLine(host.name(), "there:7000", 1).text());
    return Step.of("start", release, "1", supervisor, "", "", java, "required");
  }

  private Path installed() {
    return directory.resolve("a home/cusinart/default/_shared/installed");
  }

  private Path node() {
    return directory.resolve("a home/cusinart/default/ada");
  }

  @Test
  void argumentsArriveUnchanged() throws Exception {
    String text = "it's \"$HOME\" `date` $(date) \\ * ; %s \u00e4\n'\n";
    assertThat(run(Step.of("configure", text), new byte[0])).isEqualTo("0");
    assertThat(node().resolve("cluster.toml")).content(StandardCharsets.UTF_8).isEqualTo(text);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void noticeOfTheTrainingIsNotTakenForTheReasonOfAFailedStart() throws Exception {
    String supervisor =
        """
        printf '%s\\n' 'cusinart: creating AOT caches in the background' 'Too small maximum heap' \\
          'supervisor: the node has exited with status 1' >>node.log
        """;

    assertThat(
            JvmFailure.reportedIn(
                factsOf(Step.of("start", "release", "1", supervisor, "", "", "", "required"))))
        .hasValue("Too small maximum heap");
  }

  private HostFacts factsOf(Step step) throws IOException, InterruptedException {
    String output = run(ADA, step);
    assertThat(output.lines()).endsWith("0");
    return HostFacts.parse(output.lines().toList(), Instant.EPOCH, Instant.EPOCH);
  }

  private HostFacts tryJava(Path home, String option) throws IOException, InterruptedException {
    String name = RuntimeTrial.class.getName();
    String entry = name.replace('.', '/') + ".class";
    Path file = Files.createDirectories(installed().resolve("r/lib")).resolve("cli.jar");
    try (var jar = new JarOutputStream(Files.newOutputStream(file))) {
      jar.putNextEntry(new ZipEntry(entry));
      Files.copy(Path.of("target/classes", entry), jar);
    }
    return factsOf(Step.of("try_java", "r", home.toString(), name, option));
  }

  @ParameterizedTest
  @CsvSource({
    "include /missing/java.config, /missing/java.config",
    "jdk.tls.disabledAlgorithms=TLSv1.3, protocol"
  })
  void trialFailsIfTlsCannotStart(String property, String reason) throws Exception {
    Path file = Files.writeString(directory.resolve("java.security"), property);

    assertThat(JvmFailure.reportedIn(tryJava(JAVA, "-Djava.security.properties=" + file)))
        .get()
        .asString()
        .contains(reason);
  }

  @Test
  void trialNamesAMissingModuleButNeedsNoTrustStore() throws Exception {
    assertThat(JvmFailure.reportedIn(tryJava(JAVA, "--limit-modules=java.logging,jdk.management")))
        .hasValue("missing modules: java.naming, java.sql, jdk.net, jdk.unsupported");
    assertThat(JvmFailure.reportedIn(tryJava(JAVA, "-Djavax.net.ssl.trustStoreType=none")))
        .isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void missingLibraryOfACopiedRuntimeIsOnlyAWarning() throws Exception {
    Path home = installed().resolve("java-1");
    Path libraries = Files.createDirectories(home.resolve("lib"));
    Files.createSymbolicLink(home.resolve("bin"), JAVA.resolve("bin"));
    // This library needs libnet.so, which is not copied.
    Path copy = Files.copy(JAVA.resolve("lib/libnio.so"), libraries.resolve("libnio.so"));

    HostFacts trial = tryJava(home, "-Xmx64m");
    assertThat(JvmFailure.reportedIn(trial)).isEmpty();
    assertThat(JavaPolicy.warningOf(trial)).get().asString().contains("libnet.so");

    Files.move(copy, libraries.resolve("libjsound.so"));
    assertThat(JavaPolicy.warningOf(tryJava(home, "-Xmx64m"))).isEmpty();
  }

  @Test
  void endOfTheLogMayBeginInTheRotatedFile() throws Exception {
    Step log = Step.of("log", "2", "100");
    assertThat(run(ADA, log)).contains("node.log is missing");
    Files.createDirectories(node());
    Files.writeString(node().resolve("node.log.1"), "a\nb\n");
    Files.writeString(node().resolve("node.log"), "c\n");

    // The lines b and c in Base64.
    assertThat(run(ADA, log)).contains("fact log YgpjCg==\n");
  }

  private Release release() throws IOException {
    for (String name :
        List.of("bin/cusinart", "libexec/launcher.sh", "libexec/training.sh", "lib/a.jar")) {
      Path file = directory.resolve("archive").resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, "# " + name);
    }
    return Release.of(List.of(directory.resolve("archive/lib/a.jar")), List.of());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void releaseIsInstalledOnlyIfItArrivesWhole() throws Exception {
    Release release = release();
    byte[] archive = Files.readAllBytes(release.pack());
    Step install = Step.of("install", "release", release.id());

    assertThat(run(install, Arrays.copyOf(archive, 1024)))
        .contains("the installation in")
        .endsWith("1");
    assertThat(installed()).isEmptyDirectory();
    assertThat(run(install, archive)).isEqualTo("0");
    assertThat(installed().resolve(release.id() + "/lib/a.jar")).hasContent("# lib/a.jar");
    assertThat(installed().resolve(release.id() + "/libexec/training.sh")).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EnabledOnOs(OS.LINUX)
  void hostsOfOneHomeInstallOneCopyWithOrWithoutALock(boolean hasLock) throws Exception {
    Release release = release();
    byte[] archive = Files.readAllBytes(release.pack());
    Step install = Step.of("install", "release", release.id());
    if (!hasLock) {
      Files.createDirectories(installed().resolveSibling("install.lock"));
    }
    Path unpacking = installed().resolveSibling("new");

    Process ada = start(ADA, install, "a home");
    await().atMost(TIMEOUT).until(() -> Files.exists(unpacking.resolve("ada")));
    Process bo = start(BO, install, "a home");
    await().atMost(TIMEOUT).until(() -> hasLock || Files.exists(unpacking.resolve("bo")));

    assertThat(finish(ada, archive)).isEqualTo("0");
    assertThat(finish(bo, hasLock ? new byte[0] : archive)).isEqualTo("0");
    assertThat(namesIn(installed())).containsExactly(release.id());
    assertThat(unpacking).isEmptyDirectory();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void releaseAndRuntimeStayUntilTheLastNodeOfTheHomeHasLeftThem() throws Exception {
    for (String id : List.of("old", "new", "java-1")) {
      Files.createDirectories(installed().resolve(id));
    }
    assertThat(run(BO, startOf(BO, "old", installed() + "/java-1"))).isEqualTo("0");
    assertThat(run(ADA, startOf(ADA, "new", "/jdk"))).isEqualTo("0");
    assertThat(run(ADA, Step.of("prune"))).isEqualTo("0");
    assertThat(namesIn(installed())).containsExactly("java-1", "new", "old");

    assertThat(run(BO, startOf(BO, "new", "/jdk"))).isEqualTo("0");
    assertThat(run(ADA, Step.of("prune"))).isEqualTo("0");
    assertThat(namesIn(installed())).containsExactly("new");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nodeIsFoundAfterTheDataHomeHasChanged() throws Exception {
    Step stop = Step.of("stop", "1", "");
    assertThat(run(ADA, Step.of("configure", ""))).isEqualTo("0");
    assertThat(finish(start(ADA, stop, "other"), new byte[0])).doesNotContain("fact found");
    assertThat(finish(start(ADA.withDirectory(node().toString()), stop, "other"), new byte[0]))
        .contains("fact directory " + node(), "fact found");

    // The profiles of earlier releases record no directory.
    assertThat(finish(start(BO, Step.of("configure", ""), ".local/share"), new byte[0]))
        .isEqualTo("0");
    assertThat(run(BO, stop)).contains(".local/share/cusinart/default/bo", "fact found");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void directoryOfTheOptionIsFoundWithoutTheProfile() throws Exception {
    Path local = directory.resolve("scratch/default/ada");
    assertThat(run(ADA, Step.of("recall", "scratch"))).contains("fact directory " + local + "\n");
    assertThat(run(ADA.withDirectory(local.toString()), startOf(ADA, "r", ""))).isEqualTo("0");

    assertThat(run(ADA, Step.of("stop", "1", "")))
        .contains("fact directory " + local.toRealPath(), "fact found");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nodeRemembersEachReachedHostOnce() throws Exception {
    Path data = Files.createDirectories(node()).resolve("data");
    var id = new NodeId("ada");
    List<HostPort> members =
        Stream.of("bo:7000", "off:7000", "[fd00::3]:7000").map(HostPort::of).toList();
    try (var first = DataDirectory.open(data, "cluster", id)) {
      first.members().others(members.subList(0, 2));
      await().atMost(TIMEOUT).until(() -> Files.exists(data.resolve("members")));
    }

    assertThat(run(ADA, Step.of("remember", "bo:7000", "[fd00::3]:7000"))).isEqualTo("0");

    try (var second = DataDirectory.open(data, "cluster", id)) {
      assertThat(second.members().memory().others()).isEqualTo(members);
    }
  }

  private static List<String> namesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }
}
