package io.cusinart.core.internal.blocks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.StoredValue.Chunk;
import io.cusinart.core.serialization.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The encoded shared results on one node. Thread-safe.
 *
 * <p>A value is deleted when it is neither kept nor pinned. Beyond the limit for the heap, the
 * thread that adds bytes writes the least recently used values to disk, even pinned ones and those
 * that are still growing. It first drops the {@link DecodedParts}. Files are read and written
 * outside the store's lock.
 */
final class BlockStore {

  /** The size at which blocks are divided, so that they can be sent and read in small steps. */
  static final int MAX_CHUNK_BYTES = 256 * 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(BlockStore.class);

  /** Estimated size of the objects that keep a chunk in the heap. */
  private static final int CHUNK_OVERHEAD_BYTES = 64;

  /** Estimated size of the objects that remain of a chunk on disk. */
  private static final int INDEX_ENTRY_BYTES = 48;

  /** The bytes of a chunk. */
  record Piece(Payload bytes, boolean endsBlock) {}

  /** The heap that the store may use. It changes over time. No method blocks. */
  interface Limits {

    /** Returns the bytes that may always stay in the heap. */
    long minBytes();

    /** Returns the bytes beyond which values must be written to disk. */
    long maxBytes();

    /** Returns whether all but the minimum should be written to disk, as far as that has room. */
    boolean isHeapShort();

    /** Returns the heap that the index of the chunks on disk may take. */
    long maxIndexBytes();
  }

  private final Limits limits;
  private final SpillFiles files;
  private final LongConsumer onDelete;
  private final LongConsumer onSpill;
  private final DecodedParts decoded = new DecodedParts(this::roomForDecoded);
  private final ReentrantLock spilling = new ReentrantLock();

  // Guarded by this object.
  private final Map<TaskId, Map<BlockKey, StoredValue>> byRun = new HashMap<>();
  private final SequencedSet<StoredValue> inMemory = new LinkedHashSet<>();
  private final SequencedSet<StoredValue> idleCopies = new LinkedHashSet<>();
  private long memoryBytes;
  private long diskBytes;
  private long diskChunks;

  /**
   * Creates an empty store.
   *
   * @param onDelete receives the id of each value that was deleted
   * @param onSpill receives the number of bytes of each write to disk
   */
  BlockStore(Limits limits, SpillFiles files, LongConsumer onDelete, LongConsumer onSpill) {
    this.limits = limits;
    this.files = files;
    this.onDelete = onDelete;
    this.onSpill = onSpill;
  }

  /** Returns the heap that the values take, encoded and decoded. */
  long memoryBytes() {
    return encodedBytes() + decoded.bytes();
  }

  private synchronized long encodedBytes() {
    return memoryBytes;
  }

  DecodedParts decoded() {
    return decoded;
  }

  private long roomForDecoded() {
    return limits.isHeapShort() ? 0 : limits.maxBytes() - encodedBytes();
  }

  synchronized long diskBytes() {
    return diskBytes;
  }

  /** Tests if this store keeps a result that it has not fetched from another node. */
  synchronized boolean hasOriginals() {
    return byRun.values().stream()
        .flatMap(values -> values.values().stream())
        .anyMatch(value -> value.kept && value.kind == StoredValue.Kind.ORIGINAL);
  }

  /** Returns the tasks of which this store has results. */
  synchronized List<TaskId> runs() {
    return List.copyOf(byRun.keySet());
  }

  /**
   * Adds a block, or the next bytes of one, to a pinned value that is not published yet. May block.
   *
   * @throws StoreFullException if neither the heap nor the disk has room
   */
  void append(StoredValue value, int part, Payload bytes, boolean endsBlock) {
    synchronized (this) {
      for (int from = 0; from < bytes.size(); from += MAX_CHUNK_BYTES) {
        int length = Math.min(MAX_CHUNK_BYTES, bytes.size() - from);
        var chunk =
            new Chunk(
                part,
                new Payload(bytes.array(), bytes.offset() + from, length),
                endsBlock && from + length == bytes.size());
        value.parts.get(part).add(chunk);
        value.inMemory.add(chunk);
        value.memoryBytes += length + CHUNK_OVERHEAD_BYTES;
        memoryBytes += length + CHUNK_OVERHEAD_BYTES;
        inMemory.addLast(value);
      }
      if (memoryBytes <= limits.minBytes()) {
        return;
      }
    }
    if (limits.isHeapShort()) {
      shrinkTo(limits.minBytes());
    }
    makeRoom(limits.maxBytes());
  }

