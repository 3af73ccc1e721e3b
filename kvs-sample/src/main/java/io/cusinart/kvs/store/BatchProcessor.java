package io.cusinart.kvs.store;

import io.cusinart.kvs.store.BatchReply.Status;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.StoreBatch.Limits;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Carries out batches on the keys of one shard. Not thread-safe.
 *
 * <p>A key that has expired is absent for every operation, although it may still be stored.
 * Commands remove such keys, the earliest first. A query that meets one must be sent again as a
 * command: otherwise a new leader, whose time may be a little earlier, could show the key again.
 */
final class BatchProcessor {

  /** Replies end after this size, unless the batch is atomic. */
  private static final int REPLY_BYTES = 1 << 20;

  private static final int MAX_ATOMIC_REPLY_BYTES = 8 << 20;
  private static final int MAX_REMOVED = 10_000;
  private static final int POSITION_SHIFT = Long.SIZE - Operation.Scan.POSITION_BITS;

  private final Keyspace keys;
  private final ExportViews exports;
  private ShardTime time = new ShardTime(0, 0);
  private Limits limits = Limits.NONE;
  private boolean metExpired;
  private boolean querying;

  BatchProcessor(Keyspace keys) {
    this.keys = keys;
    this.exports = new ExportViews(keys);
  }

  BatchReply apply(StoreRequest request, ShardTime now) {
    begin(request.batch(), now);
    keys.raiseCommandVersion(request.version());
    exports.removeUnused(now);
    keys.removeExpired(now, MAX_REMOVED);
    return process(request);
  }

  BatchReply query(StoreRequest request, ShardTime now) {
    if (!request.batch().readOnly()) {
      return BatchReply.of(Status.SEND_AS_COMMAND);
    }
    begin(request.batch(), now);
    querying = true;
    BatchReply reply = process(request);
    return metExpired ? BatchReply.of(Status.SEND_AS_COMMAND) : reply;
  }

  private void begin(StoreBatch batch, ShardTime now) {
    time = now;
    limits = batch.limits();
    metExpired = false;
    querying = false;
  }

  private BatchReply process(StoreRequest request) {
    Status status = check(request);
    if (status != Status.DONE) {
      return BatchReply.of(status);
    }
    StoreBatch batch = request.batch();
    var results = new ArrayList<OperationResult>(batch.operations().size());
    int bytes = 0;
    for (Operation each : batch.operations()) {
      OperationResult result = process(each);
      results.add(result);
      bytes += result.sizeBytes();
      if (bytes > REPLY_BYTES && !batch.atomic()) {
        break;
      }
    }
    return new BatchReply(Status.DONE, results);
  }

  /** Returns the reason to refuse a whole batch, or {@code DONE}. */
  private Status check(StoreRequest request) {
    StoreBatch batch = request.batch();
    for (StoreBatch.Watched each : batch.watched()) {
      if (hasChanged(each)) {
        return Status.CONFLICT;
      }
    }
    if (!batch.atomic()) {
      return Status.DONE;
    }
    if (request.version() == 0) {
      return maxReplyBytes(batch) > MAX_ATOMIC_REPLY_BYTES ? Status.REPLY_TOO_LARGE : Status.DONE;
    }
    return dryRun(batch);
  }

  private boolean hasChanged(StoreBatch.Watched watched) {
    StoredEntry entry = find(watched.key());
    return versionOf(entry) != watched.version()
        || (entry != null
            && watched.expiryChanges() != StoreBatch.Watched.ANY_EXPIRY
            && watched.expiryChanges() != entry.expiryChanges);
  }

  /**
   * Runs a batch on a copy of its keys. Returns the first limit that it exceeds, or {@code DONE}.
   */
  private Status dryRun(StoreBatch batch) {
    var copy = new BatchProcessor(keys.copyOf(batch.keys()));
    copy.begin(batch, time);
    long replyBytes = 0;
    for (Operation each : batch.operations()) {
      OperationResult result = copy.process(each);
      if (result.status() == OperationResult.Status.FULL) {
        return Status.FULL;
      }
      if (result.status() == OperationResult.Status.TOO_LARGE) {
        return Status.VALUE_TOO_LARGE;
      }
      Bytes value = result.value();
      replyBytes += value == null ? 0 : value.length();
      if (replyBytes > MAX_ATOMIC_REPLY_BYTES) {
        return Status.REPLY_TOO_LARGE;
      }
    }
    return Status.DONE;
  }

