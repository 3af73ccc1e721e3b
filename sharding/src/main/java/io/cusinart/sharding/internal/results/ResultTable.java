package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.ResultClaims.KeyState;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * The results of one shard, in the format of {@code docs/internals/protocols/results.md}.
 * Deterministic: the time is the group's, and each command carries the memory limit. Called by one
 * thread at a time.
 */
final class ResultTable implements ReplicatedStateMachine {

  /** The memory that an entry takes in addition to its key and its result. */
  static final int OVERHEAD_BYTES = 160;

  /** The first byte of a reply that continues with the result. */
  private static final byte FOUND = 1;

  /** The first byte of a reply that continues with the holder of a claim. */
  private static final byte CLAIMED = 2;

  /** The version of the commands whose results may begin with the name of a job. */
  static final int NAMES_VERSION = 3;

  /** The version of a snapshot without claims. */
  private static final int PLAIN_SNAPSHOT_VERSION = 1;

  private static final int SNAPSHOT_VERSION = 2;

  /** Limits the work of one command, and with it the delay of the following ones. */
  private static final int MAX_REMOVED_AT_ONCE = 10_000;

  /** The expired results of an idle shard are removed together, after this delay. */
  private static final long EXPIRY_DELAY_MILLIS = 10_000;

  private static final RecordFormat<Put> PUT = new RecordFormat<>(Put.class);
  private static final RecordFormat<Delete> DELETE = new RecordFormat<>(Delete.class);
  private static final RecordFormat<Deleted> DELETED = new RecordFormat<>(Deleted.class);
  private static final RecordFormat<Claimant> HOLDER = new RecordFormat<>(Claimant.class);

  /**
   * Stores a result. Without a time to live it stores nothing, and only removes what has expired.
   *
   * @param limitBytes the memory that the shard may use afterwards
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Put(String key, byte[] result, long timeToLiveMillis, long limitBytes) {
    Put {
      requireNonNull(key);
      requireNonNull(result);
    }

    byte[] encode() {
      return PUT.encodeUnchecked(this);
    }
  }

  /** Removes the first results whose keys begin with a prefix. Its reply is a {@link Deleted}. */
  record Delete(String deletePrefix) {
    Delete {
      requireNonNull(deletePrefix);
    }

    byte[] encode() {
      return DELETE.encode(this).bytes();
    }
  }

  /**
   * The reply to a {@link Delete}.
   *
   * @param count number of removed results that had not expired
   * @param more whether further results have the prefix
   */
  record Deleted(int count, boolean more) {
    static Deleted decode(byte[] reply) {
      return DELETED.decode(reply);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Entry(String key, byte[] result, long expiresMillis) {

    long sizeBytes() {
      return OVERHEAD_BYTES + 2L * key.length() + result.length;
    }

    byte[] toReply() {
      return ByteBuffer.allocate(1 + result.length).put(FOUND).put(result).array();
    }
  }

  private final TreeMap<String, Entry> byKey = new TreeMap<>();
  private final TreeSet<Entry> byExpiry =
      new TreeSet<>(Comparator.comparingLong(Entry::expiresMillis).thenComparing(Entry::key));
  private final ClaimTable claims = new ClaimTable();
  private long sizeBytes;

  /** Returns the result in a reply; empty if the key has none, or the shard is full. */
  static Optional<byte[]> resultOf(byte[] reply) {
    return reply.length == 0 || reply[0] != FOUND
        ? Optional.empty()
        : Optional.of(Arrays.copyOfRange(reply, 1, reply.length));
  }

  /** Returns the state of a key in the reply to a claim. */
  static KeyState stateOf(byte[] reply) {
    return reply.length > 0 && reply[0] == CLAIMED
        ? new KeyState(null, HOLDER.decode(Arrays.copyOfRange(reply, 1, reply.length)))
        : new KeyState(resultOf(reply).orElse(null), null);
  }

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    Object fields = PUT.parse(command);
    claims.removeExpired(timeMillis);
    if (fields instanceof Map<?, ?> names && names.containsKey("claimKey")) {
      return claim(ClaimTable.Claim.read(fields), timeMillis);
    }
    return fields instanceof Map<?, ?> names && names.containsKey("deletePrefix")
        ? DELETED.encode(delete(DELETE.read(fields, null).deletePrefix(), timeMillis)).bytes()
        : put(PUT.read(fields, null), timeMillis);
  }