  /** Writes values to disk until so many bytes are left in the heap, or the disk is full. */
  void shrinkTo(long bytes) {
    var _ = spillDownTo(bytes);
  }

  /** Makes a complete value available under its key. It stays pinned. */
  void publish(StoredValue value) {
    StoredValue replaced;
    synchronized (this) {
      value.kept = value.kind != StoredValue.Kind.TEMPORARY;
      replaced = byRun.computeIfAbsent(value.key.run(), _ -> new HashMap<>()).put(value.key, value);
    }
    if (replaced != null) {
      release(replaced);
    }
  }

  /** Pins and returns the value that contains a part, or returns null if there is none. */
  synchronized @Nullable StoredValue pin(BlockKey key) {
    Map<BlockKey, StoredValue> values = byRun.getOrDefault(key.run(), Map.of());
    StoredValue value = values.get(key.ofAllParts());
    if (value == null || value.damaged) {
      value = values.get(key);
    }
    if (value == null
        || value.damaged
        || key.part() < 0
        || value.indexOf(key) >= value.parts.size()) {
      return null;
    }
    return pinAgain(value) ? value : null;
  }

  /** Pins a value once more. Returns false if it was deleted. */
  synchronized boolean pinAgain(StoredValue value) {
    if (value.deleted) {
      return false;
    }
    value.pins++;
    idleCopies.remove(value);
    if (value.memoryBytes > 0) {
      inMemory.addLast(value);
    }
    return true;
  }

  void unpin(StoredValue value) {
    synchronized (this) {
      if (--value.pins == 0 && value.kept && value.kind == StoredValue.Kind.COPY) {
        idleCopies.add(value);
      }
    }
    deleteIfUnused(value);
  }

  /** Deletes the results of a task as soon as they are not pinned. */
  void release(TaskId run) {
    List<StoredValue> values;
    synchronized (this) {
      values = List.copyOf(byRun.getOrDefault(run, Map.of()).values());
    }
    values.forEach(this::release);
  }

  private void release(StoredValue value) {
    synchronized (this) {
      value.kept = false;
    }
    deleteIfUnused(value);
  }

  private void deleteIfUnused(StoredValue value) {
    synchronized (this) {
      if (value.pins > 0 || value.kept || value.deleted) {
        return;
      }
      value.deleted = true;
      byRun.computeIfPresent(
          value.key.run(),
          (_, values) -> values.remove(value.key, value) && values.isEmpty() ? null : values);
      inMemory.remove(value);
      idleCopies.remove(value);
      memoryBytes -= value.memoryBytes;
      diskBytes -= value.diskBytes;
      diskChunks -= value.diskChunks;
      value.parts.clear();
      value.inMemory.clear();
    }
    decoded.remove(value.id);
    files.delete(value);
    onDelete.accept(value.id);
  }

  /** Returns whether a part of a pinned value has a chunk with this index. */
  synchronized boolean hasChunk(StoredValue value, int part, int index) {
    return index >= 0 && index < value.parts.get(part).size();
  }

  /** Returns the size of a pinned value's file. */
  synchronized long diskBytesOf(StoredValue value) {
    return value.diskBytes;
  }

  /**
   * Returns the chunks of a part of a pinned value from this index on, until they have {@code
   * bytes} or more. May block.
   *
   * @throws RuntimeFailure.Corrupt if the value's file is damaged; the value is then released
   */
  List<Piece> read(StoredValue value, int part, int from, int bytes) {
    var chunks = new ArrayList<Chunk>();
    synchronized (this) {
      long size = 0;
      for (int i = from; size < bytes && hasChunk(value, part, i); i++) {
        chunks.add(value.parts.get(part).get(i));
        size += chunks.getLast().length;
      }
    }
    try {
      List<Payload> read = files.read(value, chunks);
      return IntStream.range(0, chunks.size())
          .mapToObj(i -> new Piece(read.get(i), chunks.get(i).endsBlock))
          .toList();
    } catch (IOException failed) {
      LOG.warn(
          "The file of the shared result [{}] is damaged and dropped: [{}]",
          value.key.run(),
          failed.toString());
      value.damaged = true;
      release(value);
      throw new RuntimeFailure.Corrupt(
          "the file of the shared result %s is damaged: %s".formatted(value.key.run(), failed));
    }
  }

