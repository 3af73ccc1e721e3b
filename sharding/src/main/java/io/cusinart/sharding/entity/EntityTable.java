package io.cusinart.sharding.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreCommand.Save;
import io.cusinart.sharding.entity.StoreCommand.Update;
import io.cusinart.sharding.entity.StoreOperation.BatchCommit;
import io.cusinart.sharding.entity.StoreOperation.BatchRequest;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.Count;
import io.cusinart.sharding.entity.StoreOperation.Counts;
import io.cusinart.sharding.entity.StoreOperation.Delete;
import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.ForgetMarks;
import io.cusinart.sharding.entity.StoreOperation.Ids;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.KeyedReply;
import io.cusinart.sharding.entity.StoreOperation.KeyedRequest;
import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.ListDue;
import io.cusinart.sharding.entity.StoreOperation.ListIds;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommit;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommits;
import io.cusinart.sharding.entity.StoreOperation.Page;
import io.cusinart.sharding.entity.StoreOperation.ReadForBatch;
import io.cusinart.sharding.entity.StoreOperation.ReadMarked;
import io.cusinart.sharding.entity.StoreOperation.ReadUnlessHosted;
import io.cusinart.sharding.entity.StoreOperation.Refusal;
import io.cusinart.sharding.entity.StoreOperation.Restore;
import io.cusinart.sharding.entity.StoreReply.Conflict;
import io.cusinart.sharding.entity.StoreReply.Refused;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.entity.StoreReply.Saved;
import io.cusinart.sharding.entity.StoreReply.State;
import io.cusinart.sharding.internal.storage.SnapshotBytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The replicated data of one shard: states by key, and receipts. Deterministic. One thread applies
 * commands and answers queries; any may look up single entities and sizes.
 */
final class EntityTable {

  /** Estimated heap for the objects and map nodes of a state; a receipt needs twice as much. */
  private static final int OVERHEAD_BYTES = 128;

  private static final int PAGE_BYTES = 256 * 1_024;

  /** Begins the part of a snapshot that follows the states. */
  private static final int EXTENDED_SNAPSHOT = 1;

  private final NavigableMap<String, State> states = new ConcurrentSkipListMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final Receipts receipts = new Receipts();
  private final DueIndex dueIndex = new DueIndex();
  private final AtomicLong stateBytes = new AtomicLong();

  /**
   * The highest version of any deleted entity. New entities start above it, so that an update of a
   * deleted entity never matches its successor (the ABA problem). No tombstones are needed.
   */
  private long versionFloor;

  State stateOf(String key) {
    return states.getOrDefault(key, State.NONE);
  }

  /** Returns the reply that is stored for an idempotency key; empty if there is none. */
  byte[] receiptOf(String key, String idempotencyKey) {
    return receipts.find(key, idempotencyKey).map(Receipts.Receipt::reply).orElse(new byte[0]);
  }

  Receipts receipts() {
    return receipts;
  }

  DeliveryReceipts deliveries() {
    return new DeliveryReceipts(this);
  }

  DueIndex dueIndex() {
    return dueIndex;
  }

  long sizeBytes() {
    return stateBytes.get() + receipts.sizeBytes();
  }

  static long sizeOf(String key, String idempotencyKey, byte[] data) {
    long overhead =
        idempotencyKey.isEmpty()
            ? OVERHEAD_BYTES + DueIndex.sizeOf(key, data)
            : 2L * OVERHEAD_BYTES;
    return data.length == 0
        ? 0
        : overhead + 2L * (key.length() + idempotencyKey.length()) + data.length;
  }

  /** Returns the memory that a command would add. A deletion's own receipt is not counted. */
  long growthOf(StoreCommand command) {
    return switch (command) {
      case Save save -> growthOf(save.key(), StoreOperation.NO_KEY, save.state());
      case Update update -> growthOf(update.key(), StoreOperation.NO_KEY, update.state());
      case Commit commit
          when commit.deletes()
              && (commit.expectedVersion() > 0 || commit.idempotencyKey().isEmpty()) ->
          0;
      case Commit commit ->
          growthOf(commit.key(), StoreOperation.NO_KEY, commit.state())
              + growthOf(commit.key(), commit.idempotencyKey(), commit.reply());
      case BatchCommit batch ->
          growthOf(batch.commit().simplify())
              + batch.receipts().stream()
                  .mapToLong(each -> growthOf(batch.key(), each.idempotencyKey(), each.reply()))
                  .sum();
      case MarkedCommits(String markKey, List<MarkedCommit> commits) ->
          commits.stream().mapToLong(each -> growthOf(markKey, each)).sum();
      case Restore(List<Item> items) ->
          items.stream()
              .mapToLong(each -> growthOf(each.key(), each.idempotencyKey(), each.data()))
              .sum();
      default -> 0;
    };
  }

