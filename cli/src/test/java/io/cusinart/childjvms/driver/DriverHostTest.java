package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.childjvms.driver.DriverProtocol.Page;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.code.PackedBuild;
import io.cusinart.core.code.ServiceReserve;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.storage.datadir.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The life of programs in real child processes, on a worker without a cluster. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class DriverHostTest {

  private static final long SEED = 47;
  private static final Duration RETENTION = Duration.ofHours(1);
  private static final ProgramName NAME = ProgramName.parse("App-1@ada");
  private static final List<String> SEEDS = List.of("127.0.0.1:1");
  private static final String SOURCE =
      """
      void main(String[] args) throws Exception {
        IO.println(List.of(args) + System.getenv("V") + System.getProperty("p") + " \\u4e2d "
            + Files.readString(Path.of("in/data")) + " " + System.getProperty("cusinart.node.port"));
        if (args[0].equals("change")) {
          Files.writeString(Path.of("in/data"), "TEXT");
          Files.write(Path.of("result"), new byte[500 << 10]);
        }
        if (args[0].equals("flood")) {
          Files.writeString(Path.of("result"), "early");
          Files.write(Path.of("flood"), new byte[3 << 20]);
        }
        if (args[0].equals("sparse")) {
          try (var file = new RandomAccessFile("sparse", "rw")) {
            file.setLength(1_100 << 20);
          }
          while (!Files.exists(Path.of("proceed"))) Thread.yield();
        }
        if (args[0].equals("properties")) {
          try (var out = Files.newOutputStream(Path.of("properties"))) {
            System.getProperties().store(out, "");
          }
          IO.println("stored");
        }
        if (List.of("parent", "throw").contains(args[0])) {
          int cat = new ProcessBuilder("cat").inheritIO().start().waitFor();
          IO.println("input " + System.in.read() + new FileInputStream("/dev/stdin").read() + cat);
          IO.println("child " + new ProcessBuilder("sleep", "120").start().pid() + ".");
        }
        if (args[0].equals("throw")) {
          throw new IllegalStateException("a bug");
        }
        if (args[0].equals("killed")) {
          new ProcessBuilder("sh", "-c", "kill -9 " + ProcessHandle.current().pid()).start();
        }
        if (List.of("killed", "wait", "flood", "properties", "parent").contains(args[0])) new CountDownLatch(1).await();
        System.exit(7);
      }
      """;

  @TempDir static Path build;
  @TempDir Path directory;

  private static Path jar;
  private static Path data;
  private static Path large;

  private final AtomicLong nowMillis = new AtomicLong();
  private final List<DriverHost> hosts = new ArrayList<>();

  @BeforeAll
  static void compile() throws IOException {
    Path classes = Files.createDirectory(build.resolve("classes"));
    Path source = Files.writeString(build.resolve("App.java"), SOURCE);
    assertThat(
            javax.tools.ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    "" + classes,
                    "-d",
                    "" + classes,
                    "" + source))
        .isZero();
    jar = PackedBuild.of(List.of(classes), 1 << 20, build).jars().getFirst();
    data = Files.writeString(build.resolve("data"), "text");
    large = Files.write(build.resolve("large"), new byte[600 << 10]);
  }

  @AfterEach
  void closeHosts() {
    hosts.forEach(DriverHost::close);
  }

  private DriverHost open(Path folder) {
    return open(folder, "max-store-bytes = 1 MiB", new DriverDisk(ServiceReserve.DEFAULT));
  }

  private DriverHost open(Path folder, String limit, DriverDisk disk) {
    String text =
        """
        cusinart.drivers { max-running = 1, max-heap = 64 MiB, first-port = 17010, retention = %s s, %s }
        cusinart.serialization.max-bytes = 128 MiB
        """
            .formatted(RETENTION.toSeconds(), limit);
    var settings =
        DriverSettings.from(
            ConfigFactory.parseString(text).withFallback(ReferenceConf.load("cusinart")));
    hosts.add(
        new DriverHost(
            folder, settings, NodeSettings.defaults().withName("ada"), disk, nowMillis::get));
    return hosts.getLast();
  }

  private static CodeFile describe(String name, Path file) throws IOException {
    return new CodeFile(name, CodeFile.hashOf(file), Files.size(file));
  }

  private static ProgramLaunch launchOf(Map<String, String> properties, String... arguments)
      throws IOException {
    return new ProgramLaunch(
        "App",
        List.of(describe("app.jar", jar)),
        List.of(describe("in/data", data), describe("large", large)),
        List.of(arguments),
        Map.of("V", "v"),
        properties,
        Map.of(),
        true);
  }

  private static ProgramLaunch start(DriverHost host, String... arguments) throws IOException {
    return start(host, launchOf(Map.of("p", "q", "cusinart.node.port", "1"), arguments));
  }

  private static ProgramLaunch start(DriverHost host, ProgramLaunch launch) throws IOException {
    assertThat(host.start(NAME, "me", launch, SEEDS).missing()).hasSize(3);
    for (Path file : List.of(jar, data, large)) {
      host.upload(describe("", file), 0, ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    assertThat(host.start(NAME, "me", launch, SEEDS).missing()).isEmpty();
    return launch;
  }

  private static long bytesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static String outputOf(DriverHost host) throws Exception {
    Page page = host.find(NAME).output().read(0, Duration.ofMinutes(1));
    return page.chunks().stream()
        .map(each -> UTF_8.decode(each.bytes()).toString())
        .collect(Collectors.joining());
  }

  private Path workingDirectory() {
    return directory.resolve(Path.of("programs", "App-1", "work"));
  }

  /** Holds a program with restarts, and starts its first attempt. */
  private static void startAttempt(
      DriverHost host, String argument, int restarts, DriverLease lease) throws IOException {
    ProgramLaunch launch = launchOf(Map.of("p", "secret"), argument);
    for (Path file : List.of(jar, data, large)) {
      host.upload(describe("", file), 0, ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    assertThat(host.hold(NAME, launch).missing()).isEmpty();
    ProgramStatus status = ProgramStatus.started(NAME, "me", 0).withRestarts(restarts);
    host.startAttempt(status, launch, SEEDS, lease);
  }

  private DriverHost openLarge() {
    return open(directory, "max-store-bytes = 4 MiB", new DriverDisk(ServiceReserve.DEFAULT));
  }

  @Test
  void anAttemptHaltsByItselfWhenItsLeaseEndsAndUsesARestart() throws Exception {
    DriverHost host = openLarge();
    var lease = new DriverLease();
    startAttempt(host, "wait", 1, lease);
    assertThat(outputOf(host)).contains("vsecret");
    lease.renew(System.currentTimeMillis() - 1);

    ProgramStatus last = host.find(NAME).whenEnded().get();
    assertThat(last.state()).isEqualTo("restarting");
    assertThat(last.attempt()).isEqualTo(new ProgramStatus.Attempt(1, "ada", 0));
    assertThat(openLarge().find(NAME).findOutcome()).contains(last);
  }

  private static void awaitEndOfChild(DriverHost host) throws Exception {
    long pid = Long.parseLong(outputOf(host).replaceAll("(?s).*child (\\d+).*", "$1"));
    // A process that nobody has reaped yet has no command.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ProcessHandle.of(pid).flatMap(each -> each.info().command()).isEmpty());
  }

  @Test
  void aDriverHasAnEmptyInputAndHaltsWithItsChildrenWhenItsPipeCloses() throws Exception {
    DriverHost host = openLarge();
    var lease = new DriverLease();
    startAttempt(host, "parent", 0, lease);
    await().forever().until(() -> outputOf(host).endsWith(".\n"));
    lease.revoke();

    assertThat(host.find(NAME).whenEnded().get().state()).isEqualTo("lost");
    assertThat(outputOf(host)).contains("input -1-10\n");
    awaitEndOfChild(host);
  }

  @Test
  void anExceptionUsesARestartAndEndsTheChildren() throws Exception {
    DriverHost host = openLarge();
    startAttempt(host, "throw", 1, new DriverLease());

    ProgramStatus last = host.find(NAME).whenEnded().get();
    assertThat(last.state()).isEqualTo("restarting");
    assertThat(last.hasRestartLeft()).isFalse();
    awaitEndOfChild(host);
  }

  @ParameterizedTest
  @CsvSource({"1, restarting, -1", "0, failed, 7"})
  void anExitStatusOfAFailureUsesARestartIfOneIsLeft(int restarts, String state, int exitStatus)
      throws Exception {
    DriverHost host = openLarge();
    startAttempt(host, "fail", restarts, new DriverLease());

    assertThat(host.find(NAME).whenEnded().get())
        .extracting(ProgramStatus::state, ProgramStatus::exitStatus)
        .containsExactly(state, exitStatus);
  }

  @Test
  void aKilledJvmUsesARestart() throws Exception {
    DriverHost host = openLarge();
    startAttempt(host, "killed", 1, new DriverLease());

    assertThat(host.find(NAME).whenEnded().get())
        .extracting(ProgramStatus::state, ProgramStatus::detail)
        .containsExactly("restarting", "its JVM has exited with status 137");
  }

  @Test
  void aHeldLaunchIsPrivateAndKeepsItsUploadsUntilItIsNotNeeded() throws Exception {
    DriverHost first = openLarge();
    startAttempt(first, "fail", 0, new DriverLease());
    assertThat(first.find(NAME).whenEnded().get().state()).isEqualTo("failed");
    Path launch = directory.resolve("launches/App-1@ada.json");
    assertThat(Files.getPosixFilePermissions(launch))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    DriverHost host = openLarge();
    nowMillis.set(Long.MAX_VALUE / 2);
    host.launches().retain(Set.of(NAME), Set.of());
    host.deleteExpired();
    assertThat(host.launches().find(NAME)).contains(launchOf(Map.of("p", "secret"), "fail"));
    assertThat(host.uploads().sizes()).hasSize(3);

    host.launches().retain(Set.of(), Set.of(NAME));
    host.deleteExpired();
    assertThat(launch).doesNotExist();
    assertThat(host.uploads().sizes()).isEmpty();
  }

  @Test
  void aProgramRunsOnceAndIsKeptForTheRetention() throws Exception {
    DriverHost host = open(directory);
    ProgramLaunch launch = start(host, "a b", "--", "x.jar");
    ProgramStatus last = host.find(NAME).whenEnded().get();
    host.start(NAME, "me", launch, SEEDS);

    assertThat(last).isEqualTo(new ProgramStatus("App-1@ada", "me", "failed", 7, 0, 0, "", null));
    assertThat(host.list()).containsExactly(last);
    assertThat(bytesIn(workingDirectory())).isZero();
    assertThat(directory.resolve("uploads/" + CodeFile.hashOf(large))).exists();
    DriverHost restarted = open(directory);
    assertThat(restarted.list()).containsExactly(last);
    assertThat(outputOf(restarted)).contains("[a b, --, x.jar]vq 中 text 17010\n");

    nowMillis.set(RETENTION.toMillis() + 1);
    host.deleteExpired();
    assertThatThrownBy(() -> host.find(NAME)).hasMessageContaining("there is no program App-1@ada");
    assertThat(directory.resolve("programs")).isEmptyDirectory();
    assertThat(directory.resolve("uploads")).isEmptyDirectory();
  }

  @Test
  void aRunningProgramCountsTowardsTheLimitAndIsLostInACrash(@TempDir Path copy) throws Exception {
    DriverHost host = open(directory);
    ProgramLaunch launch = start(host, "wait");

    assertThatThrownBy(() -> host.start(ProgramName.parse("App-2@ada"), "me", launch, SEEDS))
        .hasMessageContainingAll("runs 1 programs", "max-running");
    Files.copy(
        directory.resolve("programs/App-1/status.json"),
        Files.createDirectories(copy.resolve("programs/App-1")).resolve("status.json"));
    Path work = Files.createDirectory(copy.resolve("programs/App-1/work"));
    Files.copy(large, work.resolve("large"));
    Files.copy(large, work.resolve("result"));
    DriverHost restarted = open(copy);
    restarted.deleteExpired();
    assertThat(restarted.find(NAME).status().state()).isEqualTo("lost");
    assertThat(work.toFile().list()).containsExactly("result");
    assertThat(bytesIn(directory.resolve("uploads"))).isLessThan(Files.size(large));
    assertThatThrownBy(() -> host.delete(NAME)).hasMessageContaining("still runs");

    host.find(NAME).cancel("you", Duration.ZERO);
    assertThat(host.find(NAME).whenEnded().get())
        .extracting(ProgramStatus::state, ProgramStatus::detail)
        .containsExactly("cancelled", "by you");
    assertThat(host.findRefusal()).isEmpty();
  }

  @Test
  void resultsAreKeptAndCountUntilTheProgramIsDeleted() throws Exception {
    DriverHost host =
        open(directory, "max-store-bytes = 2 MiB", new DriverDisk(ServiceReserve.DEFAULT));
    ProgramLaunch launch = start(host, "change");
    assertThat(host.find(NAME).whenEnded().get().exitStatus()).isEqualTo(7);
    DriverHost smaller = open(directory);
    var second = ProgramName.parse("App-2@ada");

    assertThatThrownBy(() -> smaller.start(second, "me", launch, SEEDS))
        .hasMessageContainingAll("max-store-bytes 1048576", "cancel --delete App-1@ada");
    assertThat(workingDirectory().resolve("in/data")).hasContent("TEXT");
    assertThat(workingDirectory().resolve("result")).hasSize(500 << 10);
    assertThat(smaller.find(NAME).manifest().files()).containsOnlyKeys("in/data", "result");
    smaller.delete(NAME);
    assertThat(directory.resolve("programs")).isEmptyDirectory();
    assertThat(smaller.start(second, "me", launch, SEEDS).missing()).isEmpty();
  }

  @Test
  void aProgramThatWritesBeyondTheLimitIsKilled() throws Exception {
    DriverHost host = open(directory);
    start(host, "flood");
    ProgramStatus last = host.find(NAME).whenEnded().get();
    host.deleteExpired();

    assertThat(last.state()).isEqualTo("failed");
    assertThat(last.detail()).contains("max-store-bytes 1048576");
    assertThat(workingDirectory().resolve("result")).hasContent("early");
    assertThat(bytesIn(directory)).isLessThan(1 << 20);
  }

  @Test
  void writtenFilesCountOnlyTowardsALimitThatIsSet() throws Exception {
    var disk = new DriverDisk(ServiceReserve.DEFAULT, _ -> new DiskSpace(1L << 40, 0, 1L << 39));
    DriverHost host = open(directory, "", disk);
    ProgramLaunch launch = start(host, "sparse");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> host.find(NAME).bytes() > 1 << 30 || !host.find(NAME).status().runs());
    Files.createFile(workingDirectory().resolve("proceed"));
    var second = ProgramName.parse("App-2@ada");

    assertThat(host.find(NAME).whenEnded().get().exitStatus()).isEqualTo(7);
    DriverHost limited = open(directory, "max-store-bytes = 1 GiB", disk);
    assertThatThrownBy(() -> limited.start(second, "me", launch, SEEDS))
        .hasMessageContaining("max-store-bytes 1073741824");
    assertThat(host.start(second, "me", launchOf(Map.of(), "end"), SEEDS).missing()).isEmpty();
  }

  @Test
  void aProgramThatWritesIntoTheReserveOfServicesIsKilled() throws Exception {
    File flood = workingDirectory().resolve("flood").toFile();
    long total = 1L << 40;
    long usable = ServiceReserve.DEFAULT.bytesOn(total) + (1 << 20);
    var disk =
        new DriverDisk(
            ServiceReserve.DEFAULT, _ -> new DiskSpace(total, 0, usable - flood.length()));
    DriverHost host = open(directory, "", disk);
    start(host, "flood");

    assertThat(host.find(NAME).whenEnded().get().detail()).contains("reserve of 320 MiB");
    assertThat(flood.length()).isLessThan(2 << 20);
  }

  @Test
  void recordsWithoutAVersionLoseOnlyTheirCopiesAndLaterOnesAreLeftAlone() throws Exception {
    String status =
        """
        "name":"App-1@ada","owner":"me","state":"finished","exitStatus":0,"startedMillis":0,"elapsedMillis":9,"detail":""}\
        """;
    Path work = Files.createDirectories(workingDirectory());
    Path record = Files.writeString(work.resolveSibling("status.json"), "{" + status);
    Path later = Files.createDirectory(directory.resolve("programs/App-2")).resolve("status.json");
    Files.writeString(later, "{\"version\":3," + status.replace("App-1", "App-2"));
    Files.copy(
        data, Files.createDirectory(directory.resolve("uploads")).resolve(CodeFile.hashOf(data)));
    Files.copy(data, work.resolve("input"));
    Files.writeString(work.resolve("result"), "TEXT");
    DriverHost host = open(directory);
    host.deleteExpired();

    assertThat(host.list()).extracting(ProgramStatus::name).containsExactly("App-1@ada");
    assertThat(work.toFile().list()).containsExactly("result");
    assertThat(record).hasContent("{\"version\":2," + status.replace("}", ",\"inputs\":[]}"));
    assertThat(CommandJson.read(Files.readString(record), ProgramStatus.class))
        .isEqualTo(host.find(NAME).status());
    assertThat(later).exists();
  }

  @Test
  void propertiesOfAnyValueReachTheProgramButNotItsCommandLine() throws Exception {
    var random = new Random(SEED);
    String alphabet = "\\\"'#@ \t\r\n\f=nx$%";
    var given = new HashMap<>(Map.of("password", "top-secret", "empty", "", "a b", "\\"));
    for (int i = 0; i < 20; i++) {
      var value = new StringBuilder();
      random.ints(1_000, 0, alphabet.length()).forEach(at -> value.append(alphabet.charAt(at)));
      given.put("random" + i, value.toString());
    }
    DriverHost host = open(directory);
    start(host, launchOf(given, "properties"));
    Awaitility.await().forever().until(() -> outputOf(host).contains("stored"));
    var seen = new Properties();
    try (var in = Files.newInputStream(workingDirectory().resolve("properties"))) {
      seen.load(in);
    }

    assertThat(seen)
        .containsAllEntriesOf(given)
        .containsEntry("cusinart.serialization.max-bytes", "128 MiB");
    assertThat(directory.resolve("programs/App-1/jvm-options")).doesNotExist();
    assertThat(
            ProcessHandle.current().children().flatMap(each -> each.info().commandLine().stream()))
        .isNotEmpty()
        .noneMatch(line -> line.contains("top-secret"));
    assertThat(seen.getProperty("sun.java.command")).contains("-Dpassword ");
  }
}