  private void makeRoom(long maxBytes) {
    Optional<String> problem = spillDownTo(maxBytes);
    while (problem.isPresent()) {
      if (!dropOldestCopy()) {
        throw new StoreFullException(maxBytes, problem.get());
      }
      problem = spillDownTo(maxBytes);
    }
  }

  /** Returns the reason why more than these bytes are left in the heap, if any. */
  private Optional<String> spillDownTo(long bytes) {
    decoded.shrinkTo(bytes - encodedBytes());
    if (encodedBytes() <= bytes) {
      return Optional.empty();
    }
    spilling.lock();
    try {
      for (StoredValue oldest = pinOldest(bytes); oldest != null; oldest = pinOldest(bytes)) {
        Optional<String> problem = spillAndUnpin(oldest);
        if (problem.isPresent()) {
          return problem;
        }
      }
      return Optional.empty();
    } finally {
      spilling.unlock();
    }
  }

  /** Pins the value that must be spilled next, or returns null if the heap has room. */
  private synchronized @Nullable StoredValue pinOldest(long maxBytes) {
    if (memoryBytes <= maxBytes) {
      return null;
    }
    StoredValue oldest = inMemory.getFirst();
    oldest.pins++;
    idleCopies.remove(oldest);
    return oldest;
  }

  /** Returns the reason why the value could not be written, if any. */
  private Optional<String> spillAndUnpin(StoredValue value) {
    List<Chunk> chunks;
    long offset;
    synchronized (this) {
      chunks = new ArrayList<>(value.inMemory);
      offset = value.diskBytes;
    }
    // Each reader wants one part, which should therefore be contiguous.
    chunks.sort(Comparator.comparingInt(chunk -> chunk.part));
    try {
      requireRoomInIndex(chunks.size());
      files.append(value, chunks, offset, diskBytes());
      onSpill.accept(markSpilled(value, chunks));
      return Optional.empty();
    } catch (IOException failed) {
      return Optional.of(String.valueOf(failed.getMessage()));
    } finally {
      unpin(value);
    }
  }

  /** A shuffle with very many parts has such small blocks that their index could fill the heap. */
  private synchronized void requireRoomInIndex(int moreChunks) throws IOException {
    if ((diskChunks + moreChunks) * INDEX_ENTRY_BYTES > limits.maxIndexBytes()) {
      throw new IOException(
          "the heap has no room for an index of more than %s blocks, so use fewer partitions or a larger heap"
              .formatted(diskChunks));
    }
  }

  private synchronized long markSpilled(StoredValue value, List<Chunk> chunks) {
    long bytes = 0;
    for (Chunk chunk : chunks) {
      chunk.bytes = null;
      bytes += chunk.length;
    }
    long freed = bytes + (long) chunks.size() * CHUNK_OVERHEAD_BYTES;
    value.inMemory.subList(0, chunks.size()).clear();
    value.memoryBytes -= freed;
    value.diskBytes += bytes;
    memoryBytes -= freed;
    diskBytes += bytes;
    value.diskChunks += chunks.size();
    diskChunks += chunks.size();
    if (value.inMemory.isEmpty()) {
      inMemory.remove(value);
    }
    return bytes;
  }

  private boolean dropOldestCopy() {
    StoredValue oldest;
    synchronized (this) {
      if (idleCopies.isEmpty()) {
        return false;
      }
      oldest = idleCopies.removeFirst();
    }
    release(oldest);
    return true;
  }

  /** Returns the bytes of a result of one chunk if they are in the heap. Does not block. */
  synchronized Optional<Payload> peek(BlockKey key) {
    return Optional.ofNullable(byRun.getOrDefault(key.run(), Map.of()).get(key.ofAllParts()))
        .map(value -> value.parts.getFirst())
        .filter(chunks -> chunks.size() == 1)
        .map(chunks -> chunks.getFirst().bytes);
  }
}
