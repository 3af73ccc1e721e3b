package io.cusinart.state.journal;

import io.cusinart.core.storage.CorruptJournalException;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.DiskFullException;
import io.cusinart.core.storage.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store of values by name on a disk. Not thread-safe; writing blocks.
 *
 * <p>The journal is append-only. Whole values and changes to them are grouped into frames, and
 * frames are written to segments, files of a few megabytes. Each frame is written after the
 * previous one was forced, so that a crash can damage only the last one. There are no snapshots.
 * Instead, once more than half of the content is obsolete, each new frame also contains copies of
 * some values from the oldest segment. When all its values are copied, the segment is deleted.
 */
final class Journal<T> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /** While compacting, each frame copies at least the size of a segment divided by this number. */
  private static final int COMPACTION_DIVISOR = 32;

  /**
   * The settings of a journal.
   *
   * @param owner the node and cluster that it belongs to
   */
  record Settings(String owner, int segmentBytes, InstantSource clock) {}

  private record Stored<T>(T value, int segment, int wholeBytes, int changeBytes) {}

  private final Disk disk;
  private final Codec<T> codec;
  private final Settings settings;

  /**
   * The stored values, ordered by when each was last written as a whole. The first one is therefore
   * in the oldest segment that is still needed.
   */
  private final SequencedMap<String, Stored<T>> stored = new LinkedHashMap<>();

  /** Null until the first value is written, so that a journal can be opened on a full disk. */
  private @Nullable SegmentWriter segments;

  private long liveBytes;

  private Journal(Disk disk, Codec<T> codec, Settings settings, Optional<Recovery> found)
      throws IOException {
    this.disk = disk;
    this.codec = codec;
    this.settings = settings;
    found.ifPresent(recovery -> restore(recovery.values()));
    if (found.isPresent()) {
      segments = SegmentWriter.resume(disk, files(), new SegmentContent(), found.get().segments());
    }
  }

  private SegmentWriter.Settings files() {
    return new SegmentWriter.Settings(settings.segmentBytes(), settings.clock());
  }

  /** The owner, with which each segment begins. */
  private final class SegmentContent implements SegmentWriter.Content {

    @Override
    public byte[] head(int fileBytes) {
      ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).putInt(fileBytes);
      return new Entry(Entry.Kind.OWNER, settings.owner(), length).encoded();
    }

    @Override
    public int oldest(int current) {
      return stored.isEmpty() ? current : stored.firstEntry().getValue().segment();
    }
  }

  /**
   * Opens the journal on a disk, or creates one. A corrupt journal is moved aside and replaced by
   * an empty one. Blocks.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if it belongs to another node
   * @throws IOException if the disk fails
   */
  static <T> Journal<T> open(Disk disk, Codec<T> codec, Settings settings) throws IOException {
    return new Journal<>(disk, codec, settings, recover(disk, settings));
  }

  private static Optional<Recovery> recover(Disk disk, Settings settings) throws IOException {
    try {
      return Recovery.read(disk, settings.owner());
    } catch (CorruptJournalException corrupt) {
      setAside(disk, settings, corrupt);
      return Optional.empty();
    }
  }

  private static void setAside(Disk disk, Settings settings, CorruptJournalException corrupt)
      throws IOException {
    String aside = "damaged-" + settings.clock().millis();
    disk.setAside(aside);
    LOG.error(
        "The stored state of [{}] was moved aside as [{}] because it is corrupt: {}; this node fetches it from the others, but check the disk",
        settings.owner(),
        aside,
        corrupt.getMessage());
  }

  /** Removes each value's bytes once it is decoded: keeping both would take twice the memory. */
  private void restore(SequencedMap<String, Recovery.StoredValue> found) {
    for (var next = found.pollFirstEntry(); next != null; next = found.pollFirstEntry()) {
      Recovery.StoredValue value = next.getValue();
      int changes = value.changeBytes();
      liveBytes += value.wholeBytes() + changes;
      stored.putLast(
          next.getKey(),
          new Stored<>(
              codec.decode(value.records()), value.segment(), value.wholeBytes(), changes));
    }
  }

  /** Returns the stored values by name. */
  Map<String, T> values() {
    var values = new HashMap<String, T>();
    stored.forEach((name, each) -> values.put(name, each.value()));
    return values;
  }

  /** Adds the entry that stores this value to a frame; nothing if the value is stored already. */
  void addEntry(FrameBuilder<T> frame, String name, T value) {
    Optional<byte[]> change =
        Optional.ofNullable(stored.get(name)).flatMap(known -> change(value, known));
    if (change.isEmpty()) {
      frame.addWhole(name, value, codec.encode(value));
    } else if (change.get().length > 0) {
      frame.addChange(name, value, change.get());
    }
  }

  /**
   * Returns the encoded change; empty if the whole value must be written, for example because the
   * changes since then would be longer than the value.
   */
  private Optional<byte[]> change(T value, Stored<T> known) {
    return codec
        .encodeChange(value, known.value())
        .filter(bytes -> known.changeBytes() + bytes.length <= known.wholeBytes());
  }

  /**
   * Writes a frame. Blocks until it is on the disk.
   *
   * @throws DiskFullException if there is no space: the values were not stored, and the journal
   *     remains usable
   * @throws IOException if the disk failed: the content of the disk is unknown, and this journal
   *     must no longer be used
   */
  void write(FrameBuilder<T> frame) throws IOException {
    if (segments == null && !frame.isEmpty()) {
      segments = SegmentWriter.create(disk, files(), new SegmentContent());
    }
    if (segments != null) {
      append(segments, frame);
    }
  }

  private void append(SegmentWriter segments, FrameBuilder<T> frame) throws IOException {
    compact(segments, frame);
    segments.reserve(frame.size());
    int oldest = oldestAfter(frame, segments.segment());
    segments.append(frame.entries(), oldest);
    frame.parts().forEach((name, part) -> recordStored(name, part, segments.segment()));
    segments.deleteBefore(oldest);
  }

  /** Copies values from the oldest segment into a frame, so that the segment can be deleted. */
  private void compact(SegmentWriter segments, FrameBuilder<T> frame) {
    if (segments.length() <= 2 * liveBytes + 2L * settings.segmentBytes()) {
      return;
    }
    int maxBytes =
        frame.size() + Math.max(frame.size(), settings.segmentBytes() / COMPACTION_DIVISOR);
    for (var each : stored.entrySet()) {
      if (frame.size() >= maxBytes || each.getValue().segment() == segments.segment()) {
        return;
      }
      if (!frame.hasWhole(each.getKey())) {
        FrameBuilder.Part<T> part = frame.parts().get(each.getKey());
        T value = part == null ? each.getValue().value() : part.value();
        frame.addWhole(each.getKey(), value, codec.encode(value));
      }
    }
  }

  private int oldestAfter(FrameBuilder<T> frame, int current) {
    for (var each : stored.entrySet()) {
      if (!frame.hasWhole(each.getKey())) {
        return each.getValue().segment();
      }
    }
    return current;
  }

  private void recordStored(String name, FrameBuilder.Part<T> part, int segment) {
    Stored<T> known = stored.get(name);
    liveBytes += part.bytes();
    if (!part.whole() && known != null) {
      int changes = known.changeBytes() + part.bytes();
      stored.put(name, new Stored<>(part.value(), known.segment(), known.wholeBytes(), changes));
      return;
    }
    if (known != null) {
      stored.remove(name);
      liveBytes -= known.wholeBytes() + known.changeBytes();
    }
    stored.putLast(name, new Stored<>(part.value(), segment, part.bytes(), 0));
  }

  /** Describes a failure of the disk, and what to do if that is known, as part of a sentence. */
  String reasonOf(IOException failed) {
    return disk.reasonOf(failed);
  }

  /** Releases the disk. */
  long sizeBytes() {
    return segments == null ? 0 : segments.length();
  }

  @Override
  public void close() {
    disk.close();
  }
}
