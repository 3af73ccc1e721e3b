package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart log} with servers in processes of their own. */
@Tag("slow")
final class LogIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final ProcessGroup processes = ProcessGroup.open();
  private final List<Integer> ports = FreePorts.pick(6);
  private final Path directory;

  LogIT(@TempDir Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void stopProcesses() {
    processes.close();
  }

  private String at(int server) {
    return "127.0.0.1:" + ports.get(3 + server);
  }

  private JavaProcess start(List<String> words) {
    return processes.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs("-Xmx256m", "-Dcusinart.code.shipping=on")
            .withAotCache()
            .withDirectory(directory)
            .withArgs(words));
  }

  private JavaProcess serve(int server, String... options) {
    String words =
        "log serve --name s%s --port %s --node-port %s"
            .formatted(server, ports.get(server), ports.get(3 + server));
    JavaProcess process =
        start(Stream.concat(Stream.of(words.split(" ")), Stream.of(options)).toList());
    process.awaitLine(("Listening on port " + ports.get(server))::equals, "the port", TIMEOUT);
    return process;
  }

  private CliResult log(int server, String words) {
    return CliResult.of(("log " + words + " --at " + at(server)).split(" "));
  }

  private void await(int server, String words, String expected) {
    Awaitility.await(words)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> assertThat(log(server, words).out()).contains(expected));
  }

  @Test
  void recordsAndGroupsSurviveAKillAndTheSampleProcessesThem() {
    JavaProcess server = serve(0);
    await(0, "list", "default");
    assertThat(log(0, "produce a b").out().lines()).containsExactly("0", "1");
    assertThat(log(0, "consume --group g").out().lines()).containsExactly("a", "b");
    assertThat(log(0, "produce --json c").out().lines()).containsExactly("{\"offset\":2}");

    server.kill();
    server.awaitExit(TIMEOUT);
    server = serve(0);

    await(0, "list", "group g: offset 2, lag 1");
    assertThat(log(0, "consume --group g --json").out().lines())
        .containsExactly("{\"value\":\"Yw==\",\"offset\":2}");
    assertThat(log(0, "consume --from 9").err()).contains("has offsets 0 to 2");
    assertThat(log(0, "delete").err()).contains("--log NAME");

    String sample = Path.of("../examples/Billing.java").toAbsolutePath().toString();
    JavaProcess billing = start(List.of("submit", "--at", at(0), sample));
    assertThat(billing.awaitExit(TIMEOUT)).as("%s", billing.lines()).isZero();
    assertThat(log(0, "consume --log invoices").out().lines())
        .containsExactly("3 x 250 = 750", "2 x 40 = 80");

    server.terminate();
    server.awaitExit(TIMEOUT);
    CliResult dump = CliResult.of("log", "dump", directory.resolve("cusinart-log").toString());
    assertThat(dump.out()).contains("2\tc", "1\tmany x 100");
    assertThat(dump.err()).contains("3 records, 0 damaged");
  }

  @Test
  @Tag("long")
  void nothingIsLostOrDuplicatedWhileServersAreKilledInTurn() throws Exception {
    var servers =
        new ArrayList<>(List.of(serve(0), serve(1, "--seed", at(0)), serve(2, "--seed", at(0))));
    var acknowledged = new AtomicLong();
    var stop = new AtomicBoolean();
    Future<?> producer =
        CompletableFuture.runAsync(() -> produce(acknowledged, stop), Thread::startVirtualThread);
    try {
      for (int round = 0; round < 6; round++) {
        int victim = round % 3;
        long target = acknowledged.get() + 200;
        Awaitility.await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofMillis(300))
            .until(
                () -> producer.isDone() || (acknowledged.get() > target && isReplicated(victim)));
        servers.get(victim).kill();
        servers.get(victim).awaitExit(TIMEOUT);
        servers.set(victim, serve(victim, "--seed", at((victim + 1) % 3)));
      }
    } finally {
      stop.set(true);
    }
    producer.get();

    List<String> expected =
        LongStream.range(0, acknowledged.get()).mapToObj(LogIT::valueOf).toList();
    for (int server = 0; server < 3; server++) {
      await(server, "list", "next " + acknowledged.get());
      assertThat(log(server, "consume").out().lines().toList().equals(expected)).isTrue();
    }
  }

  private boolean isReplicated(int server) {
    String status = CliResult.of("status", "--at", at(server)).out();
    return status.contains("3 of 3 workers")
        && !status.contains("have not caught up")
        && !status.contains("not complete");
  }

  private static String valueOf(long sequence) {
    return sequence + "x".repeat(2_000);
  }

  /** Appends as one idempotent producer, and tries the next server after any failure. */
  private void produce(AtomicLong acknowledged, AtomicBoolean stop) {
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      boolean decided = true;
      for (int attempt = 0; !stop.get() || !decided; attempt++) {
        long sequence = acknowledged.get();
        String value = Base64.getEncoder().encodeToString(valueOf(sequence).getBytes(UTF_8));
        String body =
            "{\"record\":{\"value\":\"%s\"},\"producer\":\"p\",\"sequence\":%s}"
                .formatted(value, sequence);
        var request =
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(attempt % 3)))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(body));
        HttpResponse<String> reply =
            client
                .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .exceptionally(_ -> null)
                .join();
        decided = reply != null && reply.statusCode() < 500;
        if (decided) {
          assertThat(reply.body())
              .isEqualTo("{\"offset\":" + acknowledged.getAndIncrement() + "}\n");
        }
      }
    }
  }
}
