package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.StoreClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.LongSupplier;

/**
 * The parts of the server that commands use. Thread-safe.
 *
 * @param clock milliseconds since 1970
 * @param figures describes the server for operators
 */
record CommandContext(
    StoreClient store, RespSettings settings, LongSupplier clock, ServerFigures figures) {

  boolean needsPassword() {
    return !settings.password().isEmpty();
  }

  /** Compares the password in constant time. The only user is {@code default}. */
  boolean accepts(String user, String password) {
    byte[] given = password.getBytes(StandardCharsets.UTF_8);
    byte[] expected = settings.password().getBytes(StandardCharsets.UTF_8);
    return needsPassword() && user.equals("default") && MessageDigest.isEqual(given, expected);
  }

  /**
   * Returns the shard of a key.
   *
   * @throws CommandException if the key is too long
   */
  int shardOf(Bytes key) {
    if (key.length() > settings.maxKeyBytes()) {
      throw CommandException.unsupported(
          "ERR key of %d bytes exceeds the limit of %d (cusinart.kvs.max-key)"
              .formatted(key.length(), settings.maxKeyBytes()));
    }
    return store.shardOf(key);
  }

  /**
   * Returns the shard of all keys of an operation.
   *
   * @throws CommandException if a key is too long, or the keys are in several shards
   */
  int shardOf(Operation.OnKey operation) {
    int shard = shardOf(operation.key());
    if (operation instanceof Operation.OnSeveralKeys several
        && several.keys().stream().anyMatch(key -> shardOf(key) != shard)) {
      throw TransactionPlan.crossSlot();
    }
    return shard;
  }
}
