package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The workers a, b and c of a sample of {@link ReleasedFiles}, on free ports. Not thread-safe. */
final class ReleasedCluster implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String CURL = "/usr/bin/curl";

  private final ProcessGroup processes = ProcessGroup.open();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The node ports of the three workers, and the ports of the first one's logs and files. */
  private final List<Integer> ports = FreePorts.pick(5);

  private final Path directory;

  ReleasedCluster(String sample, Path directory) throws IOException {
    this.directory = directory;
    ReleasedFiles.unpack(sample, directory);
    renewPrograms();
  }

  /** A worker deletes the records of old programs, so they get a recent start. */
  private void renewPrograms() throws IOException {
    long startedMillis = System.currentTimeMillis() - Duration.ofMinutes(10).toMillis();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".json")).toList()) {
        Files.writeString(
            file,
            Files.readString(file).replaceFirst("(?<=\"startedMillis\":)\\d+", "" + startedMillis));
      }
    }
  }

  /** Moves the workers and the members that they remember to free ports, and starts them. */
  void startWorkers(UnaryOperator<JavaCommand> options) throws IOException {
    for (int i = 0; i < 3; i++) {
      String name = Character.toString('a' + i);
      Path members = directory.resolve(name).resolve("members");
      // Another process may have the port of a member that is not started.
      String started = Files.readString(members).replaceAll("member .*[^123\\n]\\n", "");
      Files.writeString(
          members,
          Pattern.compile("23[4-7][34]([123])")
              .matcher(started)
              .replaceAll(old -> "" + ports.get(Integer.parseInt(old.group(1)) - 1)));
      JavaCommand worker =
          command(
                  "node",
                  "--name",
                  name,
                  "--port",
                  "" + ports.get(i),
                  "--data",
                  name,
                  "--service=log")
              .plusJvmArgs(
                  "-Dcusinart.cluster.size=3",
                  "-Dcusinart.log-service.port=" + (i == 0 ? ports.get(3) : 0),
                  "-Dcusinart.files.port=" + (i == 0 ? filesPort() : 0));
      var _ = processes.start(options.apply(worker));
    }
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(send("GET", "/logs", "").statusCode())
                .as("%s", processes.processes().stream().map(JavaProcess::lines).toList())
                .isEqualTo(200));
  }

  private JavaCommand command(String... arguments) {
    return JavaCommand.of(Main.class)
        .quickJvm()
        .plusJvmArgs("-Xmx256m", "-Dcusinart.code.shipping=on")
        .withAotCache()
        .withEnvironment("LC_ALL", "C.UTF-8")
        .withDirectory(directory)
        .withArgs(arguments);
  }

  String at() {
    return at('a');
  }

  String at(char worker) {
    return "--at=127.0.0.1:" + ports.get(worker - 'a');
  }

  private int filesPort() {
    return ports.get(4);
  }

  /**
   * Sends a signed request for the bucket {@code sample}, and returns the body of the reply.
   * Repeats it while the store is starting.
   *
   * @param keys the access key and the secret key, separated by a colon
   */
  String callS3(String keys, String method, String path, String body) {
    assumeTrue(Files.exists(Path.of(CURL)), "needs curl");
    String request =
        "%s -qs -w %%{http_code} --noproxy * --max-time 60 --aws-sigv4 aws:amz:us-east-1:s3 -u %s -H x-amz-content-sha256:UNSIGNED-PAYLOAD -X %s http://127.0.0.1:%s/sample%s"
            .formatted(CURL, keys, method, filesPort(), path);
    var command = new ArrayList<>(List.of(request.split(" ", -1)));
    if (!body.isEmpty()) {
      command.addAll(List.of("-H", "Content-Type:application/xml", "--data-binary", body));
    }
    String reply =
        await(request)
            .atMost(TIMEOUT)
            .pollDelay(Duration.ZERO)
            .until(
                () -> {
                  Process curl = new ProcessBuilder(command).start();
                  String output = new String(curl.getInputStream().readAllBytes(), UTF_8);
                  return curl.waitFor() == 0 ? output : "";
                },
                output -> output.matches("(?s).*[24]\\d\\d"));
    return reply.substring(0, reply.length() - 3);
  }

  /** Runs a command in this JVM, and returns its output. */
  String run(String... arguments) {
    CliResult result = CliResult.of(arguments);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  /** Runs a command in a process that must exit with this status, and returns its output. */
  List<String> runProcess(int status, String... arguments) {
    JavaProcess process = processes.start(command(arguments));
    assertThat(process.awaitExit(TIMEOUT)).as("%s", process.lines()).isEqualTo(status);
    return process.lines();
  }

  /** Returns the owner, state, attempt and remaining restarts of each program. */
  Map<String, String> describePrograms() throws IOException {
    var programs = new TreeMap<String, String>();
    for (JsonNode each : new ObjectMapper().readTree(run("jobs", at(), "--programs", "--json"))) {
      programs.put(
          each.path("name").asText(),
          Stream.of("/owner", "/state", "/attempt/number", "/attempt/restartsLeft")
              .map(field -> each.at(field).asText("-"))
              .collect(Collectors.joining(" ")));
    }
    return programs;
  }

  private HttpResponse<String> send(String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(3) + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(TIMEOUT)
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
  }

  /** Repeats a request while its shard has no leader, which may happen on a busy machine. */
  HttpResponse<String> call(String method, String path, String body) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> send(method, path, body), reply -> reply.statusCode() < 500);
  }

  JsonNode get(String path) throws IOException {
    HttpResponse<String> reply = call("GET", path, "");
    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
    return new ObjectMapper().readTree(reply.body());
  }

  @Override
  public void close() {
    processes.close();
    http.close();
  }
}
