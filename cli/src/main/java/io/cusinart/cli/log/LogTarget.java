package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.log.internal.client.LogConnection;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a node and a log, and the requests to that node's port. */
final class LogTarget implements AutoCloseable {

  private static final String DEFAULT_NODE = "127.0.0.1:18080";
  private static final Duration TIMEOUT = Duration.ofSeconds(25);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_PERIOD = Duration.ofSeconds(30);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /** The largest body that is sent in one command, which has at most 1 MiB. */
  private static final int MAX_BODY_BYTES = 1_000_000;

  /** A part of a larger body, which fits into a command in base64. */
  private static final int PART_BYTES = MAX_BODY_BYTES / 4 * 3;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  @Mixin private Endpoint endpoint = new Endpoint().orPreset(DEFAULT_NODE);

  @Option(names = "--log", paramLabel = "NAME", description = "Name of the log. Default: default.")
  private @Nullable String log;

  @Option(names = "--json", description = "Prints JSON, as the HTTP interface does.")
  private boolean json;

  private final Supplier<OperatorClient> connector;
  private @Nullable OperatorClient node;
  private boolean answered;
  private Duration retryPeriod = RETRY_PERIOD;
  private @Nullable OtherServers others;

  /** Creates the options of a command. */
  LogTarget() {
    this.connector = () -> endpoint.openClient();
  }

  /** Creates a target for all logs, whose requests go to the nodes of a connector. */
  LogTarget(Supplier<OperatorClient> connector) {
    this.connector = connector;
  }

  static ObjectNode object() {
    return JSON.objectNode();
  }

  boolean json() {
    return json;
  }

  String log() {
    return Objects.requireNonNullElse(log, "default");
  }

  /** Returns the value of {@code --log}, if it was given. */
  Optional<String> namedLog() {
    return Optional.ofNullable(log);
  }

  /** Returns the path of the log, for a command that must not act on the default by accident. */
  List<String> namedPath() {
    if (log == null) {
      throw new IllegalArgumentException("the name of the log is missing; add --log NAME");
    }
    return path();
  }

  List<String> path(String... below) {
    return pathOf(log(), below);
  }

  static List<String> pathOf(String log, String... below) {
    return Stream.concat(Stream.of("logs", log), Stream.of(below)).toList();
  }

  JsonNode get(List<String> path, Map<String, String> parameters) {
    return send("get", path, requestWith(parameters));
  }

  /** Returns the descriptions of all logs with their groups, by name. Retries for up to 30 s. */
  Map<String, JsonNode> listLogs() {
    var logs = new LinkedHashMap<String, JsonNode>();
    retry(false, () -> get(List.of("logs"), Map.of()))
        .path("logs")
        .forEach(each -> logs.put(each.path("name").asText(), each));
    return logs;
  }

  /** Sends a request with the HTTP method {@code post}, {@code put} or {@code delete}. */
  JsonNode change(String method, List<String> path, ObjectNode body) {
    return change(method, path, Map.of(), body);
  }

  JsonNode change(
      String method, List<String> path, Map<String, String> parameters, ObjectNode body) {
    byte[] bytes = body.toString().getBytes(UTF_8);
    if (bytes.length <= MAX_BODY_BYTES) {
      return send(method, path, requestWith(parameters).set("body", body));
    }
    String id = UUID.randomUUID().toString();
    for (int from = 0; from < bytes.length; from += PART_BYTES) {
      byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_BYTES));
      var _ = send("stage", path, object().put("staged", id).put("part", part));
    }
    return send(
        method, path, requestWith(parameters).put("staged", id).put("length", bytes.length));
  }

  private static ObjectNode requestWith(Map<String, String> parameters) {
    ObjectNode request = object();
    parameters.forEach(request.putObject("parameters")::put);
    return request;
  }

  private JsonNode send(String method, List<String> path, ObjectNode request) {
    path.forEach(request.putArray("path")::add);
    if (node == null) {
      node = connector.get();
    }
    String reply =
        method.equals("get")
            ? node.query(LogConnection.NAME, method, request.toString(), TIMEOUT)
            : node.change(LogConnection.NAME, method, request.toString(), TIMEOUT);
    answered = true;
    return CommandJson.readReply(reply, JsonNode.class);
  }

  void setRetryPeriod(Duration period) {
    retryPeriod = period;
  }

  /** Lets retries use any worker that has the log whose description was just received. */
  void enableFailover(JsonNode description) {
    ObjectNode request = requestWith(Map.of());
    path().forEach(request.putArray("path")::add);
    others =
        new OtherServers(
            Objects.requireNonNull(node),
            other -> {
              String reply =
                  other.query(LogConnection.NAME, "get", request.toString(), PROBE_TIMEOUT);
              long id = CommandJson.readReply(reply, JsonNode.class).path("logId").asLong();
              return id == description.path("logId").asLong();
            });
  }

  /**
   * Repeats an idempotent request for the retry period, or for ever, unless no node has ever
   * answered. Fails with {@link RuntimeFailure.Indeterminate} if any attempt did.
   */
  JsonNode retry(boolean forever, Supplier<JsonNode> request) {
    long start = System.nanoTime();
    RuntimeFailure uncertain = null;
    while (true) {
      try {
        return request.get();
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failure) {
        uncertain = failure instanceof RuntimeFailure.Indeterminate ? failure : uncertain;
        if (!answered || (!forever && System.nanoTime() - start > retryPeriod.toNanos())) {
          throw Objects.requireNonNullElse(uncertain, failure);
        }
        close();
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        if (others != null) {
          node = others.connectNext(endpoint::client).orElse(null);
        }
      }
    }
  }

  @Override
  public void close() {
    if (node != null) {
      node.close();
      node = null;
    }
    endpoint.closeTunnels();
  }
}
