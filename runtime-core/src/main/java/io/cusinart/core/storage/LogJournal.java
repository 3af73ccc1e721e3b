package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All logs of a service on a disk, in one journal. Not thread-safe, except for the catalog and for
 * reading entries; writing blocks.
 */
final class LogJournal implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LogJournal.class);

  /** This part of a segment stays free on the disk, for deletions after a restart. */
  private static final int RESERVE_DIVISOR = 4;

  /**
   * The settings of the journal.
   *
   * @param owner the node and cluster that it belongs to
   */
  record Settings(String owner, int segmentBytes, InstantSource clock) {}

  private final Disk disk;
  private final LogCatalog catalog;
  private final SegmentWriter segments;
  private final LogCleaner cleaner;

  /**
   * The segment of the last operation. Later ones hold only copies, which gain nothing by another.
   */
  private int operatedSegment;

  private LogJournal(Disk disk, LogCatalog catalog, SegmentWriter segments, int segmentBytes) {
    this.disk = disk;
    this.catalog = catalog;
    this.segments = segments;
    this.operatedSegment = segments.segment();
    this.cleaner = new LogCleaner(disk, catalog, segmentBytes);
  }

  /**
   * Opens the journal on a disk, or creates one. A corrupt journal is moved aside and replaced by
   * an empty one. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it belongs to another node
   * @throws IOException if the disk fails
   */
  static LogJournal open(Disk disk, Settings settings) throws IOException {
    var files =
        new SegmentWriter.Settings(
            settings.segmentBytes(), settings.clock(), settings.segmentBytes() / RESERVE_DIVISOR);
    try {
      var catalog = new LogCatalog();
      var replay = new LogReplay(catalog, settings.owner());
      Optional<RecoveredSegments> found = RecoveredSegments.read(disk, replay);
      catalog.requireAllEntries();
      if (found.isPresent()) {
        var content = new SegmentContent(catalog, settings.owner());
        SegmentWriter segments = SegmentWriter.resume(disk, files, content, found.get());
        return new LogJournal(disk, catalog, segments, settings.segmentBytes());
      }
    } catch (CorruptJournalException corrupt) {
      String aside = "damaged-" + settings.clock().millis();
      disk.setAside(aside);
      LOG.error(
          "The stored logs of [{}] were moved aside as [{}] because they are corrupt: {}; this node fetches their content from the others, but check the disk",
          settings.owner(),
          aside,
          corrupt.getMessage());
    }
    var catalog = new LogCatalog();
    var content = new SegmentContent(catalog, settings.owner());
    SegmentWriter segments = SegmentWriter.create(disk, files, content);
    return new LogJournal(disk, catalog, segments, settings.segmentBytes());
  }

  /** The records with which each segment begins: the owner and the range of each log. */
  private record SegmentContent(LogCatalog catalog, String owner) implements SegmentWriter.Content {

    @Override
    public byte[] head(int fileBytes) {
      var records = new ArrayList<LogRecord>();
      byte[] utf8 = owner.getBytes(StandardCharsets.UTF_8);
      records.add(new LogRecord(LogRecord.Kind.OWNER, 0, fileBytes, utf8));
      records.addAll(catalog.describeAll());
      return encode(records);
    }

    @Override
    public int oldest(int current) {
      return catalog.oldestSegment(current);
    }
  }

  private static byte[] encode(List<LogRecord> records) {
    int length = records.stream().mapToInt(LogRecord::length).sum();
    ByteBuffer encoded = ByteBuffer.allocate(length);
    records.forEach(each -> each.encode(encoded));
    return encoded.array();
  }

  /** Returns the number of the segment that is written. */
  int segment() {
    return segments.segment();
  }

  /** Returns the length of all files. */
  long length() {
    return segments.length();
  }

  /** Returns the durable state of the logs. */
  LogCatalog catalog() {
    return catalog;
  }

  /**
   * Writes operations as one frame, which begins with copies of old entries if the files need to be
   * cleaned up. Blocks until it is on the disk; only then does the catalog have the changes.
   *
   * @throws DiskFullException if there is no space: nothing was written, and the journal remains
   *     usable
   * @throws IOException if the disk failed: its content is unknown, and this journal must no longer
   *     be written
   */
  void write(List<LogRecord> operations) throws IOException {
    int length = operations.stream().mapToInt(LogRecord::length).sum();
    List<LogRecord> records = new ArrayList<>(cleaner.nextCopies(segments, length));
    records.addAll(operations);
    byte[] entries = encode(records);
    segments.reserve(entries.length);
    int at = segments.position() + Frame.HEADER;
    int oldest = catalog.oldestSegment(segments.segment());
    segments.append(entries, oldest);
    for (LogRecord each : records) {
      apply(each, LogIndex.location(segments.segment(), at));
      at += each.length();
    }
    segments.deleteBefore(oldest);
    if (!operations.isEmpty()) {
      operatedSegment = segments.segment();
    }
  }

  /** Returns true if a frame without operations would help to delete a segment. May block. */
  boolean needsCleaning() {
    int oldest = catalog.oldestSegment(segments.segment());
    return segments.firstSegment() < oldest
        || (oldest <= operatedSegment && cleaner.hasCopies(segments));
  }

  private void apply(LogRecord record, long location) {
    try {
      catalog.apply(record, location);
    } catch (CorruptJournalException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * Reads consecutive entries of a log as long as they fit. Thread-safe.
   *
   * @param log number of the log
   * @param from position of the first entry, which is on the disk
   * @param to position after the last entry
   * @throws RuntimeFailure.Corrupt if an entry does not match its checksum
   */
  void read(int log, long from, long to, EntryBatch batch) throws IOException {
    new LogReader(disk, catalog.log(log).orElseThrow()).read(from, to, batch);
  }

  /** Describes a failure of the disk, and what to do if that is known, as part of a sentence. */
  String reasonOf(IOException failed) {
    return disk.reasonOf(failed);
  }

  /** Releases the disk. */
  @Override
  public void close() {
    disk.close();
  }
}
