package io.cusinart.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.dist.Installation.Started;
import io.cusinart.process.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the archive, read-only and as another user, and their metrics in Prometheus. */
final class DistributionIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LISTENING = "Listening on port (\\d+)\n";
  private static final String COUNT_PRIMES =
      "run io.cusinart.samples.primes.CountPrimes --input {\"from\":0,\"to\":1000}";
  private static final int ENDED_BY_SIGTERM = 143;

  /** The environment of a user who has no place for AOT caches. */
  private static final Map<String, String> NO_CACHE =
      Map.of("CUSINART_CACHE", "/dev/null", "CUSINART_TRAINING", "background");

  private Installation installation;

  @BeforeEach
  void unpack(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    String settings = Files.readString(installation.home().resolve("conf/cluster.toml"));
    Files.writeString(
        installation.work().resolve("cluster.toml"),
        settings.replace("\"text\"", "\"json\"").replace("WARN", "INFO"));
    installation.exec("chmod", "644", "cluster.toml").awaitExit(0);
  }

  @AfterEach
  void killProcesses() throws IOException {
    installation.close();
  }

  @Test
  @Tag("slow")
  void installedStoreLogsJsonAndFillsEveryPanelOfTheDashboardInPrometheus() throws IOException {
    Started server =
        installation.cusinart(
            NO_CACHE,
            "kvs-server --name a --resp-port 0 --node-port 0 --http-port 0 --config cluster.toml");
    var logLine = server.awaitOutput("\\{.*http://([0-9.:]+)/ready.*\n");
    assertThat(JSON.readTree(logLine.group()).path("level").asText()).isEqualTo("INFO");
    eventually(() -> assertThat(firstReply(server, "SET key value\r\n")).isEqualTo("+OK"));

    String prometheus = startPrometheus(logLine.group(1));
    String node = server.awaitOutput("node a is up at (\\S+),").group(1);
    installation.cusinart(NO_CACHE, COUNT_PRIMES + " --at " + node).awaitExit(0);
    // Starts replicated state, which has a panel too.
    installation.cusinart(NO_CACHE, "state list --at " + node).awaitExit(0);
    assertThat(installation.cusinart(NO_CACHE, "status --at " + node).awaitExit(0))
        .contains("1 of 1 workers", "shards of kvs");

    awaitSeries(prometheus, "cusinart_tasks_total{outcome='completed'} == 1");
    awaitSeries(prometheus, "sum(cusinart_kvs_keys) == 1");
    awaitSeries(prometheus, "min(cusinart_shard_leader) == 1");
    assertThat(dashboardQueries()).isNotEmpty();
    dashboardQueries().forEach(query -> awaitSeries(prometheus, query));
    awaitSeries(prometheus, "process_cpu_seconds_total > 0 and system_cpus > 0");
    try (var page = URI.create("http://" + logLine.group(1) + "/metrics").toURL().openStream()) {
      Files.copy(page, installation.work().resolve("metrics"));
    }
    // Micrometer's names for these two violate the naming rules.
    String others = "grep -Evw 'process_cpu_time_ns_total|system_cpu_count' metrics";
    installation.exec("sh", "-c", others + " | promtool check metrics").awaitExit(0);
  }

  @Test
  void grpcInterfaceOfTheLogIsAtThePathOfItsGuide() {
    assertThat(installation.home().resolve("commit-log/src/main/proto/log/v1/log.proto"))
        .isNotEmptyFile();
  }

  @Test
  void everyLibraryIsListedWithLicenseTextsThatTheArchiveContains() throws IOException {
    Path home = installation.home();
    String index = Files.readString(home.resolve("THIRD-PARTY.md"));
    List<String> prefixes = findAll("`([^`]+)\\*`", index);
    String ownSuffix = "-" + System.getProperty("test.version") + ".jar";
    try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
      assertThat(jars.map(each -> each.getFileName().toString()))
          .filteredOn(jar -> !jar.endsWith(ownSuffix))
          .isNotEmpty()
          .allMatch(jar -> prefixes.stream().anyMatch(jar::startsWith), "listed in THIRD-PARTY.md");
    }
    assertThat(index.lines().filter(line -> line.contains("*`")))
        .allMatch(row -> row.contains("(licenses/"));
    assertThat(findAll("\\((licenses/[^)]+)\\)", index))
        .allSatisfy(text -> assertThat(home.resolve(text)).isNotEmptyFile());
  }

  private static List<String> findAll(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
  }

  /** One test for all commands, which thereby share the training of the AOT caches. */
  @Test
  @Tag("long")
  void demoNodeChatAndUpRunWithAotCachesInTheUsersHome() throws IOException {
    var foreground = Map.of("CUSINART_TRAINING", "foreground");
    assertThat(installation.cusinart(foreground, "demo --below 1000000").awaitExit(0))
        .contains("creating AOT caches", "78498");
    checkNodeWithAMemoryLimit();
    Started chat = installation.cusinart("chat --port 0");
    assertThat(firstReply(chat, "")).contains("name");
    assertThat(stop(chat)).doesNotContain("ERROR");
    checkUpWithADrainedWorker();
  }

  private void checkNodeWithAMemoryLimit() throws IOException {
    String options =
        "-XX:MaxRAM=1000m -XX:+PrintCommandLineFlags -Xlog:class+load:file=classes.log";
    Started node = installation.cusinart(Map.of("CUSINART_OPTS", options), "node --name a");
    node.awaitOutput("node a is up");

    assertThat(stop(node)).contains("-XX:MaxHeapSize=" + (600 << 20));
    assertThat(
            Files.readString(installation.work().resolve("classes.log"))
                .lines()
                .filter(line -> line.contains(".RunningNode ")))
        .anyMatch(line -> line.endsWith("source: shared objects file"));
  }

  private void checkUpWithADrainedWorker() throws IOException {
    Started up = installation.cusinart("up --nodes 3 --config cluster.toml");
    up.awaitOutput("3 nodes are up");
    assertThat(installation.cusinart(COUNT_PRIMES).awaitExit(0)).contains("168");
    installation.cusinart("drain node-3").awaitExit(0);

    eventually(
        () -> assertThat(installation.cusinart("status").awaitExit(0)).contains("2 of 3 workers"));
    stop(up);
  }

  private static String stop(Started server) throws IOException {
    server.process().destroy();
    return server.awaitExit(ENDED_BY_SIGTERM);
  }

  private static String firstReply(Started server, String request) throws IOException {
    int port = Integer.parseInt(server.awaitOutput(LISTENING).group(1));
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) Installation.TIMEOUT.toMillis());
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }

  /** Starts a Prometheus that scrapes the target, and returns its address. */
  private String startPrometheus(String target) throws IOException {
    String program = installation.exec("sh", "-c", "command -v prometheus || :").awaitExit(0);
    assumeFalse(program.isBlank(), "prometheus is not installed");
    Files.writeString(
        installation.work().resolve("prometheus.yml"),
        """
        scrape_configs:
          - job_name: cusinart
            scrape_interval: 1s
            static_configs:
              - targets: ['%s']
        """
            .formatted(target));
    String address = "127.0.0.1:" + FreePorts.pick(1).getFirst();
    installation
        .exec(
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=tsdb",
            "--web.listen-address=" + address)
        .awaitOutput("ready to receive web requests");
    return address;
  }

  private List<String> dashboardQueries() throws IOException {
    JsonNode dashboard =
        JSON.readTree(installation.home().resolve("grafana/cusinart.json").toFile());
    return dashboard.findValuesAsText("expr").stream()
        .map(query -> query.replace("$instance", ".*").replace("$__rate_interval", "1m"))
        .toList();
  }

  private static void awaitSeries(String prometheus, String query) {
    var uri =
        URI.create(
            "http://" + prometheus + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
    eventually(() -> {
      try (InputStream in = uri.toURL().openStream()) {
        assertThat(JSON.readTree(in).at("/data/result")).as(query).isNotEmpty();
      }
    });
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
  }
}