  /** Returns a size that the values in the reply will not exceed. */
  private long maxReplyBytes(StoreBatch batch) {
    long total = 0;
    Map<Bytes, Long> written = new HashMap<>();
    for (Operation each : batch.operations()) {
      if (each instanceof Operation.OnKey onKey) {
        long length = written.computeIfAbsent(onKey.key(), this::lengthOf);
        total += onKey.returnsValue() ? length : 0;
        if (each instanceof Operation.Put put) {
          written.merge(put.key(), (long) put.value().length(), Math::max);
        } else if (each instanceof Operation.Append append) {
          written.merge(append.key(), (long) append.suffix().length(), Long::sum);
        }
      }
    }
    return total;
  }

  private long lengthOf(Bytes key) {
    StoredEntry entry = find(key);
    return entry == null ? 0 : entry.value.length;
  }

  private OperationResult process(Operation operation) {
    return switch (operation) {
      case Operation.Get get -> describe(find(get.key()), get.returnsValue());
      case Operation.Put put -> put(put);
      case Operation.Delete delete -> delete(delete);
      case Operation.Increment increment -> increment(increment);
      case Operation.IncrementDecimal increment -> incrementDecimal(increment);
      case Operation.Append append -> append(append);
      case Operation.Expire expire -> expire(expire);
      case Operation.Copy copy -> copy(copy);
      case Operation.PutIfAllAbsent all -> putIfAllAbsent(all);
      case Operation.Scan scan -> scan(scan);
      case Operation.Count count -> count(count);
      case Operation.Changes changes ->
          querying ? changes(changes) : OperationResult.of(OperationResult.Status.ABSENT);
      case Operation.MemoryUsage _ -> OperationResult.number(keys.bytes());
      case Operation.Clear _ -> clear();
      case Operation.Export export ->
          querying
              ? exports.export(export, time)
              : OperationResult.of(OperationResult.Status.ABSENT);
    };
  }

  /** Returns the entry of a key unless it has expired. */
  private @Nullable StoredEntry find(Bytes key) {
    StoredEntry entry = keys.get(key);
    if (entry != null && entry.expiredAt(time)) {
      metExpired = true;
      if (entry.absolute && !querying) {
        // The wall clock can go backwards, and the key must not reappear.
        keys.remove(entry);
      }
      return null;
    }
    return entry;
  }

  private static long versionOf(@Nullable StoredEntry entry) {
    return entry == null ? 0 : entry.version;
  }

  private static @Nullable Bytes valueOf(@Nullable StoredEntry entry, boolean wanted) {
    return entry == null || !wanted ? null : Bytes.of(entry.value);
  }

  /** Lists changes as the log has them, so an expired key is there until a command removes it. */
  private OperationResult changes(Operation.Changes wanted) {
    long revisions = keys.revision() - wanted.after();
    boolean known = keys.history().covers(revisions);
    List<Optional<StoredEntry>> entries =
        known
            ? keys.history().changesOf(wanted.key(), revisions)
            : List.of(Optional.ofNullable(keys.get(wanted.key())));
    var reply =
        new BatchReply(
            Status.DONE, entries.stream().map(each -> describe(each.orElse(null), true)).toList());
    return OperationResult.number(keys.revision())
        .withValue(Bytes.of(BatchCodec.encode(reply)))
        .withVersion(known ? 0 : 1);
  }

  private OperationResult describe(@Nullable StoredEntry entry, boolean withValue) {
    if (entry == null) {
      return OperationResult.of(OperationResult.Status.ABSENT);
    }
    return new OperationResult(
        OperationResult.Status.DONE,
        valueOf(entry, withValue),
        entry.value.length,
        entry.version,
        entry.expires() ? Math.max(0, entry.expiry().remainingMillis(time)) : -1,
        List.of(),
        entry.absolute ? entry.deadlineMillis : 0,
        entry.expiryChanges);
  }

