package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code cusinart kvs-server} with 512 MB of heap when its disks, its peers or its clients fail.
 */
@Tag("long")
@Timeout(600)
final class KvsServerFaultsIT {
  private final List<Integer> ports = FreePorts.pick(9);
  private final JavaProcess[] nodes = new JavaProcess[3];
  private final Path directory;
  private final KvsProcesses servers;

  KvsServerFaultsIT(@TempDir Path directory) {
    this.directory = directory;
    this.servers = new KvsProcesses(directory);
  }

  @AfterEach
  void close() {
    servers.close();
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(3 + node);
  }

  private void start(int node, String... options) {
    String line =
        "kvs-server --name n%s --resp-port %s --node-port %s --http-port %s"
                .formatted(node, ports.get(node), ports.get(3 + node), ports.get(6 + node))
            + (node == 0 ? "" : " --seed " + address(0));
    nodes[node] =
        servers.start(Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(options)).toList());
  }

  private void startThree(String... options) {
    IntStream.range(0, 3).forEach(node -> start(node, options));
    servers.awaitThreeReplicas(address(0));
  }

  private void kill(int... numbers) {
    IntStream.of(numbers).forEach(node -> nodes[node].kill());
    IntStream.of(numbers).forEach(node -> nodes[node].awaitExit(KvsProcesses.TIMEOUT));
  }

  private static String run(String line) throws IOException {
    return KvsProcesses.run(List.of(line.split(" ", -1)));
  }

  private String redis(int node, String request) throws IOException {
    return run("redis-cli -p " + ports.get(node) + " " + request);
  }

  private void awaitReply(int node, String request, String reply) {
    servers.await(() -> assertThat(redis(node, request)).isEqualTo(reply));
  }

  private String benchmark(int node, String options) throws IOException {
    return run("redis-benchmark --csv -p " + ports.get(node) + " " + options);
  }

  @Test
  void storeInMemoryBeginsEmptyAndSaysSoAfterTwoOfThreeAreGone() {
    startThree("--memory");
    awaitReply(0, "mset a 1 b 2 c 3", "OK");
    kill(1, 2);
    start(1, "--memory");
    start(2, "--memory");

    awaitReply(1, "dbsize", "0");
    awaitReply(0, "incr a", "1");
    assertThat(servers.printed()).anyMatch(line -> line.contains("begins empty"));
    assertThat(directory.resolve("cusinart-kvs")).doesNotExist();
  }

  @Test
  void writesFlushAndClientOutlastAKillOfAllAndAStartInReverseOrder() {
    startThree();
    try (KvsClient client = KvsClient.connect(address(0), address(1))) {
      awaitReply(0, "mset a 1 b 2 c 3", "OK");
      awaitReply(1, "flushall", "OK");
      awaitReply(2, "set kept 1 ex 3600", "OK");
      kill(0, 1, 2);
      start(2);
      start(1);
      awaitReply(2, "keys *", "kept");
      start(0);
      awaitReply(0, "keys *", "kept");
      servers.await(() ->
          assertThat(client.blocking().get(Bytes.of("kept")).flatMap(KvsValue::remaining))
              .isPresent());
    }
  }

  @Test
  void nodeThatStartsWithAnotherDirectoryNamesItAndCopiesAllKeys() {
    startThree();
    awaitReply(0, "mset a 1 b 2 c 3", "OK");
    kill(2);
    start(2, "--data", "not-mounted");

    servers.await(() ->
        assertThat(nodes[2].lines())
            .anyMatch(line -> line.contains("WARN") && line.contains("not-mounted")));
    awaitReply(2, "dbsize", "3");
    servers.awaitThreeReplicas(address(0));
    kill(0);
    awaitReply(2, "mget a b c", "1\n2\n3");
  }

  @Test
  void nodeWithAFullDiskStopsNobodyAndComesBackByItself() throws IOException {
    Path disk = Files.createDirectories(directory.resolve("cusinart-kvs/n2"));
    assumeTrue(
        run("mount -t tmpfs -o size=200m tmpfs " + disk).isEmpty(), "needs the right to mount");
    try {
      startThree();
      run("dd if=/dev/zero bs=1M of=" + disk.resolve("ballast"));
      assertThat(benchmark(0, "-t set -n 400 -c 2 -r 50 -d 100000")).contains("\"SET\"");
      servers.await(() -> assertThat(probe(2, "/ready").body()).contains("disk"));
      assertThat(probe(2, "/live").statusCode()).isEqualTo(200);
      awaitReply(1, "set late 1", "OK");

      Files.delete(disk.resolve("ballast"));
      servers.awaitThreeReplicas(address(0));
      kill(0);
      awaitReply(2, "incr late", "2");
    } finally {
      servers.close();
      run("umount --lazy " + disk);
    }
  }

  private HttpResponse<String> probe(int node, String path) {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(6 + node) + path))
              .timeout(KvsProcesses.TIMEOUT)
              .build();
      return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
  }

  @Test
  void tenThousandConnectionsWithUnfinishedRequestsHoldUpNobody() throws IOException {
    start(0);
    awaitReply(0, "set a 1", "OK");
    var sockets = new ArrayList<Socket>();
    try {
      for (int i = 0; i < 9_999; i++) {
        sockets.add(new Socket(InetAddress.getLoopbackAddress(), ports.getFirst()));
        sockets.getLast().setSoLinger(true, 0); // Leaves nothing in TIME_WAIT for the next test.
        String rest = i % 2 == 0 ? "$1\r\nk\r\n$536870912\r\n" : "$1";
        sockets.getLast().getOutputStream().write(("*3\r\n$3\r\nSET\r\n" + rest).getBytes(UTF_8));
      }
      servers.await(() -> assertThat(redis(0, "info clients")).contains("connected_clients:10000"));
      awaitReply(0, "incr a", "2");
    } finally {
      for (Socket each : sockets) {
        each.close();
      }
    }
  }

  @Test
  void storeThatIsFilledWithLargeValuesRefusesMoreAndGoesOn() throws IOException {
    start(0);
    awaitReply(0, "set a 1", "OK");
    assertThat(benchmark(0, "-t set -n 2000 -c 8 -P 50 -r 1000000 -d 1000000"))
        .contains("OOM the store has reached its limit");
    awaitReply(0, "get a", "1");
    awaitReply(0, "flushall", "OK");
    awaitReply(0, "set a 2", "OK");
    assertThat(servers.printed()).noneMatch(line -> line.contains("OutOfMemoryError"));
  }

  @Test
  void millionKeysFitIntoTheHeapAndOutlastAKill() {
    start(0);
    awaitReply(0, "dbsize", "0");
    try (KvsClient client = KvsClient.connect(address(0))) {
      Bytes value = Bytes.of(new byte[100]);
      for (int from = 0; from < 1_000_000; from += 10_000) {
        IntStream.range(from, from + 10_000)
            .mapToObj(i -> client.put(Bytes.of("key:" + (100_000_000_000L + i)), value))
            .toList()
            .forEach(each -> each.toCompletableFuture().join());
      }
    }
    kill(0);
    start(0);
    awaitReply(0, "dbsize", "1000000");
  }
}