  private byte[] claim(ClaimTable.Claim claim, long timeMillis) {
    byte[] found = find(claim.claimKey(), timeMillis);
    if (found.length > 0) {
      return found;
    }
    return claims
        .apply(claim, timeMillis)
        .map(HOLDER::encodeUnchecked)
        .map(holder -> ByteBuffer.allocate(1 + holder.length).put(CLAIMED).put(holder).array())
        .orElse(found);
  }

  private Deleted delete(String prefix, long timeMillis) {
    int count = 0;
    for (int removed = 0; ; removed++) {
      Map.Entry<String, Entry> first = byKey.ceilingEntry(prefix);
      boolean more = first != null && first.getKey().startsWith(prefix);
      if (first == null || !more || removed == MAX_REMOVED_AT_ONCE) {
        return new Deleted(count, more);
      }
      count += first.getValue().expiresMillis() > timeMillis ? 1 : 0;
      remove(first.getValue());
    }
  }

  private byte[] put(Put put, long timeMillis) {
    for (int i = 0; i < MAX_REMOVED_AT_ONCE && hasExpired(timeMillis); i++) {
      remove(byExpiry.first());
    }
    Entry present = byKey.get(put.key());
    if (present != null) {
      if (present.expiresMillis() > timeMillis) {
        return present.toReply();
      }
      remove(present);
    }
    var entry = new Entry(put.key(), put.result(), timeMillis + put.timeToLiveMillis());
    if (put.timeToLiveMillis() == 0 || sizeBytes + entry.sizeBytes() > put.limitBytes()) {
      return new byte[0];
    }
    add(entry);
    claims.end(put.key());
    return entry.toReply();
  }

  private boolean hasExpired(long timeMillis) {
    return !byExpiry.isEmpty() && byExpiry.first().expiresMillis() <= timeMillis;
  }

  private void add(Entry entry) {
    byKey.put(entry.key(), entry);
    byExpiry.add(entry);
    sizeBytes += entry.sizeBytes();
  }

  private void remove(Entry entry) {
    byKey.remove(entry.key());
    byExpiry.remove(entry);
    sizeBytes -= entry.sizeBytes();
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    return find(new String(query, UTF_8), timeMillis);
  }

  @Override
  public CompletionStage<byte[]> watch(byte[] query) {
    return claims.watch(query);
  }

  private byte[] find(String key, long timeMillis) {
    Entry entry = byKey.get(key);
    return entry == null || entry.expiresMillis() <= timeMillis ? new byte[0] : entry.toReply();
  }

  @Override
  public Optional<byte[]> dueCommand(long timeMillis) {
    return hasExpired(timeMillis - EXPIRY_DELAY_MILLIS) || claims.hasExpired(timeMillis)
        ? Optional.of(new Put("", new byte[0], 0, 0).encode())
        : Optional.empty();
  }

  @Override
  public long sizeBytes() {
    return sizeBytes + (long) claims.size() * OVERHEAD_BYTES;
  }

  @Override
  public Snapshot snapshot() {
    List<Entry> entries = List.copyOf(byExpiry);
    List<ClaimTable.Lease> leases = claims.leases();
    return target -> {
      var out = new DataOutputStream(target);
      out.writeInt(leases.isEmpty() ? PLAIN_SNAPSHOT_VERSION : SNAPSHOT_VERSION);
      out.writeInt(entries.size());
      for (Entry each : entries) {
        out.writeUTF(each.key());
        out.writeLong(each.expiresMillis());
        out.writeInt(each.result().length);
        out.write(each.result());
      }
      if (!leases.isEmpty()) {
        out.writeInt(leases.size());
        for (ClaimTable.Lease each : leases) {
          each.writeTo(out);
        }
      }
      out.flush();
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    var in = new DataInputStream(snapshot);
    int version = in.readInt();
    if (version < PLAIN_SNAPSHOT_VERSION || version > SNAPSHOT_VERSION) {
      throw new IOException(
          "the snapshot of results has version %d, but this node reads version %d; upgrade it"
              .formatted(version, SNAPSHOT_VERSION));
    }
    byKey.clear();
    byExpiry.clear();
    claims.leases().forEach(each -> claims.end(each.key()));
    sizeBytes = 0;
    for (int count = in.readInt(); count > 0; count--) {
      String key = in.readUTF();
      long expiresMillis = in.readLong();
      int length = in.readInt();
      byte[] result = in.readNBytes(Math.max(0, length));
      if (result.length != length) {
        throw new IOException("the snapshot ends within a result of %s bytes".formatted(length));
      }
      add(new Entry(key, result, expiresMillis));
    }
    for (int count = version == SNAPSHOT_VERSION ? in.readInt() : 0; count > 0; count--) {
      claims.add(ClaimTable.Lease.readFrom(in));
    }
  }
}
