package io.cusinart.cli.kvs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.kvs.store.BackupCodec;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.sharding.BackupFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A key-value store, reached through the port of any of its nodes. Keys and values are bytes, which
 * travel as base64 in JSON. Thread-safe; all methods block.
 *
 * <p>A change fails with {@link RuntimeFailure.Unavailable} if it was certainly not made, and with
 * {@link RuntimeFailure.Indeterminate} if it may have been.
 */
public final class KvsStore {

  private static final String SERVICE = "kvs";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
  private static final int MAX_SHARD_ATTEMPTS = 6;
  private static final int PIECE_BYTES = 64 * 1_024;
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final OperatorClient node;

  /** Creates a client of the store to which this node belongs. */
  public KvsStore(OperatorClient node) {
    this.node = node;
  }

  /**
   * A value of a key.
   *
   * @param version number that grows with each change of the store
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record VersionedValue(byte[] bytes, long version) {

    /** Returns the value as text; bytes that are not UTF-8 are replaced. */
    public String text() {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  /**
   * The result of a compare-and-set.
   *
   * @param version the new version if it was done, otherwise the one that the key has; 0 if there
   *     is no such key
   */
  public record CompareAndSetResult(boolean done, long version) {}

  /** Returns the value of a key; empty if there is none. */
  public Optional<VersionedValue> get(String key) {
    return value(query("get", parameters(key), Duration.ZERO));
  }

  /**
   * Passes on the value of a key and the value after each change, until the thread is interrupted.
   * Waits while the store is unavailable, unless it is from the start.
   *
   * @param onGap called if changes may have been skipped
   * @param beforeRetry called after each failed request
   * @param unwanted ends the watch if it is true; tested at least every few seconds
   */
  public void watch(
      String key,
      Consumer<Optional<VersionedValue>> listener,
      Runnable onGap,
      Runnable beforeRetry,
      BooleanSupplier unwanted) {
    long revision = -1;
    long version = -1;
    while (!Thread.currentThread().isInterrupted() && !unwanted.getAsBoolean()) {
      JsonNode changes = changesAfter(key, revision, beforeRetry);
      revision = changes.path("revision").asLong(revision);
      if (changes.path("gap").asBoolean()) {
        onGap.run();
      }
      for (JsonNode each : changes.path("values")) {
        if (each.path("version").asLong() != version) {
          listener.accept(value(each));
        }
        version = each.path("version").asLong();
      }
    }
  }

  private JsonNode changesAfter(String key, long revision, Runnable beforeRetry) {
    try {
      return query("changes", parameters(key).put("revision", revision), TIMEOUT);
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failure) {
      if (revision < 0) {
        throw failure;
      }
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      beforeRetry.run();
      return JSON.objectNode();
    }
  }

  private static Optional<VersionedValue> value(JsonNode reply) {
    return reply.path("found").asBoolean()
        ? Optional.of(
            new VersionedValue(bytes(reply.path("value")), reply.path("version").asLong()))
        : Optional.empty();
  }

  /**
   * Sets the value of a key and returns whether the key is new.
   *
   * @param timeToLive time after which the key ends; zero for none
   */
  public boolean put(String key, byte[] value, Duration timeToLive) {
    ObjectNode parameters = parameters(key);
    parameters.put("value", value).put("ttlMillis", timeToLive.toMillis());
    return change("put", parameters).path("created").asBoolean();
  }

  /** Sets the value of a key if it has this version; 0 if there must be no such key. */
  public CompareAndSetResult compareAndSet(String key, long version, byte[] value) {
    ObjectNode parameters = parameters(key);
    parameters.put("value", value).put("version", version);
    JsonNode reply = change("cas", parameters);
    return new CompareAndSetResult(reply.path("done").asBoolean(), reply.path("version").asLong());
  }

  /** Deletes a key and returns whether it was there. */
  public boolean delete(String key) {
    return change("delete", parameters(key)).path("deleted").asBoolean();
  }

  /**
   * Passes on all keys that match a pattern, in no particular order.
   *
   * @param pattern as in Redis: {@code *} and {@code ?} are wildcards
   */
  public void scan(String pattern, Consumer<String> keys) {
    String cursor = "";
    do {
      ObjectNode parameters = JSON.objectNode();
      parameters.put("pattern", pattern).put("cursor", cursor);
      JsonNode page = query("scan", parameters, Duration.ZERO);
      page.path("keys")
          .forEach(each -> keys.accept(new String(bytes(each), StandardCharsets.UTF_8)));
      cursor = page.path("cursor").asText();
    } while (!cursor.isEmpty());
  }

  /** Returns true if the store has no key. */
  public boolean isEmpty() {
    ObjectNode parameters = JSON.objectNode().put("pattern", "*");
    JsonNode page;
    do {
      page = query("scan", parameters, Duration.ZERO);
      parameters.put("cursor", page.path("cursor").asText());
    } while (page.path("keys").isEmpty() && !page.path("cursor").asText().isEmpty());
    return page.path("keys").isEmpty();
  }

  /** Passes on a copy of the store in pieces for {@link #restore}. Each shard is consistent. */
  void backup(BackupFile.Pieces pieces) {
    String cursor = "";
    do {
      cursor = backupShard(cursor, pieces);
    } while (!cursor.isEmpty());
  }

  /**
   * Copies one shard and returns the cursor of the next. Only the leader that began a copy can
   * continue it, so the shard is started over after a failure.
   */
  private String backupShard(String start, BackupFile.Pieces pieces) {
    pieces.mark();
    String cursor = start;
    int failures = 0;
    while (true) {
      try {
        JsonNode page = query("backup", JSON.objectNode().put("cursor", cursor), Duration.ZERO);
        pieces.accept(bytes(page.path("data")));
        cursor = page.path("cursor").asText();
        if (cursor.isEmpty() || page.path("endsShard").asBoolean()) {
          return cursor;
        }
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failure) {
        boolean neverAnswered = cursor.isEmpty() && failures == 0;
        failures++;
        if (neverAnswered || failures == MAX_SHARD_ATTEMPTS) {
          throw failure;
        }
        pieces.reset();
        cursor = start;
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  /** Sets many keys with few requests. */
  void putAll(Map<String, String> values) {
    var piece = new ByteArrayOutputStream();
    values.forEach((key, value) -> {
      var entry = new BackupCodec.BackupEntry(Bytes.of(key), Bytes.of(value), -1, false);
      piece.writeBytes(BackupCodec.join(List.of(BackupCodec.encode(entry))).array());
      if (piece.size() >= PIECE_BYTES) {
        restore(piece.toByteArray());
        piece.reset();
      }
    });
    restore(piece.toByteArray());
  }

  /** Sets the keys of a piece of a copy. */
  void restore(byte[] piece) {
    var _ = change("restore", JSON.objectNode().put("data", piece));
  }

  private static ObjectNode parameters(String key) {
    return JSON.objectNode().put("key", key.getBytes(StandardCharsets.UTF_8));
  }

  private JsonNode query(String verb, ObjectNode parameters, Duration wait) {
    return parse(node.query(SERVICE, verb, parameters.toString(), TIMEOUT.plus(wait)));
  }

  private JsonNode change(String verb, ObjectNode parameters) {
    return parse(node.change(SERVICE, verb, parameters.toString(), TIMEOUT));
  }

  private static JsonNode parse(String json) {
    return CommandJson.readReply(json, JsonNode.class);
  }

  private static byte[] bytes(JsonNode base64) {
    try {
      return base64.isBinary() ? base64.binaryValue() : Base64.getDecoder().decode(base64.asText());
    } catch (IOException | IllegalArgumentException invalid) {
      throw new RuntimeFailure.Invalid(
          "the node has replied with invalid base64 (%s); use the `cusinart` of its version"
              .formatted(invalid.getMessage()));
    }
  }
}
