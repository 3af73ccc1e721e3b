package io.cusinart.files.internal.objects;

import static io.cusinart.files.internal.directory.ChunkLocation.MAX_BYTES;

import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.ObjectEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The chunks that an object has after a ranged write. Pure and immutable.
 *
 * <p>The caller's bytes become chunks of their own, which no other write can invalidate. Chunks are
 * immutable, so the rest of a chunk that the range covers in part is copied. The copy is divided,
 * which makes later writes near this one cheap. A gap refers to one chunk of zeros many times.
 *
 * <p>Each chunk takes space in the directory and in every commit of its object. A write that
 * exceeds the budget of chunks therefore merges neighbours, like the compaction of a log-structured
 * merge tree (O'Neil, Cheng, Gawlick and O'Neil, 1996). No new chunk crosses a multiple of 16 MiB,
 * so that merging can always arrive at full chunks.
 *
 * @param offset the position of the range in the object
 * @param length the number of bytes in the range
 */
record WritePlan(long offset, int length) {

  /** The size of the smallest chunks that are worth a file of their own. */
  private static final int PAGE_BYTES = 4 << 10;

  private static final int MAX_BUDGET = 4_096;

  /** The most chunks into which the copy of one chunk is divided. */
  private static final int MAX_PIECES = 32;

  private static final int FEW_CHUNKS = 8;

  /** The most chunks that one merge reads. */
  private static final int MAX_RUN = 256;

  private interface ExtentSource {
    Extent at(long position, int length);
  }

  /** Returns the chunks of the caller's bytes, which do not depend on the object. */
  List<PlannedChunk> givenChunks() {
    return divide(
        offset, end(), MAX_BYTES, (at, count) -> new Extent.Given((int) (at - offset), count));
  }

  /** Returns all chunks of the object, given all those that it has now. */
  List<PlannedChunk> applyTo(List<ChunkLocation> old) {
    long oldSize = old.stream().mapToLong(ChunkLocation::length).sum();
    long size = Math.max(oldSize, end());
    long budget = budgetOf(size, offset == oldSize && !hasGap(old));
    long spare = old.size() - fewestChunksOf(oldSize);
    long unit = Math.max(Integer.highestOneBit(length), roundUp(size / Math.max(1, budget)));
    var before = new ArrayList<PlannedChunk>();
    var after = new ArrayList<PlannedChunk>();
    long start = 0;
    for (ChunkLocation each : old) {
      long next = start + each.length();
      if (next <= offset || (length == 0 && start < offset)) {
        before.add(PlannedChunk.keeping(each));
      } else if (start >= end()) {
        after.add(PlannedChunk.keeping(each));
      } else {
        long origin = start;
        ExtentSource copy = (at, count) -> new Extent.Stored(each, (int) (at - origin), count);
        long piece = Math.max(unit, leastPieceOf(each, spare));
        before.addAll(divide(start, offset, piece, copy));
        after.addAll(divide(end(), next, piece, copy));
      }
      start = next;
    }
    var all = new ArrayList<>(before);
    all.addAll(divide(oldSize, offset, unit, (_, count) -> new Extent.Zeros(count)));
    all.addAll(givenChunks());
    all.addAll(after);
    // An object that is above the budget, since other writes have made it, merely must not grow.
    long tolerated = Math.max(budget, spare);
    return mergeDownTo(Math.min(ObjectEntry.MAX_CHUNKS, fewestChunksOf(size) + tolerated), all);
  }

  private long end() {
    return offset + length;
  }

  private static long fewestChunksOf(long size) {
    return Math.ceilDiv(size, MAX_BYTES);
  }

  /**
   * Returns the number of chunks that an object may have beyond the fewest possible. It is lower
   * for an append, since the chunks that a log has left behind are seldom divided again.
   */
  private static long budgetOf(long size, boolean appends) {
    long pages = size / PAGE_BYTES;
    return Math.min(MAX_BUDGET, appends ? (long) Math.sqrt((double) pages) : pages);
  }

  /** Tests for a repeated chunk, which is part of a gap that other writers may be about to fill. */
  private static boolean hasGap(List<ChunkLocation> chunks) {
    return chunks.stream().map(ChunkLocation::id).distinct().count() < chunks.size();
  }

  /** Keeps the pieces large at first, since many objects get only a few edits, such as a header. */
  private static long leastPieceOf(ChunkLocation copied, long spareChunks) {
    long floor = spareChunks < FEW_CHUNKS ? ChunkStore.BLOCK_BYTES : 0;
    return Math.max(floor, roundUp(copied.length() / MAX_PIECES));
  }

  private static long roundUp(long bytes) {
    return bytes <= 1 ? 1 : Long.highestOneBit(bytes - 1) << 1;
  }

  /** Divides a range of the object at the multiples of a power of two, into chunks that fit. */
  private static List<PlannedChunk> divide(long from, long to, long unit, ExtentSource source) {
    long step = Math.min(unit, MAX_BYTES);
    var chunks = new ArrayList<PlannedChunk>();
    for (long at = from; at < to; ) {
      int count = (int) Math.min(to - at, step - at % step);
      chunks.add(PlannedChunk.of(source.at(at, count)));
      at += count;
    }
    return chunks;
  }

  private static List<PlannedChunk> mergeDownTo(long limit, List<PlannedChunk> chunks) {
    while (chunks.size() > limit) {
      List<PlannedChunk> run = cheapestRunOf(chunks);
      if (run.isEmpty()) {
        break;
      }
      PlannedChunk merged = PlannedChunk.merging(run);
      run.clear();
      run.add(merged);
    }
    return chunks;
  }

  /**
   * Returns a view of the neighbours that are best merged; empty if none can be. The bytes are
   * divided by the square of the chunks that are saved, because short runs would be cheap now, but
   * would be merged again and again.
   */
  private static List<PlannedChunk> cheapestRunOf(List<PlannedChunk> chunks) {
    List<PlannedChunk> best = List.of();
    double lowest = Double.MAX_VALUE;
    long start = 0;
    for (int first = 0; first < chunks.size(); first++) {
      long bytes = chunks.get(first).length();
      for (int saved = 1; saved < MAX_RUN && first + saved < chunks.size(); saved++) {
        bytes += chunks.get(first + saved).length();
        if (start % MAX_BYTES + bytes > MAX_BYTES) {
          break;
        }
        double cost = (double) bytes / saved / saved;
        if (cost < lowest) {
          lowest = cost;
          best = chunks.subList(first, first + saved + 1);
        }
      }
      start += chunks.get(first).length();
    }
    return best;
  }
}
