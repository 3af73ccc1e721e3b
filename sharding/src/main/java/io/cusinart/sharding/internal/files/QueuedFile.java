package io.cusinart.sharding.internal.files;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** An append-only file, with the bytes at its end that are not written yet. Not thread-safe. */
final class QueuedFile {

  private static final Pattern NAME = Pattern.compile("(\\w[\\w.-]{0,99}/)?\\w[\\w.-]{0,99}");

  /** Memory that a queued write takes besides its bytes, roughly. */
  private static final int OVERHEAD_BYTES = 64;

  private final FileManifest.Entry restored;
  private final CRC32C appended = new CRC32C();
  private final ArrayDeque<ByteBuffer> queue = new ArrayDeque<>();
  private long length;
  private long writtenLength;

  QueuedFile(FileManifest.Entry restored) {
    this.restored = restored;
    this.length = restored.length();
    this.writtenLength = length;
  }

  static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a file's name must consist of letters, digits and ._- with at most one folder, but is [%s]"
              .formatted(name));
    }
    return name;
  }

  String name() {
    return restored.name();
  }

  long length() {
    return length;
  }

  long writtenLength() {
    return writtenLength;
  }

  FileManifest.Entry entry() {
    int checksum =
        FileChecksums.combine(
            restored.checksum(), (int) appended.getValue(), length - restored.length());
    return new FileManifest.Entry(name(), length, checksum);
  }

  /** Queues bytes, and returns the memory that they take. */
  long append(ByteBuffer bytes) {
    queue.add(bytes.slice());
    appended.update(bytes.duplicate());
    length += bytes.remaining();
    return bytes.remaining() + (long) OVERHEAD_BYTES;
  }

  /** Returns the oldest queued writes: at least one if there is any, then as many as fit. */
  List<ByteBuffer> peek(int maxBytes) {
    var oldest = new ArrayList<ByteBuffer>();
    long bytes = 0;
    for (ByteBuffer each : queue) {
      bytes += each.capacity();
      if (bytes > maxBytes && !oldest.isEmpty()) {
        break;
      }
      oldest.add(each.duplicate());
    }
    return oldest;
  }

  /** Removes the oldest queued writes, and returns the memory that they took. */
  long onWritten(int count) {
    long before = writtenLength;
    for (int i = 0; i < count; i++) {
      writtenLength += queue.remove().capacity();
    }
    return writtenLength - before + (long) count * OVERHEAD_BYTES;
  }

  /**
   * Copies the queued part of a range to its place in the buffer, whose position does not change.
   * Returns the number of bytes before that part, which must be read from the disk.
   */
  int copyQueued(long position, ByteBuffer target) {
    long end = position + target.remaining();
    long start = length;
    for (var newest = queue.descendingIterator();
        end > writtenLength && start > position && newest.hasNext(); ) {
      ByteBuffer each = newest.next();
      start -= each.capacity();
      long from = Math.max(start, position);
      long to = Math.min(start + each.capacity(), end);
      if (from < to) {
        target.put(
            target.position() + (int) (from - position),
            each,
            (int) (from - start),
            (int) (to - from));
      }
    }
    return Math.clamp(writtenLength - position, 0, target.remaining());
  }
}