  private static boolean holds(Condition condition, @Nullable StoredEntry entry) {
    return switch (condition.kind()) {
      case NONE -> true;
      case ABSENT -> entry == null;
      case PRESENT -> entry != null;
      case VALUE_IS -> entry != null && Bytes.of(entry.value).equals(condition.value());
      case VALUE_IS_NOT -> entry == null || !Bytes.of(entry.value).equals(condition.value());
      case VERSION_IS -> versionOf(entry) == condition.version();
    };
  }

  private static OperationResult refused(@Nullable StoredEntry entry, boolean returnsValue) {
    return OperationResult.of(OperationResult.Status.REFUSED)
        .withValue(valueOf(entry, returnsValue))
        .withVersion(versionOf(entry));
  }

  private OperationResult put(Operation.Put put) {
    StoredEntry old = find(put.key());
    if (!holds(put.condition(), old)) {
      return refused(old, put.returnsValue());
    }
    return store(put.key(), put.value(), deadline(put.lifetime(), old), old == null ? 1 : 0)
        .withValue(valueOf(old, put.returnsValue()));
  }

  private OperationResult putIfAllAbsent(Operation.PutIfAllAbsent all) {
    if (all.keys().stream().anyMatch(key -> find(key) != null)) {
      return OperationResult.of(OperationResult.Status.REFUSED);
    }
    Status status = dryRun(new StoreBatch(List.copyOf(all.puts()), List.of(), true, limits));
    if (status != Status.DONE) {
      return OperationResult.of(
          status == Status.FULL ? OperationResult.Status.FULL : OperationResult.Status.TOO_LARGE);
    }
    all.puts().forEach(this::put);
    return OperationResult.number(all.puts().size());
  }

  private OperationResult copy(Operation.Copy copy) {
    StoredEntry source = find(copy.key());
    if (source == null) {
      return OperationResult.of(OperationResult.Status.ABSENT);
    }
    StoredEntry old = find(copy.target());
    if (copy.key().equals(copy.target()) || (old != null && !copy.replaces())) {
      return refused(old, false);
    }
    if (!copy.renames()) {
      return store(copy.target(), Bytes.of(source.value), source.expiry(), 1);
    }
    int growth = old == null ? copy.target().length() - source.key.length : 0;
    if (growth > 0 && keys.bytes() + growth > limits.storeBytes()) {
      return OperationResult.of(OperationResult.Status.FULL);
    }
    keys.remove(source);
    return OperationResult.number(1)
        .withVersion(keys.put(copy.target(), Bytes.of(source.value), source.expiry()));
  }

  private KeyExpiry deadline(Lifetime lifetime, @Nullable StoredEntry old) {
    return KeyExpiry.of(lifetime, old, time);
  }

  /** Stores a value within the limits. The result has the given number. */
  private OperationResult store(Bytes key, Bytes value, KeyExpiry expiry, long number) {
    if (value.length() > limits.valueBytes()) {
      return OperationResult.of(OperationResult.Status.TOO_LARGE);
    }
    if (keys.bytes() + Keyspace.sizeOf(key, value) > limits.storeBytes()) {
      return OperationResult.of(OperationResult.Status.FULL);
    }
    return OperationResult.number(number).withVersion(keys.put(key, value, expiry));
  }

  private OperationResult delete(Operation.Delete delete) {
    StoredEntry old = find(delete.key());
    if (old == null) {
      return OperationResult.of(OperationResult.Status.ABSENT);
    }
    if (!holds(delete.condition(), old)) {
      return refused(old, delete.returnsValue());
    }
    keys.remove(old);
    return OperationResult.number(1).withValue(valueOf(old, delete.returnsValue()));
  }

  private OperationResult increment(Operation.Increment increment) {
    StoredEntry old = find(increment.key());
    OptionalLong current =
        old == null ? OptionalLong.of(0) : DecimalText.parseLong(Bytes.of(old.value));
    if (current.isEmpty()) {
      return OperationResult.of(OperationResult.Status.NOT_A_NUMBER);
    }
    long sum = current.getAsLong() + increment.delta();
    // Both summands have the sign that the sum does not have.
    if (((current.getAsLong() ^ sum) & (increment.delta() ^ sum)) < 0) {
      return OperationResult.of(OperationResult.Status.OVERFLOW);
    }
    return store(increment.key(), Bytes.of(Long.toString(sum)), deadline(Lifetime.KEPT, old), sum);
  }

