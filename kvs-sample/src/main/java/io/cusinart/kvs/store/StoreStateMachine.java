package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * The keys of one shard as a replicated state machine. Commands and queries are {@link
 * StoreBatch}es, replies are {@link BatchReply}s. Not thread-safe.
 *
 * <p>The time to live is counted in the time of the group, which stands still without a leader. So
 * a key never ends early, and at most that much later. An absolute expiry is compared with the
 * leader's wall clock instead, which the leader adds to each command so that all replicas decide
 * alike.
 */
public final class StoreStateMachine implements ReplicatedStateMachine {

  /**
   * The version of the commands. Version 1 adds absolute expiry times, operations on several keys,
   * watched expiries, and the check of all limits before an atomic batch is applied.
   */
  public static final int VERSION = 1;

  /** An atomic batch without operations: every command removes expired keys. */
  private static final byte[] REMOVE_EXPIRED =
      BatchCodec.encode(new StoreBatch(List.of(), List.of(), true, StoreBatch.Limits.NONE));

  /**
   * Time after which a command is due in a shard with expiring keys. After all nodes have been
   * down, the time goes on from the last command, so keys then end at most this much later, and the
   * time without a leader.
   */
  private static final long MAX_SILENCE_MILLIS = 2_000;

  private final LongSupplier wallClock;
  private final LongSupplier maxBytes;
  private long lastCommandMillis;
  private volatile int size;
  private volatile long bytes;
  private KeyWatches watches = new KeyWatches();
  private Keyspace keys = new Keyspace();
  private BatchProcessor processor = new BatchProcessor(keys);

  /** Creates an empty shard that uses the system clock. */
  public StoreStateMachine() {
    this(System::currentTimeMillis);
  }

  /** Creates an empty shard with a clock that returns milliseconds since 1970. */
  public StoreStateMachine(LongSupplier wallClock) {
    this(wallClock, () -> Long.MAX_VALUE);
  }

  /**
   * Creates an empty shard that, as the leader, lowers the memory limit of the commands that it
   * logs.
   *
   * @param maxBytes returns the size up to which all replicas can hold the shard now
   */
  public StoreStateMachine(LongSupplier wallClock, LongSupplier maxBytes) {
    this.wallClock = wallClock;
    this.maxBytes = maxBytes;
  }

  private ShardTime now(long groupMillis) {
    return new ShardTime(groupMillis, wallClock.getAsLong());
  }

  @Override
  public byte[] prepare(byte[] command) {
    byte[] limited = BatchCodec.withMemoryLimit(command, maxBytes.getAsLong());
    return BatchCodec.withWallTime(limited, wallClock.getAsLong());
  }

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    lastCommandMillis = timeMillis;
    StoreRequest request = BatchCodec.decodeRequest(command);
    BatchReply reply = processor.apply(request, new ShardTime(timeMillis, request.wallMillis()));
    publishSize();
    watches.onApplied(keys);
    return BatchCodec.encode(reply);
  }

  private void publishSize() {
    size = keys.size();
    bytes = keys.bytes();
  }

  /** Returns the number of stored keys. Any thread may call it. */
  public int size() {
    return size;
  }

  /** Returns the bytes that count towards the limit of the shard. Any thread may call it. */
  public long bytes() {
    return bytes;
  }

  @Override
  public long sizeBytes() {
    return bytes;
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    try {
      return BatchCodec.encode(processor.query(BatchCodec.decodeRequest(query), now(timeMillis)));
    } catch (ProtocolFailure _) {
      return BatchCodec.encode(BatchReply.of(BatchReply.Status.UNKNOWN_OPERATION));
    }
  }

  @Override
  public CompletionStage<byte[]> watch(byte[] query) {
    return watches.add(query, keys);
  }

  @Override
  public Optional<byte[]> dueCommand(long timeMillis) {
    boolean silent =
        keys.hasRelativeExpiry() && timeMillis - lastCommandMillis >= MAX_SILENCE_MILLIS;
    return silent || keys.hasExpired(now(timeMillis))
        ? Optional.of(REMOVE_EXPIRED.clone())
        : Optional.empty();
  }

  @Override
  public Snapshot snapshot() {
    HashTrie.View view = keys.view();
    long revision = keys.revision();
    int commandVersion = keys.commandVersion();
    return target -> SnapshotCodec.write(view, revision, commandVersion, target);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    keys = SnapshotCodec.read(snapshot);
    publishSize();
    processor = new BatchProcessor(keys);
    watches = new KeyWatches();
  }
}
