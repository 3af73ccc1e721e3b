package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.Receipts.Receipt;
import io.cusinart.sharding.entity.StoreOperation.ForgetMarks;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.Marked;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommit;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommits;
import io.cusinart.sharding.entity.StoreOperation.MarkedStates;
import io.cusinart.sharding.entity.StoreReply.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@linkplain DeliveryMark marks} and {@linkplain DeliveryProgress progress} in one shard. They
 * are receipts that never expire, so snapshots and backups have them. Deterministic; used by the
 * thread that applies commands.
 */
record DeliveryReceipts(EntityTable table) {

  /** Begins the idempotency key of a mark, which therefore is the first receipt of its entity. */
  private static final String MARK = "\0\0delivery ";

  /**
   * Begins the key of a progress. It sorts first and belongs to the first shard, so a backup reads
   * it before the entities, which then have all that it claims.
   */
  private static final String PROGRESS = "!deliveries/";

  private static final long FOREVER_MILLIS = Long.MAX_VALUE / 2;

  /** Limits the states in the reply to a commit, which its session keeps. */
  private static final int MAX_CONFLICT_BYTES = 64 << 10;

  static String markKeyOf(DeliverySource source) {
    return MARK + source.name();
  }

  static boolean isMark(String idempotencyKey) {
    return idempotencyKey.startsWith(MARK);
  }

  static String progressKeyOf(String type, String sourceName) {
    return PROGRESS + EntityDefinition.keyOf(type, sourceName);
  }

  static boolean isProgress(String key) {
    return key.startsWith(PROGRESS);
  }

  /** Adds an item without data for each type in a backup's piece, which undoes its progress. */
  static List<Item> withNotices(List<Item> items) {
    Stream<Item> notices =
        items.stream()
            .filter(Item::isState)
            .map(each -> progressKeyOf(EntityDefinition.typeOf(each.key()), ""))
            .distinct()
            .map(key -> new Item(key, MARK, new byte[0], 0));
    return Stream.concat(items.stream(), notices).toList();
  }

  /** Returns the first of these entities, up to a size. */
  List<Marked> read(String markKey, List<String> keys, int maxBytes) {
    var entities = new ArrayList<Marked>();
    for (int bytes = 0; entities.size() < keys.size() && bytes < maxBytes; ) {
      String key = keys.get(entities.size());
      State state = table.stateOf(key);
      entities.add(new Marked(key, state.version(), state.data(), table.receiptOf(key, markKey)));
      bytes += state.data().length + entities.getLast().mark().length;
    }
    return entities;
  }

  /** Applies each commit whose entity and mark are as it expects, and returns the others. */
  MarkedStates commit(MarkedCommits batch) {
    var conflicts = new ArrayList<String>();
    for (MarkedCommit each : batch.commits()) {
      if (Arrays.equals(table.receiptOf(each.key(), batch.markKey()), each.expectedMark())
          && table.compareAndSet(each.key(), each.expectedVersion(), each.state())) {
        if (each.deletes()) {
          table.delete(each.key());
        }
        put(each.key(), batch.markKey(), each.mark());
      } else {
        conflicts.add(each.key());
      }
    }
    return new MarkedStates(read(batch.markKey(), conflicts, MAX_CONFLICT_BYTES), conflicts);
  }

  private void put(String key, String markKey, byte[] data) {
    table.receipts().add(key, markKey, data, FOREVER_MILLIS);
  }

  void forget(ForgetMarks request) {
    for (Receipt each : table.receipts().below(request.type() + "/")) {
      if (each.idempotencyKey().equals(request.markKey())
          && table.stateOf(each.key()).version() == 0
          && DeliveryMark.isObsolete(each.reply(), request.before())) {
        table.receipts().remove(each);
      }
    }
  }

  /** Restores a mark or a progress, or applies a {@linkplain #withNotices notice}. */
  void restore(Item item, long timeMillis) {
    if (item.data().length == 0) {
      for (Receipt each : List.copyOf(table.receipts().below(item.key()))) {
        if (each.reply().length > 0 && each.reply()[0] == DeliveryProgress.LIVE) {
          put(each.key(), each.idempotencyKey(), withStatus(each.reply(), DeliveryProgress.UNDONE));
        }
      }
      // A replica of version 2 does only this, and the numbers of receipts must agree.
      table.receipts().add(item.key(), item.idempotencyKey(), item.data(), timeMillis);
    } else if (isProgress(item.key())) {
      byte status = (byte) Math.max(item.data()[0], DeliveryProgress.RESTORED);
      put(item.key(), item.idempotencyKey(), withStatus(item.data(), status));
    } else if (table.receiptOf(item.key(), item.idempotencyKey()).length == 0) {
      // A restored state has dropped its marks. An entity that keeps its state keeps them too.
      put(item.key(), item.idempotencyKey(), item.data());
    }
  }

  private static byte[] withStatus(byte[] progress, byte status) {
    byte[] changed = progress.clone();
    changed[0] = status;
    return changed;
  }
}
