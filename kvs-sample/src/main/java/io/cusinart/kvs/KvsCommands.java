package io.cusinart.kvs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Admin;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.ScanCursor;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles the commands of {@code cusinart kvs} on a node. Keys and values travel in base64, because
 * they are bytes. Thread-safe.
 */
final class KvsCommands implements Admin.Handler {

  static final String SERVICE = "kvs";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> CHANGES = Set.of("put", "cas", "delete", "restore");
  private static final Duration MAX_WATCH = Duration.ofSeconds(30);

  /** Time after which the tool gets a reply without changes. */
  private static final Duration IDLE_REPLY = Duration.ofSeconds(5);

  private final KvsClient client;
  private final KvsBackup backup;

  KvsCommands(KvsClient client) {
    this.client = client;
    this.backup = new KvsBackup(client);
  }

  @Override
  public boolean changes(String verb) {
    return CHANGES.contains(verb);
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    JsonNode parameters = parse(command.json());
    CompletionStage<ObjectNode> reply =
        switch (command.verb()) {
          case "get" -> client.get(bytes(parameters, "key")).thenApply(KvsCommands::describe);
          case "watch" -> watch(parameters);
          case "changes" ->
              awaitChanges(
                  bytes(parameters, "key"),
                  parameters.path("revision").asLong(KvsWatch.START),
                  System.nanoTime() + IDLE_REPLY.toNanos());
          case "put" -> put(parameters);
          case "cas" -> compareAndSet(parameters);
          case "delete" ->
              client
                  .delete(bytes(parameters, "key"))
                  .thenApply(deleted -> JSON.createObjectNode().put("deleted", deleted));
          case "scan" -> scan(parameters);
          case "backup" ->
              backup
                  .next(parameters.path("cursor").asText())
                  .thenApply(piece ->
                      JSON.createObjectNode()
                          .put("data", base64(piece.data()))
                          .put("cursor", piece.cursor())
                          .put("endsShard", piece.endsShard()));
          case "restore" ->
              backup
                  .restore(bytes(parameters, "data"))
                  .thenApply(keys -> JSON.createObjectNode().put("keys", keys));
          default ->
              throw new RuntimeFailure.Invalid(
                  "the key-value store does not know [%s]; it knows get, put, cas, delete, scan, watch, changes, backup, restore"
                      .formatted(command.verb()));
        };
    return reply.thenApply(ObjectNode::toString);
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException malformed) {
      throw new RuntimeFailure.Invalid(
          "the parameters are no JSON: " + malformed.getOriginalMessage());
    }
  }

  private static Bytes bytes(JsonNode parameters, String name) {
    try {
      return Bytes.of(Base64.getDecoder().decode(parameters.path(name).asText()));
    } catch (IllegalArgumentException malformed) {
      throw new RuntimeFailure.Invalid(
          "parameter %s must be base64: %s".formatted(name, malformed.getMessage()));
    }
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.array());
  }

  private static ObjectNode describe(Optional<KvsValue> value) {
    ObjectNode reply = JSON.createObjectNode().put("found", value.isPresent());
    value.ifPresent(found -> {
      reply.put("value", base64(found.bytes())).put("version", found.version());
      found.remaining().ifPresent(rest -> reply.put("remainingMillis", rest.toMillis()));
    });
    return reply;
  }

  private CompletionStage<ObjectNode> watch(JsonNode parameters) {
    Duration timeout = Duration.ofMillis(Math.max(0, parameters.path("timeoutMillis").asLong()));
    return client
        .awaitChange(
            bytes(parameters, "key"),
            parameters.path("version").asLong(),
            timeout.compareTo(MAX_WATCH) < 0 ? timeout : MAX_WATCH)
        .thenApply(KvsCommands::describe);
  }

  private CompletionStage<ObjectNode> awaitChanges(Bytes key, long revision, long deadlineNanos) {
    return KvsWatch.read(client, key, revision)
        .thenCompose(changes -> {
          var left = Duration.ofNanos(deadlineNanos - System.nanoTime());
          if (changes.values().isEmpty() && left.isPositive()) {
            return KvsWatch.awaitChange(client, key, changes.revision(), left)
                .thenCompose(_ -> awaitChanges(key, changes.revision(), deadlineNanos));
          }
          ObjectNode reply = JSON.createObjectNode().put("revision", changes.revision());
          if (changes.gap()) {
            reply.put("gap", true);
          }
          var values = reply.putArray("values");
          changes.values().forEach(each -> values.add(describe(each)));
          return CompletableFuture.completedStage(reply);
        });
  }

  private CompletionStage<ObjectNode> put(JsonNode parameters) {
    long ttlMillis = parameters.path("ttlMillis").asLong();
    Lifetime lifetime = ttlMillis > 0 ? Lifetime.ofMillis(ttlMillis) : Lifetime.UNLIMITED;
    return client
        .put(bytes(parameters, "key"), bytes(parameters, "value"), Condition.NONE, lifetime)
        .thenApply(update ->
            JSON.createObjectNode()
                .put("created", update.created())
                .put("version", update.version()));
  }

  private CompletionStage<ObjectNode> compareAndSet(JsonNode parameters) {
    return client
        .compareAndSet(
            bytes(parameters, "key"),
            parameters.path("version").asLong(),
            bytes(parameters, "value"))
        .thenApply(update ->
            JSON.createObjectNode().put("done", update.done()).put("version", update.version()));
  }

  private CompletionStage<ObjectNode> scan(JsonNode parameters) {
    String text = parameters.path("cursor").asText();
    ScanCursor cursor = text.isEmpty() ? ScanCursor.START : client.parseCursor(text);
    return client
        .scan(parameters.path("pattern").asText(), cursor)
        .thenApply(KvsCommands::describe);
  }

  private static ObjectNode describe(KeyScan.Page page) {
    ObjectNode reply = JSON.createObjectNode();
    var keys = reply.putArray("keys");
    page.keys().forEach(key -> keys.add(base64(key)));
    return reply.put("cursor", page.next().isStart() ? "" : page.next().toString());
  }

  /** Returns a failed stage instead of throwing. */
  static <T> CompletionStage<T> invalid(String message) {
    return CompletableFuture.failedStage(new RuntimeFailure.Invalid(message));
  }
}
