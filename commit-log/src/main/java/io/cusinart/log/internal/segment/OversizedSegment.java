package io.cusinart.log.internal.segment;

import com.google.protobuf.UnsafeByteOperations;
import io.cusinart.log.internal.proto.StateProto.Split;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * A segment that was written under a higher retention, and of which only the end is still retained.
 * Files can only be deleted whole, so that end is moved into new segments, the last batches first.
 * Each step leaves a complete log. Immutable.
 *
 * @param stepBytes the least surplus that is worth a split
 * @param surplusBytes the size at its beginning that is no longer retained
 * @param expiredMillis the append time up to which batches are no longer retained
 */
public record OversizedSegment(
    LogSegment segment, long stepBytes, long surplusBytes, long expiredMillis) {

  /** The size that one command moves, unless a single batch is larger. */
  private static final int MOVED_BYTES = 2 << 20;

  /**
   * Reads the next step; empty if none is needed, or the files cannot be read now. Blocks.
   *
   * @param roomBytes the size that all steps together may copy
   */
  public Optional<Split> readSplit(long roomBytes) {
    try {
      return read(roomBytes);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException _) {
      segment.files().repair(segment.indexName());
      segment.files().repair(segment.storeName());
      return Optional.empty();
    }
  }

  private Optional<Split> read(long roomBytes) throws IOException {
    Index whole = segment.index(false);
    var index = new Index(whole.file(), whole.search(segment.next() - 1 - segment.base()) + 1);
    long last = index.entries() - 1;
    long kept = Math.min(Math.max(firstKeptBySize(index), firstKeptByAge(index)), last);
    if (kept == 0 || segment.sizeBytes() - index.get(kept).position() > roomBytes) {
      return Optional.empty();
    }
    long fitting = 1 + index.findLast(each -> each.position() < segment.sizeBytes() - MOVED_BYTES);
    return Optional.of(readAfter(index.get(Math.clamp(fitting, kept, last) - 1)));
  }

  private long firstKeptBySize(Index index) throws IOException {
    long number = index.findLast(each -> each.position() <= surplusBytes);
    return index.get(number).position() >= stepBytes ? number : 0;
  }

  private long firstKeptByAge(Index index) throws IOException {
    if (segment.oldestMillis() > expiredMillis) {
      return 0;
    }
    Store store = openStore(0);
    return 1 + index.findLast(each -> batchAt(store, each).appendMillis() <= expiredMillis);
  }

  /** Reads and checks all batches after this one. */
  private Split readAfter(Index.Entry staying) throws IOException {
    Store store = openStore(MOVED_BYTES);
    RecordBatch batch = batchAt(store, staying);
    Split.Builder split =
        Split.newBuilder()
            .setBase(segment.base())
            .setNext(segment.next())
            .setNewestMillis(batch.appendMillis());
    long start = staying.position() + batch.sizeBytes();
    if (segment.sizeBytes() - start > Math.max(MOVED_BYTES, RecordBatch.MAX_BYTES)) {
      throw new DamagedStoreException(start, "is not where the index has it");
    }
    for (long position = start; batch.next() < segment.next(); position += batch.sizeBytes()) {
      batch = store.batchAt(position, batch.next());
      split
          .addBatchesBuilder()
          .setCount(batch.count())
          .setAppendMillis(batch.appendMillis())
          .setRecords(UnsafeByteOperations.unsafeWrap(batch.records()));
    }
    return split.build();
  }

  private Store openStore(int readAhead) {
    return new Store(
        (at, target) -> segment.files().read(segment.storeName(), at, target),
        segment.sizeBytes(),
        readAhead);
  }

  private RecordBatch batchAt(Store store, Index.Entry entry) throws IOException {
    return store.batchAt(entry.position(), segment.base() + entry.relativeOffset());
  }
}
