package io.cusinart.sharding.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The replies that one shard remembers for idempotency keys. They outlive a deleted entity.
 * Deterministic. One thread modifies it; any may call {@link #find} and {@link #sizeBytes}.
 */
final class Receipts {

  /** A remembered reply. Receipts are numbered in the order of their commands. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Receipt(String key, String idempotencyKey, byte[] reply, long expiryMillis, long number) {

    long sizeBytes() {
      return EntityTable.sizeOf(key, idempotencyKey, reply);
    }
  }

  private record Id(String key, String idempotencyKey) {}

  private final NavigableMap<Id, Receipt> byId =
      new ConcurrentSkipListMap<>(Comparator.comparing(Id::key).thenComparing(Id::idempotencyKey));
  private final NavigableSet<Receipt> byExpiry =
      new TreeSet<>(
          Comparator.comparingLong(Receipt::expiryMillis).thenComparingLong(Receipt::number));
  private final AtomicLong sizeBytes = new AtomicLong();
  private final AtomicLong markBytes = new AtomicLong();
  private long lastNumber;

  long sizeBytes() {
    return sizeBytes.get();
  }

  /** Returns the size without the {@link DeliveryReceipts}. */
  long expiringBytes() {
    return sizeBytes.get() - markBytes.get();
  }

  long lastNumber() {
    return lastNumber;
  }

  Optional<Receipt> find(String key, String idempotencyKey) {
    return Optional.ofNullable(byId.get(new Id(key, idempotencyKey)));
  }

  /** Returns a view of an entity's receipts that follow an idempotency key. */
  Collection<Receipt> after(String key, String idempotencyKey) {
    return byId.subMap(new Id(key, idempotencyKey), false, endOf(key), false).values();
  }

  /** Returns a view of the receipts of all keys that begin with a text and its final slash. */
  Collection<Receipt> below(String prefix) {
    String end = prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
    return prefix.endsWith("/")
        ? byId.subMap(new Id(prefix, ""), new Id(end, "")).values()
        : List.of();
  }

  /** Returns the next entity that has receipts. */
  Optional<String> keyAfter(String key) {
    return Optional.ofNullable(byId.ceilingKey(endOf(key))).map(Id::key);
  }

  private static Id endOf(String key) {
    return new Id(key + '\0', "");
  }

  void add(String key, String idempotencyKey, byte[] reply, long expiryMillis) {
    find(key, idempotencyKey).ifPresent(this::remove);
    add(new Receipt(key, idempotencyKey, reply, expiryMillis, ++lastNumber));
  }

  private void add(Receipt receipt) {
    byId.put(new Id(receipt.key(), receipt.idempotencyKey()), receipt);
    byExpiry.add(receipt);
    count(receipt, receipt.sizeBytes());
  }

  private void count(Receipt receipt, long bytes) {
    sizeBytes.addAndGet(bytes);
    if (DeliveryReceipts.isMark(receipt.idempotencyKey())) {
      markBytes.addAndGet(bytes);
    }
  }

  void removeAll(String key) {
    after(key, "").forEach(this::remove);
  }

  void remove(Receipt receipt) {
    byId.remove(new Id(receipt.key(), receipt.idempotencyKey()));
    byExpiry.remove(receipt);
    count(receipt, -receipt.sizeBytes());
  }

  boolean hasExpired(long timeMillis) {
    return !byExpiry.isEmpty() && byExpiry.first().expiryMillis() <= timeMillis;
  }

  void removeExpired(long timeMillis) {
    while (hasExpired(timeMillis)) {
      remove(byExpiry.first());
    }
  }

  ReplicatedStateMachine.Snapshot snapshot() {
    long last = lastNumber;
    List<Receipt> copy = List.copyOf(byExpiry);
    return target -> {
      var data = new DataOutputStream(target);
      data.writeLong(last);
      data.writeInt(copy.size());
      for (Receipt each : copy) {
        data.writeLong(each.number());
        data.writeLong(each.expiryMillis());
        EntityTable.writeBytes(each.key().getBytes(UTF_8), data);
        EntityTable.writeBytes(each.idempotencyKey().getBytes(UTF_8), data);
        EntityTable.writeBytes(each.reply(), data);
      }
    };
  }

  void readFrom(DataInputStream source) throws IOException {
    lastNumber = source.readLong();
    for (int i = source.readInt(); i > 0; i--) {
      long number = source.readLong();
      long expiryMillis = source.readLong();
      String key = new String(EntityTable.readBytes(source), UTF_8);
      String idempotencyKey = new String(EntityTable.readBytes(source), UTF_8);
      add(new Receipt(key, idempotencyKey, EntityTable.readBytes(source), expiryMillis, number));
    }
  }
}
