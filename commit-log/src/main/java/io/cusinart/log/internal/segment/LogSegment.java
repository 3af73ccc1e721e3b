package io.cusinart.log.internal.segment;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.proto.StateProto.SavedSegment;
import io.cusinart.sharding.ShardFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * A part of a log in two files, {@code BASE.store} and {@code BASE.index}. Immutable: an append
 * returns the longer segment, so that other threads can read the shorter one meanwhile.
 *
 * @param next the offset after its last record
 * @param oldestMillis the append time of its first batch
 * @param newestMillis the latest append time of its batches
 * @param sizeBytes the size of its batches. After a split its files are longer, and continue with
 *     batches that belong to later segments
 */
public record LogSegment(
    ShardFiles files,
    String storeName,
    String indexName,
    long base,
    long next,
    long oldestMillis,
    long newestMillis,
    long sizeBytes) {

  static final String STORE = ".store";
  static final String INDEX = ".index";

  private static final int MIN_READ_BYTES = 4 * 1_024;
  private static final int SCAN_BYTES = 1 << 20;

  static LogSegment of(ShardFiles files, String folder, SavedSegment saved) {
    String name = folder + "/" + saved.getBase();
    return new LogSegment(
        files,
        name + STORE,
        name + INDEX,
        saved.getBase(),
        saved.getNext(),
        saved.getOldestMillis(),
        saved.getNewestMillis(),
        saved.getUsedBytes() > 0 ? saved.getUsedBytes() : files.length(name + STORE));
  }

  SavedSegment save() {
    return SavedSegment.newBuilder()
        .setBase(base)
        .setNext(next)
        .setOldestMillis(oldestMillis)
        .setNewestMillis(newestMillis)
        .setUsedBytes(sizeBytes == files.length(storeName) ? 0 : sizeBytes)
        .build();
  }

  LogSegment append(RecordBatch batch) {
    files.append(storeName, batch.header());
    files.append(storeName, batch.records());
    files.append(indexName, new Index.Entry(batch.base() - base, sizeBytes).encode());
    return new LogSegment(
        files,
        storeName,
        indexName,
        base,
        batch.next(),
        oldestMillis,
        Math.max(newestMillis, batch.appendMillis()),
        sizeBytes + batch.sizeBytes());
  }

  /** Returns the part before a batch. It must get no further appends. */
  LogSegment before(long offset, long position, long lastMillis) {
    return new LogSegment(
        files, storeName, indexName, base, offset, oldestMillis, lastMillis, position);
  }

  void delete() {
    files.delete(storeName);
    files.delete(indexName);
  }

  /**
   * Reads at least one record, and stops before damage. The page is empty if the segment has been
   * deleted. Blocks.
   *
   * @param sealed true if the segment gets no further appends
   * @throws RuntimeFailure.Corrupt if the first record is damaged
   */
  public RecordPage read(Read wanted, boolean sealed) {
    long expected = (sizeBytes / (next - base) + 16) * wanted.getMax();
    int bytes = (int) Math.min(Math.max(expected, MIN_READ_BYTES), wanted.getMaxBytes());
    var store = new Store((at, target) -> files.read(storeName, at, target), sizeBytes, bytes);
    var page =
        new RecordPage.Builder(
            wanted.getOffset(),
            wanted.getMax(),
            wanted.getMaxBytes(),
            (int) Math.min(bytes, sizeBytes));
    Index index = index(sealed);
    try {
      try {
        fill(page, store, index.get(index.search(wanted.getOffset() - base)));
      } catch (IOException _) {
        files.repair(indexName);
        fill(page, store, Index.Entry.FIRST);
      }
    } catch (NoSuchFileException _) {
      return RecordPage.EMPTY;
    } catch (IOException damaged) {
      files.repair(storeName);
      throw new RuntimeFailure.Corrupt(
          "offset %s cannot be read from %s: %s; restore the file, or continue at offset %s"
              .formatted(
                  wanted.getOffset(),
                  storeName,
                  damaged.getMessage(),
                  nextBatch(index, wanted.getOffset())));
    }
    return page.build();
  }

  /** Returns the first offset of the batch after the one with this offset. */
  private long nextBatch(Index index, long offset) {
    try {
      long after = base + index.get(index.search(offset - base) + 1).relativeOffset();
      return Math.clamp(after, offset + 1, next);
    } catch (IOException _) {
      return next;
    }
  }

  Index index(boolean sealed) {
    return new Index(
        sealed
            ? (at, target) -> files.readMapped(indexName, at, target)
            : (at, target) -> files.read(indexName, at, target),
        files.length(indexName) / Index.ENTRY_BYTES);
  }

  /** Fails only while the page is empty. */
  private void fill(RecordPage.Builder page, Store store, Index.Entry start) throws IOException {
    long position = start.position();
    try {
      for (long offset = base + start.relativeOffset(); offset < next && !page.isFull(); ) {
        RecordBatch batch = store.batchAt(position, offset);
        page.add(batch);
        position += batch.sizeBytes();
        offset = batch.next();
      }
    } catch (IOException failed) {
      if (page.isEmpty()) {
        throw failed;
      }
    }
    if (page.isEmpty()) {
      throw new DamagedStoreException(start.position(), "does not have the offset");
    }
  }

  /** Computes a file from the store beside it, if it is an index. Blocks. */
  public static Optional<byte[]> rebuildIndex(ShardFiles files, String file, long length)
      throws IOException {
    if (!file.endsWith(INDEX)) {
      return Optional.empty();
    }
    String name = file.substring(0, file.length() - INDEX.length());
    long base = Long.parseLong(name.substring(name.indexOf('/') + 1));
    var store =
        new Store(
            (at, target) -> files.read(name + STORE, at, target),
            files.length(name + STORE),
            SCAN_BYTES);
    return Optional.of(Index.rebuild(store, base, length / Index.ENTRY_BYTES));
  }
}