  /** A progress is not counted, so that a full shard still gets the records that delete. */
  private long growthOf(String markKey, MarkedCommit commit) {
    return DeliveryReceipts.isProgress(commit.key())
            || (commit.deletes() && commit.expectedVersion() > 0)
        ? 0
        : growthOf(commit.key(), StoreOperation.NO_KEY, commit.state())
            + growthOf(commit.key(), markKey, commit.mark());
  }

  private long growthOf(String key, String idempotencyKey, byte[] data) {
    byte[] before = idempotencyKey.isEmpty() ? stateOf(key).data() : receiptOf(key, idempotencyKey);
    return data.length == 0
        ? 0
        : sizeOf(key, idempotencyKey, data) - sizeOf(key, idempotencyKey, before);
  }

  StoreReply apply(StoreCommand command, long timeMillis) {
    receipts.removeExpired(timeMillis);
    return switch (command) {
      case Update(String key, long version, byte[] state, byte[] reply) ->
          compareAndSet(key, version, state) ? new Replied(reply) : new Conflict();
      case Save(String key, long version, byte[] state) ->
          compareAndSet(key, version, state) ? new Saved(version + 1) : stateOf(key);
      case Commit commit ->
          replay(commit.key(), commit.idempotencyKey()).orElseGet(() -> commit(commit, timeMillis));
      case BatchCommit batch -> commit(batch, timeMillis);
      case MarkedCommits batch -> new Replied(deliveries().commit(batch).encode());
      case ForgetMarks request -> {
        deliveries().forget(request);
        yield new Replied(new byte[0]);
      }
      case KeyedRequest request ->
          replay(request.key(), request.idempotencyKey()).orElse(State.NONE);
      case Delete(String key) -> new Replied(delete(key) ? new byte[] {1} : new byte[0]);
      case Restore(List<Item> items) -> restore(items, timeMillis);
      case Refusal refusal -> new Refused(refusal);
      case Request _,
          Count _,
          ListIds _,
          Export _,
          ListDue _,
          LeaseDue _,
          ReadUnlessHosted _,
          BatchRequest _,
          ReadForBatch _,
          ReadMarked _ ->
          State.NONE;
    };
  }

  private Optional<StoreReply> replay(String key, String idempotencyKey) {
    return receipts.find(key, idempotencyKey).map(receipt -> new Replied(receipt.reply()));
  }

  private StoreReply commit(Commit commit, long timeMillis) {
    if (!compareAndSet(commit.key(), commit.expectedVersion(), commit.state())) {
      return new Conflict();
    }
    if (commit.deletes()) {
      delete(commit.key());
    }
    if (!commit.idempotencyKey().isEmpty()) {
      receipts.add(
          commit.key(),
          commit.idempotencyKey(),
          commit.reply(),
          timeMillis + commit.retentionMillis());
    }
    return new Replied(commit.reply());
  }

  private StoreReply commit(BatchCommit batch, long timeMillis) {
    boolean repeats =
        batch.receipts().stream()
            .anyMatch(each -> receipts.find(batch.key(), each.idempotencyKey()).isPresent());
    StoreReply reply = repeats ? new Conflict() : commit(batch.commit(), timeMillis);
    if (reply instanceof Replied) {
      long expiryMillis = timeMillis + batch.retentionMillis();
      for (KeyedReply each : batch.receipts()) {
        receipts.add(batch.key(), each.idempotencyKey(), each.reply(), expiryMillis);
      }
    }
    return reply;
  }

  /** A restored state drops the receipts of the commands that it undoes; its own ones follow it. */
  private StoreReply restore(List<Item> items, long timeMillis) {
    for (Item each : items) {
      if (each.isState()) {
        receipts.removeAll(each.key());
        compareAndSet(each.key(), stateOf(each.key()).version(), each.data());
      } else if (DeliveryReceipts.isMark(each.idempotencyKey())) {
        deliveries().restore(each, timeMillis);
      } else {
        receipts.add(
            each.key(), each.idempotencyKey(), each.data(), timeMillis + each.retentionMillis());
      }
    }
    return new Replied(new byte[0]);
  }

  /**
   * Returns whether an entity has the expected version, and if so stores a state that is not empty.
   */
  boolean compareAndSet(String key, long expectedVersion, byte[] state) {
    boolean current = stateOf(key).version() == expectedVersion;
    if (current && state.length > 0) {
      put(key, new State((expectedVersion == 0 ? versionFloor : expectedVersion) + 1, state));
    }
    return current;
  }

  private void put(String key, State state) {
    stateBytes.addAndGet(growthOf(key, StoreOperation.NO_KEY, state.data()));
    dueIndex.put(key, state);
    if (states.put(key, state) == null) {
      counts.merge(EntityDefinition.typeOf(key), 1L, Long::sum);
    }
  }

