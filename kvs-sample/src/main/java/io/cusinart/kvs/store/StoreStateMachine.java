package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * The keys of one shard as a replicated state machine. Commands and queries are {@link
 * StoreBatch}es, replies are {@link BatchReply}s. Not thread-safe.
 *
 * <p>The time to live is counted in the time of the group, which stands still without a leader. So
 * a key never ends early, and at most that much later.
 */
public final class StoreStateMachine implements ReplicatedStateMachine {

  /** An atomic batch without operations: every command removes expired keys. */
  private static final byte[] REMOVE_EXPIRED =
      BatchCodec.encode(new StoreBatch(List.of(), List.of(), true, StoreBatch.Limits.NONE));

  /**
   * Time after which a command is due in a shard with expiring keys. After all nodes have been
   * down, the time goes on from the last command, so keys then end at most this much later, and the
   * time without a leader.
   */
  private static final long MAX_SILENCE_MILLIS = 2_000;

  private long lastCommandMillis;
  private volatile int size;
  private volatile long bytes;
  private Keyspace keys = new Keyspace();
  private BatchProcessor processor = new BatchProcessor(keys);

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    lastCommandMillis = timeMillis;
    BatchReply reply = processor.apply(BatchCodec.decode(command), timeMillis);
    publishSize();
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
  public byte[] query(byte[] query, long timeMillis) {
    try {
      return BatchCodec.encode(processor.query(BatchCodec.decode(query), timeMillis));
    } catch (ProtocolFailure _) {
      return BatchCodec.encode(BatchReply.of(BatchReply.Status.UNKNOWN_OPERATION));
    }
  }

  @Override
  public Optional<byte[]> dueCommand(long timeMillis) {
    boolean silent =
        keys.expiringSize() > 0 && timeMillis - lastCommandMillis >= MAX_SILENCE_MILLIS;
    return silent || keys.hasExpired(timeMillis)
        ? Optional.of(REMOVE_EXPIRED.clone())
        : Optional.empty();
  }

  @Override
  public Snapshot snapshot() {
    HashTrie.View view = keys.view();
    long revision = keys.revision();
    return target -> SnapshotCodec.write(view, revision, target);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    keys = SnapshotCodec.read(snapshot);
    publishSize();
    processor = new BatchProcessor(keys);
  }
}