  private OperationResult incrementDecimal(Operation.IncrementDecimal increment) {
    StoredEntry old = find(increment.key());
    Optional<BigDecimal> current =
        old == null ? Optional.of(BigDecimal.ZERO) : DecimalText.parseDecimal(Bytes.of(old.value));
    Optional<BigDecimal> delta = DecimalText.parseDecimal(increment.delta());
    if (current.isEmpty() || delta.isEmpty()) {
      return OperationResult.of(OperationResult.Status.NOT_A_NUMBER);
    }
    Bytes sum = DecimalText.format(current.get().add(delta.get()));
    OperationResult stored =
        store(increment.key(), sum, deadline(Lifetime.KEPT, old), sum.length());
    return stored.done() ? stored.withValue(sum) : stored;
  }

  private OperationResult append(Operation.Append append) {
    StoredEntry old = find(append.key());
    byte[] head = old == null ? new byte[0] : old.value;
    byte[] tail = append.suffix().array();
    long length = (long) head.length + tail.length;
    if (length > limits.valueBytes() || length > Integer.MAX_VALUE - 8) {
      return OperationResult.of(OperationResult.Status.TOO_LARGE);
    }
    var joined = new byte[(int) length];
    System.arraycopy(head, 0, joined, 0, head.length);
    System.arraycopy(tail, 0, joined, head.length, tail.length);
    return store(append.key(), Bytes.of(joined), deadline(Lifetime.KEPT, old), length);
  }

  private OperationResult expire(Operation.Expire expire) {
    StoredEntry old = find(expire.key());
    if (old == null) {
      return OperationResult.of(OperationResult.Status.ABSENT);
    }
    KeyExpiry expiry = deadline(expire.lifetime(), old);
    long remaining = expiry.remainingMillis(time);
    if (!allowed(expire.only(), old.expiry().remainingMillis(time), remaining)) {
      return refused(old, expire.returnsValue());
    }
    if (remaining <= 0) {
      keys.remove(old);
    } else if (old.expires() || remaining != StoredEntry.NEVER) {
      keys.setExpiry(old, expiry);
    }
    return OperationResult.number(1)
        .withValue(valueOf(old, expire.returnsValue()))
        .withVersion(old.version);
  }

  private static boolean allowed(Operation.DeadlineChange only, long from, long to) {
    return switch (only) {
      case ANY -> true;
      case FROM_NEVER -> from == StoredEntry.NEVER;
      case FROM_DEADLINE -> from != StoredEntry.NEVER;
      case LATER -> to > from;
      case EARLIER -> to < from;
      case EARLIER_FROM_DEADLINE -> from != StoredEntry.NEVER && to < from;
    };
  }

  /** Keys with the same position are examined together, so that none is left out. */
  private OperationResult scan(Operation.Scan scan) {
    var pattern = scan.pattern().length() == 0 ? null : new GlobPattern(scan.pattern());
    var found = new ArrayList<Bytes>();
    var walk =
        new Object() {
          int examined;
          int bytes;
          long last = -1;
          long next;
        };
    keys.visitFrom(
        scan.from() << POSITION_SHIFT,
        entry -> {
          long position = entry.hash >>> POSITION_SHIFT;
          boolean full = walk.examined >= scan.examined() || walk.bytes > REPLY_BYTES;
          if (full && position != walk.last) {
            walk.next = position;
            return false;
          }
          walk.examined++;
          walk.last = position;
          if (entry.expiredAt(time)) {
            metExpired = true;
          } else if (pattern == null || pattern.matches(entry.key)) {
            found.add(Bytes.of(entry.key));
            walk.bytes += entry.key.length;
          }
          return true;
        });
    return new OperationResult(OperationResult.Status.DONE, null, walk.next, 0, -1, found);
  }

  private OperationResult count(Operation.Count count) {
    metExpired |= keys.hasExpired(time);
    int stored = count.onlyExpiring() ? keys.expiringSize() : keys.size();
    return OperationResult.number(stored - keys.countExpired(time));
  }

  private OperationResult clear() {
    long removed = keys.size() - keys.countExpired(time);
    keys.clear();
    return OperationResult.number(removed);
  }
}
