package io.cusinart.core.storage;

import io.cusinart.core.storage.files.FileOpenException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends frames to the segments of a journal. Each frame is forced to the disk before the next one
 * is written, so that a crash can damage only the last one. Not thread-safe; writing blocks.
 *
 * <p>After an exception other than {@link DiskFullException}, the content of the disk is unknown,
 * and the writer must no longer be used.
 */
public final class SegmentWriter {

  private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);

  /** Suffix of a file that is being created. */
  static final String UNFINISHED = ".tmp";

  private static final int ZERO_BLOCK = 1_024 * 1_024;

  /** The number of short segments that fit into the reserve. */
  private static final int SHORT_SEGMENTS = 4;

  /**
   * The settings of a journal.
   *
   * @param segmentBytes length of a segment, unless a frame needs more
   * @param clock tells the times of the frames
   * @param reserveBytes space that further segments leave free. Only a journal that was opened on a
   *     full disk uses it, in short segments, so that its owner can record deletions
   */
  public record Settings(int segmentBytes, InstantSource clock, int reserveBytes) {

    /** Creates the settings of a journal without a reserve. */
    public Settings(int segmentBytes, InstantSource clock) {
      this(segmentBytes, clock, 0);
    }
  }

  /** The content of a journal, as far as each segment begins with it. */
  public interface Content {

    /**
     * Returns the first entries of a new segment. Their length does not depend on the parameter.
     *
     * @param fileBytes length of the segment
     */
    byte[] head(int fileBytes);

    /**
     * Returns the number of the oldest segment that is needed.
     *
     * @param current the number of the segment that is written next
     */
    int oldest(int current);
  }

  private final Disk disk;
  private final Settings settings;
  private final Content content;
  private final SequencedMap<Integer, Integer> lengths = new LinkedHashMap<>();
  private int segment;
  private int position;
  private int previousChecksum;
  private boolean usesReserve;

  private SegmentWriter(Disk disk, Settings settings, Content content) {
    this.disk = disk;
    this.settings = settings;
    this.content = content;
  }

  /** Creates the first segment of a new journal. */
  public static SegmentWriter create(Disk disk, Settings settings, Content content)
      throws IOException {
    var writer = new SegmentWriter(disk, settings, content);
    writer.startSegment(1, 0);
    return writer;
  }

  /** Continues after the last frame, and deletes the segments that are no longer needed. */
  public static SegmentWriter resume(
      Disk disk, Settings settings, Content content, RecoveredSegments found) throws IOException {
    var writer = new SegmentWriter(disk, settings, content);
    writer.lengths.putAll(found.lengths());
    Frame last = found.last().last();
    writer.segment = found.last().number();
    writer.position = last.end();
    writer.previousChecksum = last.checksum();
    writer.rewriteLastFrame(found.last(), last);
    writer.deleteUnlistedSegments();
    writer.usesReserve = settings.reserveBytes() > 0 && writer.isDiskFull();
    return writer;
  }

  /**
   * Writes the last frame again, followed by zeros, and forces it to the disk. After a failed
   * fsync, the frame may exist only in the page cache: it can be read, but would be lost in a power
   * failure.
   */
  private void rewriteLastFrame(Segment torn, Frame last) throws IOException {
    String name = Segment.nameOf(segment);
    if (torn.torn()) {
      LOG.warn(
          "Removed a write from [{}] at [{}] that a crash had cut short; it was never acknowledged",
          name,
          position);
    }
    byte[] rest = new byte[torn.length() - last.position()];
    last.copyTo(rest);
    disk.write(name, last.position(), ByteBuffer.wrap(rest));
    disk.force(name);
    disk.forceNames();
  }

  /**
   * Deletes what is older than the segments in use. May be called only once the last frame is on
   * the disk, since the frame before it may need these segments.
   */
  private void deleteUnlistedSegments() throws IOException {
    int oldest = lengths.firstEntry().getKey();
    for (String name : disk.names()) {
      Segment.numberOf(name).filter(number -> number < oldest).ifPresent(this::deleteSegment);
    }
  }

  private boolean isDiskFull() {
    return disk.freeBytes() < (long) settings.segmentBytes() + settings.reserveBytes();
  }

  /** Returns whether the disk has been full since the journal was opened. */
  boolean usesReserve() {
    usesReserve = usesReserve && isDiskFull();
    return usesReserve;
  }

  /** Returns the number of the segment to which frames are appended. */
  public int segment() {
    return segment;
  }

  /** Returns the number of the oldest segment that exists. */
  int firstSegment() {
    return lengths.firstEntry().getKey();
  }

  /** Returns the position of the next frame in its segment. */
  public int position() {
    return position;
  }

  /** Returns the length of all segments together. */
  public long length() {
    long sum = 0;
    for (int each : lengths.values()) {
      sum += each;
    }
    return sum;
  }

  /**
   * Starts the next segment if the current one has no room for a frame with this many bytes of
   * entries.
   *
   * @throws DiskFullException if there is no space for a segment: nothing was changed
   */
  public void reserve(int bytes) throws IOException {
    int length = Frame.HEADER + Frame.padded(bytes);
    if (position + length > lengths.lastEntry().getValue()) {
      startSegment(segment + 1, length);
    }
  }

  /**
   * Appends a frame, for which there must be room. Blocks until it is on the disk.
   *
   * @param oldest the first segment that is still needed once this frame is on the disk
   * @throws DiskFullException if the segment cannot be opened: nothing was changed
   */
  public void append(byte[] entries, int oldest) throws IOException {
    ByteBuffer frame =
        Frame.encode(
            segment, position, settings.clock().millis(), oldest, previousChecksum, entries);
    int length = frame.remaining();
    String name = Segment.nameOf(segment);
    try {
      disk.write(name, position, frame);
    } catch (FileOpenException unopened) {
      throw DiskFullException.unopened(disk.reasonOf(unopened));
    }
    disk.force(name);
    previousChecksum = Frame.checksumOf(frame);
    position += length;
  }

  /** Deletes the segments before this one. */
  public void deleteBefore(int oldest) {
    while (lengths.firstEntry().getKey() < oldest) {
      deleteSegment(lengths.pollFirstEntry().getKey());
    }
  }

  /**
   * Creates the next segment, filled with zeros, so that later writes into it need no more space.
   */
  private void startSegment(int number, int least) throws IOException {
    int head = Frame.HEADER + Frame.padded(content.head(0).length);
    boolean isShort = usesReserve();
    int usual = isShort ? settings.reserveBytes() / SHORT_SEGMENTS : settings.segmentBytes();
    int size = Math.max(usual, head + least);
    long needed = (long) size + (isShort || lengths.isEmpty() ? 0 : settings.reserveBytes());
    long free = disk.freeBytes();
    if (free < needed) {
      throw new DiskFullException(needed, free);
    }
    ByteBuffer first =
        Frame.encode(
            number,
            0,
            settings.clock().millis(),
            content.oldest(number),
            previousChecksum,
            content.head(size));
    String name = Segment.nameOf(number);
    createFile(name + UNFINISHED, size, first);
    disk.force(name + UNFINISHED);
    disk.rename(name + UNFINISHED, name);
    disk.forceNames();
    lengths.putLast(number, size);
    segment = number;
    position = first.capacity();
    previousChecksum = Frame.checksumOf(first);
  }

  private void createFile(String name, int size, ByteBuffer head) throws IOException {
    try {
      for (int at = 0; at < size; at += ZERO_BLOCK) {
        disk.write(name, at, ByteBuffer.allocate(Math.min(ZERO_BLOCK, size - at)));
      }
      disk.write(name, 0, head);
    } catch (IOException refusal) {
      disk.delete(name);
      var refused = DiskFullException.refused(size, disk.freeBytes(), disk.reasonOf(refusal));
      refused.initCause(refusal);
      throw refused;
    }
  }

  private void deleteSegment(int number) {
    String name = Segment.nameOf(number);
    try {
      disk.delete(name);
    } catch (IOException failed) {
      LOG.warn("[{}] is no longer needed but cannot be deleted", name, failed);
    }
  }
}
