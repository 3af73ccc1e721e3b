package io.cusinart.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.kvs.store.BackupCodec;
import io.cusinart.kvs.store.BackupCodec.BackupEntry;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.OperationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Copies a store to a file and back, in pieces. The copy of each shard shows one moment.
 * Thread-safe.
 *
 * <p>If the leader of a shard changes, the copy of that shard fails, and {@code cusinart kvs
 * backup} repeats it up to five times. A backup records every expiry as a time. A restore skips the
 * keys that have expired since, and gives the others new versions.
 */
final class KvsBackup {

  /** Bytes of the value of an entry that one piece contains at most. */
  private static final int MAX_PART_BYTES = 512 * 1_024;

  private static final Pattern CURSOR =
      Pattern.compile("(\\d{1,4})-(\\d{1,18})-([0-9a-f]{1,16})-(\\d{1,9})");

  /**
   * A piece of a backup.
   *
   * @param cursor cursor for the next piece; empty after the last
   */
  record Piece(Bytes data, String cursor) {

    boolean endsShard() {
      return Place.parse(cursor).revision() == 0;
    }
  }

  /**
   * A place in the backup.
   *
   * @param revision the moment that the copy of the shard shows; 0 at its beginning
   * @param hash hash from which the shard goes on
   * @param offset bytes of the first value that earlier pieces contain
   */
  private record Place(int shard, long revision, long hash, int offset) {

    static Place parse(String cursor) {
      if (cursor.isEmpty()) {
        return new Place(0, 0, 0, 0);
      }
      Matcher matcher = CURSOR.matcher(cursor);
      if (!matcher.matches()) {
        throw new RuntimeFailure.Invalid("[%s] is no cursor of a backup".formatted(cursor));
      }
      return new Place(
          Integer.parseInt(matcher.group(1)),
          Long.parseLong(matcher.group(2)),
          Long.parseUnsignedLong(matcher.group(3), 16),
          Integer.parseInt(matcher.group(4)));
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%d-%d-%s-%d", shard, revision, Long.toHexString(hash), offset);
    }
  }

  private final KvsClient client;

  KvsBackup(KvsClient client) {
    this.client = client;
  }

  /** Returns the next piece. An empty cursor begins a backup. */
  CompletionStage<Piece> next(String cursor) {
    Place place = Place.parse(cursor);
    if (place.shard() >= client.shards()) {
      return KvsCommands.invalid("[%s] is a cursor of another store".formatted(cursor));
    }
    return client
        .send(place.shard(), new Operation.Export(place.revision(), place.hash()))
        .thenApply(result -> toPiece(place, result));
  }

  private Piece toPiece(Place place, OperationResult result) {
    if (!result.done()) {
      throw new RuntimeFailure.Unavailable(
          "shard %d has another leader than when its copy began; start the backup again"
              .formatted(place.shard()),
          Duration.ofSeconds(1));
    }
    List<BackupEntry> entries = result.keys().stream().map(BackupCodec::decode).toList();
    if (entries.size() == 1 && entries.getFirst().value().length() > MAX_PART_BYTES) {
      return part(place, entries.getFirst(), result);
    }
    return new Piece(BackupCodec.join(result.keys()), cursorAfter(place, result));
  }

  /** Returns a part of a value that does not fit into one piece. */
  private Piece part(Place place, BackupEntry entry, OperationResult result) {
    int to = Math.min(entry.value().length(), place.offset() + MAX_PART_BYTES);
    Bytes data = BackupCodec.join(List.of(BackupCodec.encode(entry.part(place.offset(), to))));
    String cursor =
        to < entry.value().length()
            ? new Place(place.shard(), result.version(), place.hash(), to).toString()
            : cursorAfter(place, result);
    return new Piece(data, cursor);
  }

  private String cursorAfter(Place place, OperationResult result) {
    if (result.number() != 0) {
      return new Place(place.shard(), result.version(), result.number(), 0).toString();
    }
    int next = place.shard() + 1;
    return next == client.shards() ? "" : new Place(next, 0, 0, 0).toString();
  }

  /** Stores the entries of a piece that have not expired, and returns their number. */
  CompletionStage<Integer> restore(Bytes data) {
    List<BackupEntry> entries;
    try {
      entries = BackupCodec.split(data);
    } catch (ProtocolFailure malformed) {
      return KvsCommands.invalid("this is no backup of a store: " + malformed.getMessage());
    }
    var stored = new ArrayList<CompletableFuture<?>>();
    long nowMillis = client.store().scheduler().currentTimeMillis();
    for (BackupEntry each : entries) {
      if (each.expiresAtMillis() != 0 && each.expiresAtMillis() <= nowMillis) {
        continue;
      }
      stored.add(
          (each.continued() ? append(each) : client.run(toOperation(each))).toCompletableFuture());
    }
    return CompletableFuture.allOf(stored.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> stored.size());
  }

  /** Adds a part of a value, unless the key has expired or was deleted since the part before. */
  private CompletionStage<?> append(BackupEntry part) {
    return client
        .get(part.key())
        .thenCompose(found -> {
          if (found.isEmpty()) {
            return CompletableFuture.completedStage(false);
          }
          byte[] head = found.get().bytes().array();
          byte[] joined = Arrays.copyOf(head, head.length + part.value().length());
          System.arraycopy(part.value().array(), 0, joined, head.length, part.value().length());
          return client
              .compareAndSet(part.key(), found.get().version(), Bytes.of(joined))
              .thenApply(KvsUpdate::done);
        });
  }

  private static Operation.OnKey toOperation(BackupEntry entry) {
    return new Operation.Put(entry.key(), entry.value(), Condition.NONE, lifetimeOf(entry), false);
  }

  private static Lifetime lifetimeOf(BackupEntry entry) {
    if (entry.expiresAtMillis() != 0) {
      return Lifetime.until(entry.expiresAtMillis());
    }
    return entry.remainingMillis() < 0
        ? Lifetime.UNLIMITED
        : Lifetime.ofMillis(entry.remainingMillis());
  }
}
