package io.cusinart.sharding.internal.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one replica. Each is a log of its own: parts of equal size, then an entry with
 * the description. Without that last entry a snapshot is not complete and does not count.
 * Thread-safe.
 *
 * <p>Several logs take turns: the latest snapshot, one that this replica writes, one that arrives
 * from the leader, and those that are about to become durable.
 */
public final class SnapshotStore {

  /** Size of all parts but the last. */
  static final int PART_BYTES = 256 * 1_024;

  private static final byte PART = 0;
  private static final byte END = 1;
  private static final int END_BYTES = 1 + 3 * Long.BYTES;
  private static final int SLOTS = 5;

  private final List<AppendLog> slots = new ArrayList<>();
  private final boolean[] inUse = new boolean[SLOTS];
  private final Storage storage;
  private final int shard;
  private final String suffix;
  private final boolean inMemory;
  private @Nullable SnapshotMetadata latest;
  private int latestSlot = -1;
  private boolean closed;

  /** Opens the snapshots of a shard. Blocks. */
  public SnapshotStore(Storage storage, int shard) {
    this(storage, shard, "");
  }

  /** Opens the snapshots whose names have a suffix, see {@code SnapshotOwner}. Blocks. */
  public SnapshotStore(Storage storage, int shard, String suffix) {
    this.storage = storage;
    this.shard = shard;
    this.suffix = suffix;
    this.inMemory = ReplicaDisk.directoryOf(storage).isEmpty();
    for (int i = 0; i < SLOTS; i++) {
      AppendLog log = storage.log(nameOf(shard, i) + suffix);
      slots.add(log);
      SnapshotMetadata found = readEnd(log);
      if (found != null && (latest == null || found.index() > latest.index())) {
        latest = found;
        latestSlot = i;
      }
    }
    IntStream.range(0, SLOTS).filter(slot -> slot != latestSlot).forEach(this::clear);
  }

  /** Returns the name of the directory with the files that these snapshots may list. */
  public String directoryName() {
    return "shard-" + shard + suffix;
  }

  public static String nameOf(int shard, int slot) {
    return "snapshot-" + shard + "-" + slot;
  }

  private static @Nullable SnapshotMetadata readEnd(AppendLog log) {
    if (log.next() == log.first()) {
      return null;
    }
    ByteBuffer last = ByteBuffer.wrap(log.read(log.next() - 1, 1).getFirst());
    if (!last.hasRemaining() || last.get() != END) {
      return null;
    }
    if (last.remaining() < 3 * Long.BYTES) {
      throw new IllegalArgumentException(
          "%d bytes are no end of a snapshot".formatted(last.limit()));
    }
    long index = last.getLong();
    long term = last.getLong();
    long size = last.getLong();
    byte[] configuration = new byte[last.remaining()];
    last.get(configuration);
    return new SnapshotMetadata(index, term, GroupConfiguration.decode(configuration), size);
  }

  public synchronized @Nullable SnapshotMetadata latest() {
    return latest;
  }

  /** Begins a snapshot. The returned writer is used by one thread at a time. */
  public synchronized Writer begin() {
    requireOpen();
    for (int i = 0; i < SLOTS; i++) {
      if (i != latestSlot && !inUse[i]) {
        inUse[i] = true;
        clear(i);
        return new Writer(i);
      }
    }
    throw new IllegalStateException("more than one snapshot of each kind is being written");
  }

  private void clear(int slot) {
    AppendLog log = slots.get(slot);
    if (!closed && log.next() > log.first()) {
      log.truncateBefore(log.next());
    }
  }

  private synchronized void publish(int slot, SnapshotMetadata metadata) {
    inUse[slot] = false;
    if (latest != null && latest.index() >= metadata.index()) {
      clear(slot);
      return;
    }
    int before = latestSlot;
    latest = metadata;
    latestSlot = slot;
    if (before >= 0) {
      clear(before);
    }
  }

  private synchronized void abandon(int slot) {
    clear(slot);
    inUse[slot] = false;
  }

