package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.childjvms.driver.ProgramStatus;
import io.cusinart.cli.drill.DrillReport;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.submission.jobs.JobStatus;
import io.cusinart.files.internal.repair.StoreStatus;
import io.cusinart.healing.HealingStatus;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Compares the metrics, live settings and JSON fields of a node with their lists in {@code api}.
 * Where a command prints records, the fields come from their types, because it depends on timing
 * whether a list such as that of health issues has an element.
 */
@Tag("slow")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ReleasedNamesIT {

  /** The metrics that depend on the garbage collections. */
  private static final Pattern OCCASIONAL =
      Pattern.compile("jvm_(gc_pause|gc_concurrent|memory_used_after_last_gc).*");

  private static Path directory;
  private static UpProcess up;

  private final ObjectMapper plain = new ObjectMapper();
  private final Map<String, Set<String>> fields = new TreeMap<>();

  @BeforeAll
  static void startNode(@TempDir Path temporary) throws IOException {
    directory = temporary;
    up =
        new UpProcess(
            directory,
            1,
            "chat.host = '127.0.0.1'",
            "--http",
            "--no-dashboard",
            "--service=kvs",
            "--service=log",
            "--service=files",
            "--service=chat",
            "--service=results");
  }

  @AfterAll
  static void stopNode() {
    up.close();
  }

  /** Repeats a command while its service is starting. */
  private static String run(String command) {
    return await(command)
        .atMost(UpProcess.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> up.run(command), result -> result.status() == 0)
        .out();
  }

  private static String addressOf(String service) {
    NodeStatus node = up.nodes().getFirst();
    return requireNonNull(node.services().getOrDefault(service, node.endpoints().get(service)));
  }

  private static String call(String service, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + addressOf(service) + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(UpProcess.TIMEOUT)
            .build();
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return await(path)
          .atMost(UpProcess.TIMEOUT)
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(
              () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
              reply -> reply.statusCode() < 500)
          .body();
    }
  }

  /**
   * Runs first, because the metrics of tasks and of the state must exist before their first use.
   */
  @Test
  @Order(1)
  void metricsAreRecorded() throws IOException {
    run("log produce first");
    call("log", "PUT", "/logs/default/groups/g", "{\"offset\":0}");
    call("log", "GET", "/logs/missing", "");
    call("files", "GET", "/", "");
    run("kvs put k v");
    URI kvs = URI.create("redis://" + addressOf("kvs"));
    try (var socket = new Socket(kvs.getHost(), kvs.getPort())) {
      socket.setSoTimeout((int) UpProcess.TIMEOUT.toMillis());
      socket.getOutputStream().write("GET k\r\n".getBytes(UTF_8));
      assertThat(socket.getInputStream().read()).isPositive();
    }

    // The gauges of logs and shards appear with a periodic refresh.
    NameList.of("metrics.txt").awaitAndCheck(ReleasedNamesIT::scrape, UpProcess.TIMEOUT);
  }

  /** Returns each series without its labels, and with the name of each label. */
  private static Set<String> scrape() {
    var names = new TreeSet<String>();
    for (String line : call("http", "GET", "/metrics", "").lines().toList()) {
      if (!line.startsWith("#") && !OCCASIONAL.matcher(line).matches()) {
        String name = line.split("[{ ]", 2)[0];
        names.add(name);
        Pattern.compile("(\\w+)=\"[^\"]*\"")
            .matcher(line)
            .results()
            .forEach(label -> names.add(name + "{" + label.group(1) + "}"));
      }
    }
    return names;
  }

  @Test
  void liveSettingsAreRecorded() throws IOException {
    NameList.of("live-settings.txt")
        .awaitAndCheck(ReleasedNamesIT::liveSettings, UpProcess.TIMEOUT);
  }

  private static Set<String> liveSettings() {
    return CliResult.of("ctl", "--dir", "" + directory, "keys")
        .out()
        .lines()
        .filter(key -> !key.startsWith("Logging::") || key.endsWith("::root"))
        .collect(Collectors.toSet());
  }

  @Test
  void jsonFieldsAreRecorded() throws Exception {
    declareRecords();
    for (String command : List.of("status", "tasks", "heal", "files status")) {
      String json = run(command + " --json");
      assertThat(plain.readTree(json).properties())
          .extracting(Map.Entry::getKey)
          .as("the components that %s prints", command)
          .containsAll(fieldsOf(command).stream().map(field -> field.split("\\W", 3)[1]).toList());
      add(command, json);
    }
    observe("shards", "");
    observe("events", "");
    add("cluster.json", Files.readString(directory.resolve(ClusterFile.NAME)));
    observeStores();
    observeLog();
    String authority = directory.resolve("ca").toString();
    CliResult.of("ca", "init", "--dir", authority);
    CliResult.of("ca", "issue", "ada", "--host", "127.0.0.1", "--dir", authority);
    add("ca show", CliResult.of("ca", "show", "--json", authority).out());

    var lines = new TreeSet<String>();
    fields.forEach((output, all) -> all.forEach(field -> lines.add(output + ": " + field)));
    NameList.of("json-fields.txt").check(lines);
  }

  private void declareRecords() throws Exception {
    var field = Class.forName("io.cusinart.cli.admin.StatusJson").getDeclaredField("JSON");
    var status =
        (ObjectMapper) requireNonNull(ReflectionSupport.tryToReadFieldValue(field, null).get());
    declare("status", status, "", OperatorReply.Status.class);
    declare("status", status, ".shards", ShardStatus[].class);
    declare("status", status, ".memory", MemoryReport[].class);
    declare("status", status, ".sharedResults", BlockUsage[].class);
    declare("tasks", status, "", OperatorReply.Tasks.class);
    declare("why", status, "", OperatorReply.Explained.class);
    declare("shards", plain, "", ShardStatus[].class);
    declare("heal", plain, "", HealingStatus.class);
    declare("files status", plain, "", StoreStatus.class);
    declare("jobs", plain, "", JobStatus[].class);
    declare("jobs --programs", plain, "", ProgramStatus[].class);
    declare("drill", plain, "", DrillReport.class);
    declare("demo", plain, "", Class.forName("io.cusinart.cli.demo.DemoReport"));
    declare("cluster.json", plain, "", ClusterFile.class);
  }

  private void observeStores() throws IOException {
    run("kvs put k v");
    observe("kvs get", " k");
    observe("kvs scan", "");
    run("state set motto 1 --kind versioned --durable");
    observe("state list", "");
    observe("state conflicts", " motto");
    observe("state delete", " motto");
  }

  private void observeLog() throws IOException {
    String records =
        """
        {"records":[{"text":"a","keyText":"k","timestamp":1,"headers":[{"name":"n","text":"t"}]},{"null_value":true}]}
        """;
    request("PUT", "/logs/a", "{}");
    request("POST", "/logs/a/records", records);
    request("PUT", "/logs/a/groups/g", "{\"offset\":0}");
    for (String path :
        List.of(
            "", "/missing", "/a", "/a/groups/g", "/a/records", "/a/records?text", "/a/records/0")) {
      request("GET", "/logs" + path, "");
    }
    request("GET", "/servers", "");
    observe("log produce", " --log a b");
    for (String action : List.of("create", "consume", "list", "servers")) {
      observe("log " + action, " --log a");
    }
    observe("log group show", " g --log a");
    observe("log group skip", " g 0 --log a");
    observe("log group set", " g first --log a");
    observe("log group set", " h next --create --log a");
    observe("log group delete", " h --log a");
    observe("log backup", " --log a " + directory.resolve("a.backup"));
    observe("log delete", " --log a");
    observe("log restore", " " + directory.resolve("a.backup"));
  }

  private Set<String> fieldsOf(String output) {
    return fields.computeIfAbsent(output, _ -> new TreeSet<>());
  }

  private void declare(String output, ObjectMapper mapper, String path, Class<?> type)
      throws IOException {
    fieldsOf(output).addAll(JsonFields.of(mapper, path, mapper.constructType(type)));
  }

  private void observe(String command, String arguments) throws IOException {
    add(command, run(command + arguments + " --json"));
  }

  private void request(String method, String path, String body) throws IOException {
    add(method + " " + path, call("log", method, path, body));
  }

  /** Adds the printed fields that no declared type has. */
  private void add(String output, String json) throws IOException {
    Set<String> known = fieldsOf(output);
    for (String printed : JsonFields.in(json)) {
      if (known.stream().noneMatch(declared -> JsonFields.matches(declared, printed))) {
        known.add(printed);
      }
    }
  }
}
