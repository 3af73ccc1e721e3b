package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the entries that keep the oldest segment from being deleted, so that copies of them are
 * written with the next frames (segment cleaning; Rosenblum and Ousterhout, "The Design and
 * Implementation of a Log-Structured File System", 1992). Not thread-safe.
 *
 * <p>A log with few entries in the segment has them copied. A log with many is reported to its
 * owner first, since a snapshot is usually shorter than the entries it replaces. If the owner does
 * not react and the files grow further, these entries are copied too. So the files are never much
 * longer than four times the entries that are needed. Only the copies for one frame are in memory.
 */
final class LogCleaner {

  private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);

  /** Logs with fewer entries in the oldest segment have them copied at once. */
  private static final int MANY_ENTRIES = 32;

  /** Each frame copies at least the size of a segment divided by this number. */
  private static final int COPY_DIVISOR = 32;

  private static final int READ_BYTES = 32 * 1_024;
  private static final int NONE = 0;

  /** The positions of one log's entries in the segment. */
  private final class Candidates {

    private final LogIndex log;
    private final long[] positions;

    /** The number of leading positions that are known to have left the segment. */
    private int done;

    Candidates(LogIndex log) {
      this.log = log;
      this.positions = log.positionsIn(segment);
    }

    private boolean isNeeded(int index) {
      return LogIndex.segmentOf(log.locationOf(positions[index])) == segment;
    }

    /** Adds copies until they have this length, and returns their length. */
    int addCopies(List<LogRecord> copies, int maxBytes) throws IOException {
      while (done < positions.length && !isNeeded(done)) {
        done++;
      }
      var reader = new LogReader(disk, log);
      int length = 0;
      for (int i = done; i < positions.length && length < maxBytes; i++) {
        if (isNeeded(i)) {
          byte[] bytes = reader.read(positions[i], READ_BYTES);
          copies.add(new LogRecord(LogRecord.Kind.ENTRY, log.number(), positions[i], bytes).copy());
          length += copies.getLast().length();
        }
      }
      return length;
    }
  }

  private final Disk disk;
  private final LogCatalog catalog;
  private final int segmentBytes;

  /** Number of the segment that the candidates are in. */
  private int segment;

  private final List<Candidates> ofSmallLogs = new ArrayList<>();
  private final List<Candidates> ofLargeLogs = new ArrayList<>();

  LogCleaner(Disk disk, LogCatalog catalog, int segmentBytes) {
    this.disk = disk;
    this.catalog = catalog;
    this.segmentBytes = segmentBytes;
  }

  /**
   * Returns the copies that the next frame should begin with. They cease to be candidates once the
   * catalog has their new location.
   *
   * @param segments the files of the journal
   * @param frameBytes length of the operations in that frame
   */
  List<LogRecord> nextCopies(SegmentWriter segments, int frameBytes) {
    return copies(segments, Math.max(frameBytes, segmentBytes / COPY_DIVISOR));
  }

  /** Returns whether the next frame would have copies. */
  boolean hasCopies(SegmentWriter segments) {
    return !copies(segments, 1).isEmpty();
  }

  private List<LogRecord> copies(SegmentWriter segments, int maxBytes) {
    long liveBytes = catalog.liveBytes();
    int oldest = catalog.oldestSegment(segments.segment());
    boolean worthwhile = segments.length() > 2 * liveBytes + 2L * segmentBytes;
    if (segment != NONE && (segment != oldest || !worthwhile)) {
      forgetCandidates();
    }
    if (!worthwhile || oldest == segments.segment()) {
      return List.of();
    }
    if (segment == NONE) {
      findCandidates(oldest);
    }
    if (segments.usesReserve()) {
      return copiesIfFew();
    }
    List<LogRecord> copies = read(ofSmallLogs, maxBytes);
    boolean urgent = segments.length() > 4 * liveBytes + 4L * segmentBytes;
    return copies.isEmpty() && urgent ? read(ofLargeLogs, maxBytes) : copies;
  }

  /** Spends the last space of a full disk only on copies that free the segment at once. */
  private List<LogRecord> copiesIfFew() {
    var all = new ArrayList<>(ofSmallLogs);
    all.addAll(ofLargeLogs);
    int maxBytes = segmentBytes / COPY_DIVISOR;
    List<LogRecord> copies = read(all, maxBytes);
    return copies.stream().mapToInt(LogRecord::length).sum() < maxBytes ? copies : List.of();
  }

  private List<LogRecord> read(List<Candidates> candidates, int maxBytes) {
    var copies = new ArrayList<LogRecord>();
    try {
      int left = maxBytes;
      for (Candidates each : candidates) {
        left -= each.addCopies(copies, left);
      }
    } catch (RuntimeFailure.Corrupt | IOException unreadable) {
      if (!DiskFailure.lacksDescriptors(unreadable)) {
        LOG.error(
            "[{}] cannot be cleaned up, so the logs take ever more space: {}; check the disk, and restart this node",
            Segment.nameOf(segment),
            unreadable.getMessage());
        ofSmallLogs.clear();
        ofLargeLogs.clear();
      }
    }
    return copies;
  }

  private void forgetCandidates() {
    segment = NONE;
    ofSmallLogs.clear();
    ofLargeLogs.clear();
    catalog.logs().forEach(log -> log.setNeedsTruncation(false));
  }

  private void findCandidates(int oldest) {
    segment = oldest;
    for (LogIndex log : catalog.logs()) {
      var found = new Candidates(log);
      boolean large = found.positions.length >= MANY_ENTRIES;
      log.setNeedsTruncation(large);
      if (found.positions.length > 0) {
        (large ? ofLargeLogs : ofSmallLogs).add(found);
      }
    }
  }
}