  boolean delete(String key) {
    State deleted = states.remove(key);
    if (deleted != null) {
      dueIndex.remove(key);
      versionFloor = Math.max(versionFloor, deleted.version());
      stateBytes.addAndGet(-sizeOf(key, StoreOperation.NO_KEY, deleted.data()));
      counts.computeIfPresent(
          EntityDefinition.typeOf(key), (_, count) -> count == 1 ? null : count - 1);
    }
    return deleted != null;
  }

  Counts count() {
    return new Counts(new TreeMap<>(counts));
  }

  Ids list(ListIds query) {
    String prefix = EntityDefinition.keyOf(query.type(), "");
    return new Ids(
        states.tailMap(prefix + query.from()).keySet().stream()
            .takeWhile(key -> key.startsWith(prefix))
            .limit(query.limit())
            .map(EntityDefinition::idOf)
            .toList());
  }

  /**
   * Returns the next items of a backup: each state, followed by the receipts of the commands that
   * it includes. The position is in the query, so a backup survives a change of leader.
   */
  Page export(Export start, long timeMillis) {
    var items = new ArrayList<Item>();
    Export position = start;
    for (long size = 0; size < PAGE_BYTES || isBeforeMark(position); ) {
      Iterator<Receipts.Receipt> rest =
          receipts.after(position.key(), position.idempotencyKey()).iterator();
      Item item;
      boolean included;
      if (rest.hasNext()) {
        Receipts.Receipt receipt = rest.next();
        item =
            new Item(
                receipt.key(),
                receipt.idempotencyKey(),
                receipt.reply(),
                receipt.expiryMillis() - timeMillis);
        included = receipt.number() <= position.lastReceipt();
        position = new Export(item.key(), item.idempotencyKey(), position.lastReceipt());
      } else {
        Optional<String> key = keyAfter(position.key());
        if (key.isEmpty()) {
          return new Page(items, null);
        }
        item = new Item(key.get(), StoreOperation.NO_KEY, stateOf(key.get()).data(), 0);
        included = item.data().length > 0;
        position = new Export(item.key(), StoreOperation.NO_KEY, receipts.lastNumber());
      }
      if (included) {
        items.add(item);
      }
      size += item.sizeBytes();
    }
    return new Page(items, position);
  }

  /** A mark changes with its state, so a page does not end between them. */
  private boolean isBeforeMark(Export position) {
    Iterator<Receipts.Receipt> rest =
        receipts.after(position.key(), position.idempotencyKey()).iterator();
    return rest.hasNext() && DeliveryReceipts.isMark(rest.next().idempotencyKey());
  }

  private Optional<String> keyAfter(String key) {
    return Stream.concat(Stream.ofNullable(states.higherKey(key)), receipts.keyAfter(key).stream())
        .min(Comparator.naturalOrder());
  }

  /** Returns a snapshot, which has only the states until a deletion or a receipt occurs. */
  ReplicatedStateMachine.Snapshot snapshot() {
    var copy = new TreeMap<>(states);
    long floor = versionFloor;
    boolean extended = floor > 0 || receipts.lastNumber() > 0;
    ReplicatedStateMachine.Snapshot ofReceipts = receipts.snapshot();
    return target -> {
      var data = new DataOutputStream(target);
      data.writeInt(copy.size());
      for (Map.Entry<String, State> each : copy.entrySet()) {
        writeBytes(each.getKey().getBytes(UTF_8), data);
        data.writeLong(each.getValue().version());
        writeBytes(each.getValue().data(), data);
      }
      if (extended) {
        data.writeByte(EXTENDED_SNAPSHOT);
        data.writeLong(floor);
        ofReceipts.writeTo(data);
      }
      data.flush();
    };
  }

  static EntityTable readFrom(InputStream snapshot) throws IOException {
    var data = new DataInputStream(snapshot);
    var table = new EntityTable();
    for (int i = data.readInt(); i > 0; i--) {
      String key = new String(readBytes(data), UTF_8);
      long version = data.readLong();
      table.put(key, new State(version, readBytes(data)));
    }
    int format = data.read();
    if (format == EXTENDED_SNAPSHOT) {
      table.versionFloor = data.readLong();
      table.receipts.readFrom(data);
    } else if (format >= 0) {
      throw new IOException("the entities were written by a newer version; start that one");
    }
    return table;
  }

  static void writeBytes(byte[] bytes, DataOutputStream target) throws IOException {
    target.writeInt(bytes.length);
    target.write(bytes);
  }

  static byte[] readBytes(DataInputStream source) throws IOException {
    return SnapshotBytes.read(source);
  }
}
