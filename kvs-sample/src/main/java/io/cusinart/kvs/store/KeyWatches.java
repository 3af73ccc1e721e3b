package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtocolFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The watches that wait on a replica for a change of their key. They are only woken; their clients
 * then read the changes. Not thread-safe.
 *
 * <p>A watch is the revision that its client has read (8 bytes), and then the key.
 */
final class KeyWatches {

  private static final int MIN_PRUNE_COUNT = 1_024;

  private final Map<Bytes, List<CompletableFuture<byte[]>>> waiting = new HashMap<>();

  /** The revision up to which watches were woken, and the one at which all were. */
  private long wokenRevision;

  private long oldestRevision;
  private int count;
  private int pruneCount = MIN_PRUNE_COUNT;

  static byte[] encode(Bytes key, long revision) {
    return ByteBuffer.allocate(Long.BYTES + key.length())
        .putLong(revision)
        .put(key.array())
        .array();
  }

  CompletionStage<byte[]> add(byte[] watch, Keyspace keys) {
    if (watch.length < Long.BYTES) {
      throw new ProtocolFailure("%d bytes are no watch of a key".formatted(watch.length));
    }
    long revision = ByteBuffer.wrap(watch).getLong();
    Bytes key = Bytes.of(Arrays.copyOfRange(watch, Long.BYTES, watch.length));
    var changed = new CompletableFuture<byte[]>();
    long unread = Math.max(0, keys.revision() - revision);
    if (!keys.history().coversEasily(unread) || !keys.history().changesOf(key, unread).isEmpty()) {
      wake(List.of(changed));
      return changed;
    }
    if (waiting.isEmpty()) {
      wokenRevision = keys.revision();
      oldestRevision = keys.revision();
    }
    oldestRevision = Math.min(oldestRevision, revision);
    waiting.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(changed);
    if (++count >= pruneCount) {
      prune();
    }
    return changed;
  }

  /** Drops the watches whose clients no longer wait. */
  private void prune() {
    waiting.values().forEach(each -> each.removeIf(CompletableFuture::isDone));
    waiting.values().removeIf(List::isEmpty);
    count = waiting.values().stream().mapToInt(List::size).sum();
    pruneCount = Math.max(MIN_PRUNE_COUNT, 2 * count);
  }

  /**
   * Wakes the watches of the keys that have changed. Wakes all of them well before the history
   * loses their revision, since their clients would otherwise see a gap.
   */
  void onApplied(Keyspace keys) {
    if (waiting.isEmpty() || keys.revision() == wokenRevision) {
      return;
    }
    Optional<List<Bytes>> changed =
        keys.history().coversEasily(keys.revision() - oldestRevision)
            ? keys.history().keysOf(keys.revision() - wokenRevision)
            : Optional.empty();
    wokenRevision = keys.revision();
    for (Bytes key : changed.orElseGet(() -> List.copyOf(waiting.keySet()))) {
      wake(Objects.requireNonNullElse(waiting.remove(key), List.of()));
    }
  }

  private static void wake(List<CompletableFuture<byte[]>> watches) {
    watches.forEach(each -> each.complete(new byte[1]));
  }
}
