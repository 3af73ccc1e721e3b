package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.childjvms.driver.DriverProtocol.Chunk;
import io.cusinart.childjvms.driver.DriverProtocol.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The standard output and error of one program, on disk and in the order in which they were read.
 * Two segments of half the limit are kept, each in a file that is named by its offset. A frame
 * consists of a byte for its kind, its length in four bytes, and the data. Thread-safe; methods
 * block.
 */
final class DriverOutput {

  /** The maximum length of the data in a frame. */
  static final int MAX_FRAME_BYTES = 16 << 10;

  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int PAGE_BYTES = 256 << 10;
  private static final byte STDOUT = 1;
  private static final byte STDERR = 2;
  private static final String PREFIX = "output-";

  /** The time after its last request for which a reader holds up the program. */
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(30);

  private final Path directory;
  private final long maxBytes;
  private final DriverDisk disk;

  /** The offsets at which the segments begin. */
  private final TreeSet<Long> segments = new TreeSet<>();

  private volatile long storedBytes;
  private volatile long allowedBytes = Long.MAX_VALUE;
  private long end;
  private boolean exited;
  private boolean closed;
  private long readerOffset = Long.MAX_VALUE;
  private long readerDeadlineNanos;

  /** The notice about output that could not be written since the last frame; empty if none. */
  private String unwritten = "";

  /** Opens the output in a directory, which may hold that of an earlier run of the worker. */
  DriverOutput(Path directory, long maxBytes, DriverDisk disk) {
    this.directory = directory;
    this.maxBytes = maxBytes;
    this.disk = disk;
    for (Path file : DriverDisk.list(directory)) {
      String name = String.valueOf(file.getFileName());
      if (name.matches(PREFIX + "[0-9]{1,18}")) {
        long start = Long.parseLong(name.substring(PREFIX.length()));
        segments.add(start);
        end = Math.max(end, start + file.toFile().length());
      }
    }
    storedBytes = segments.isEmpty() ? 0 : end - segments.getFirst();
  }

  /** Returns the size of the files. Does not block. */
  long bytes() {
    return storedBytes;
  }

  /** Sets the size beyond which the files must not grow, for lack of room. Does not block. */
  void allow(long newAllowedBytes) {
    allowedBytes = newAllowedBytes;
  }

  /**
   * Appends bytes. Like a pipe, waits instead of displacing output that the latest reader still
   * lacks. If there is no room, the bytes are dropped, and readers are told so.
   */
  synchronized void append(boolean stderr, byte[] bytes, int length) throws InterruptedException {
    while (!exited
        && segments.size() > 1
        && !fits(length)
        && readerOffset < segments.getLast()
        && readerDeadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, readerDeadlineNanos - System.nanoTime());
    }
    if (closed) {
      return;
    }
    try {
      disk.requireSpace(directory, length);
      // A frame that begins a new segment displaces the older one.
      if (storedBytes + length > allowedBytes && (segments.size() < 2 || fits(length))) {
        throw new DriverDisk.NoSpaceException(
            "the files of its programs have reached %smax-store-bytes; free space with `cusinart cancel --delete NAME`, or raise the limit"
                .formatted(DriverSettings.SECTION));
      }
      if (!unwritten.isEmpty()) {
        byte[] notice = "\ncusinart: %s\n".formatted(unwritten).getBytes(UTF_8);
        writeFrame(STDERR, notice, notice.length);
        unwritten = "";
      }
      writeFrame(stderr ? STDERR : STDOUT, bytes, length);
    } catch (IOException failed) {
      unwritten = "the worker has dropped output: " + DriverDisk.describe(failed, directory);
    }
    notifyAll();
  }

  private void writeFrame(byte kind, byte[] bytes, int length) throws IOException {
    var frame = ByteBuffer.allocate(HEADER_BYTES + length);
    frame.put(kind).putInt(length).put(bytes, 0, length);
    if (segments.isEmpty() || !(exited || fits(length))) {
      if (segments.size() > 1) {
        Files.deleteIfExists(fileOf(segments.removeFirst()));
      }
      segments.add(end);
    }
    // Unlike a channel, this file is not closed by an interrupt.
    try (var file = new RandomAccessFile(fileOf(segments.getLast()).toFile(), "rw")) {
      file.seek(end - segments.getLast());
      file.write(frame.array());
    }
    end += frame.capacity();
    storedBytes = end - segments.getFirst();
  }

  private boolean fits(int length) {
    return end - segments.getLast() + HEADER_BYTES + length <= maxBytes / 2;
  }

  private Path fileOf(long start) {
    return directory.resolve(PREFIX + start);
  }

  /** Lets the little that is left in the pipes of an ended process exceed the limit at once. */
  synchronized void onExit() {
    exited = true;
    notifyAll();
  }

  /** Makes the output durable. */
  synchronized void force() throws IOException {
    for (long start : segments) {
      DriverDisk.force(fileOf(start));
    }
    DriverDisk.force(directory);
  }

  /** Marks the end of the output. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  /**
   * Returns the frames from an offset on, after waiting for at most this time if there are none.
   */
  synchronized Page read(long offset, Duration wait) throws IOException, InterruptedException {
    readerOffset = offset;
    readerDeadlineNanos = System.nanoTime() + READER_TIMEOUT.toNanos();
    notifyAll();
    long deadlineNanos = System.nanoTime() + wait.toNanos();
    while (offset >= end && !closed && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
    if (offset >= end) {
      return new Page(List.of(), offset, unwritten, closed);
    }
    long from = Math.max(offset, segments.getFirst());
    String gap =
        from == offset
            ? ""
            : "the worker has dropped older output, beyond %smax-output-bytes %s"
                .formatted(DriverSettings.SECTION, maxBytes);
    long segmentEnd = Objects.requireNonNullElse(segments.higher(from), end);
    ByteBuffer frames = readBytes(from, (int) Math.min(PAGE_BYTES, segmentEnd - from));
    List<Chunk> chunks = parse(frames);
    // A segment ends with an incomplete frame if the worker was killed while it wrote.
    long next = chunks.isEmpty() ? segmentEnd : from + frames.position();
    return new Page(chunks, next, gap, closed && next == end && unwritten.isEmpty());
  }

  private ByteBuffer readBytes(long from, int length) throws IOException {
    long start = requireNonNull(segments.floor(from));
    try (InputStream in = Files.newInputStream(fileOf(start))) {
      long _ = in.skip(from - start);
      return ByteBuffer.wrap(in.readNBytes(length));
    }
  }

  /** Returns the complete frames, and advances the buffer past them. */
  private static List<Chunk> parse(ByteBuffer frames) {
    var chunks = new ArrayList<Chunk>();
    while (frames.remaining() > HEADER_BYTES) {
      int data = frames.position() + HEADER_BYTES;
      int length = frames.getInt(frames.position() + 1);
      if (length <= 0 || length > frames.limit() - data) {
        break;
      }
      chunks.add(new Chunk(frames.get() == STDERR, frames.slice(data, length)));
      frames.position(data + length);
    }
    return chunks;
  }
}
