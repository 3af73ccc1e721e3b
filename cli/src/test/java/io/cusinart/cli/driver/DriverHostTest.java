package io.cusinart.cli.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.cli.driver.DriverProtocol.Page;
import io.cusinart.core.internal.code.CodeFile;
import io.cusinart.core.internal.code.PackedBuild;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life of programs in real child processes, on a worker without a cluster. */
@Timeout(120)
final class DriverHostTest {

  private static final Duration RETENTION = Duration.ofHours(1);
  private static final ProgramName NAME = ProgramName.parse("App-1@ada");
  private static final List<String> SEEDS = List.of("127.0.0.1:1");
  private static final String SOURCE =
      """
      void main(String[] args) throws Exception {
        IO.println(List.of(args) + System.getenv("V") + System.getProperty("p") + " \\u4e2d "
            + Files.readString(Path.of("in/data")) + " " + System.getProperty("cusinart.node.port"));
        if (args[0].equals("wait")) new CountDownLatch(1).await();
        System.exit(7);
      }
      """;

  @TempDir static Path build;
  @TempDir Path directory;

  private static Path jar;
  private static Path data;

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
  }

  @AfterEach
  void closeHosts() {
    hosts.forEach(DriverHost::close);
  }

  private DriverHost open(Path folder) {
    var settings = new DriverSettings(1, 64 << 20, 17_010, 1 << 20, 1 << 20, RETENTION);
    hosts.add(
        new DriverHost(
            folder,
            settings,
            NodeSettings.defaults().withName("ada"),
            new DriverDisk(),
            nowMillis::get));
    return hosts.getLast();
  }

  private static ProgramLaunch start(DriverHost host, String... arguments) throws IOException {
    var ofJar = new CodeFile("app.jar", CodeFile.hashOf(jar), Files.size(jar));
    var ofData = new CodeFile("in/data", CodeFile.hashOf(data), Files.size(data));
    var launch =
        new ProgramLaunch(
            "App",
            List.of(ofJar),
            List.of(ofData),
            List.of(arguments),
            Map.of("V", "v"),
            Map.of("p", "q", "cusinart.node.port", "1"),
            Map.of(),
            true);
    assertThat(host.start(NAME, "me", launch, SEEDS).missing()).hasSize(2);
    host.upload(ofJar, 0, ByteBuffer.wrap(Files.readAllBytes(jar)));
    host.upload(ofData, 0, ByteBuffer.wrap(Files.readAllBytes(data)));
    assertThat(host.start(NAME, "me", launch, SEEDS).missing()).isEmpty();
    return launch;
  }

  private static String outputOf(DriverHost host) throws Exception {
    Page page = host.find(NAME).output().read(0, Duration.ofMinutes(1));
    return page.chunks().stream()
        .map(each -> UTF_8.decode(each.bytes()).toString())
        .collect(Collectors.joining());
  }

  @Test
  void aProgramRunsOnceAndIsKeptForTheRetention() throws Exception {
    DriverHost host = open(directory);
    ProgramLaunch launch = start(host, "a b", "--", "x.jar");
    ProgramStatus last = host.find(NAME).whenEnded().get();
    host.start(NAME, "me", launch, SEEDS);

    assertThat(last).isEqualTo(new ProgramStatus("App-1@ada", "me", "failed", 7, 0, 0, ""));
    assertThat(host.list()).containsExactly(last);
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
    assertThat(open(copy).find(NAME).status().state()).isEqualTo("lost");

    host.find(NAME).cancel("you", Duration.ZERO);
    assertThat(host.find(NAME).whenEnded().get())
        .extracting(ProgramStatus::state, ProgramStatus::detail)
        .containsExactly("cancelled", "by you");
    assertThat(host.findRefusal()).isEmpty();
  }
}