  /** Returns the part of the latest snapshot at an offset; empty if another one is the latest. */
  public synchronized Optional<byte[]> read(SnapshotMetadata snapshot, long offset) {
    if (closed || !snapshot.equals(latest)) {
      return Optional.empty();
    }
    if (offset >= snapshot.sizeBytes()) {
      return Optional.of(new byte[0]);
    }
    AppendLog log = slots.get(latestSlot);
    byte[] part = log.read(log.first() + offset / PART_BYTES, 1).getFirst();
    return Optional.of(Arrays.copyOfRange(part, 1, part.length));
  }

  /** Returns the content of the latest snapshot, read as it is needed. */
  public InputStream open(SnapshotMetadata snapshot) {
    return new SnapshotInput(snapshot);
  }

  /** Returns the failure after which a replica reopens with the latest snapshot. */
  public static RuntimeFailure replaced() {
    return new RuntimeFailure.Unavailable("its snapshot was replaced", Duration.ofSeconds(1));
  }

  public synchronized void close() {
    closed = true;
    slots.forEach(AppendLog::close);
  }

  /** Deletes all snapshots of a store that is closed. */
  public void delete() {
    for (int i = 0; i < SLOTS; i++) {
      storage.log(nameOf(shard, i) + suffix).delete();
    }
  }

  /** Keeps a late writer away from logs that the next store of this shard has opened. */
  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the replica was closed");
    }
  }

  private synchronized void appendTo(int slot, byte[] entry) {
    requireOpen();
    var _ = slots.get(slot).append(entry);
  }

  /** Reads the latest snapshot part by part. */
  private final class SnapshotInput extends InputStream {

    private final SnapshotMetadata snapshot;
    private byte[] part = {};
    private int position;
    private long offset;

    SnapshotInput(SnapshotMetadata snapshot) {
      this.snapshot = snapshot;
    }

    /** Loads the next part if the current one has ended. Returns whether there are bytes left. */
    private boolean load() {
      if (position == part.length && offset < snapshot.sizeBytes()) {
        part = SnapshotStore.this.read(snapshot, offset).orElseThrow(SnapshotStore::replaced);
        offset += part.length;
        position = 0;
      }
      return position < part.length;
    }

    @Override
    public int read() {
      return load() ? part[position++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int from, int length) {
      if (length == 0) {
        return 0;
      }
      if (!load()) {
        return -1;
      }
      int count = Math.min(length, part.length - position);
      System.arraycopy(part, position, target, from, count);
      position += count;
      return count;
    }
  }

  /** Writes one snapshot. */
  public final class Writer {

    private final int slot;
    private long sizeBytes;

    private Writer(int slot) {
      this.slot = slot;
    }

    public long sizeBytes() {
      return sizeBytes;
    }

    /** Returns true if the storage has no files, so that a sync releases no memory. */
    boolean isInMemory() {
      return inMemory;
    }

    /** Adds a part. All but the last must have {@link #PART_BYTES}. */
    public void append(byte[] part, int length) {
      byte[] entry = new byte[length + 1];
      entry[0] = PART;
      System.arraycopy(part, 0, entry, 1, length);
      appendTo(slot, entry);
      sizeBytes += length;
    }

    private AppendLog log() {
      return slots.get(slot);
    }

    /** Reports when all parts so far are durable. */
    public void sync(Consumer<Optional<RuntimeFailure>> then) {
      log().sync(then);
    }

    /** Completes the snapshot, and publishes it when it is durable. */
    public void finish(SnapshotMetadata metadata, Consumer<Optional<RuntimeFailure>> then) {
      byte[] configuration = metadata.configuration().encode();
      appendTo(
          slot,
          ByteBuffer.allocate(END_BYTES + configuration.length)
              .put(END)
              .putLong(metadata.index())
              .putLong(metadata.term())
              .putLong(metadata.sizeBytes())
              .put(configuration)
              .array());
      log()
          .sync(failure -> {
            if (failure.isEmpty()) {
              publish(slot, metadata);
            } else {
              abandon();
            }
            then.accept(failure);
          });
    }

    /** Gives the snapshot up. */
    public void abandon() {
      SnapshotStore.this.abandon(slot);
    }
  }
}
