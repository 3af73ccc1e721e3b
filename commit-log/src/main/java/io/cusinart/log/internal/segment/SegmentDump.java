package io.cusinart.log.internal.segment;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cusinart.log.v1.LogProto;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and checks the segments in a folder without a node. Besides batches it reads the format of
 * the log in "Distributed Services with Go" (Jeffery, 2021), where each record follows its length
 * and has no checksum. Not thread-safe; blocks.
 */
public final class SegmentDump {

  private static final Pattern STORE_NAME = Pattern.compile("(0|[1-9][0-9]{0,17})\\.store");
  private static final int READ_BYTES = 1 << 20;
  private static final int MAX_PLAIN_BYTES = 64 << 20;

  /** The receiver of what is read. */
  public interface Listener {

    void onRecord(LogProto.Record record);

    /** Reports damage, in a line that begins with the file's name. */
    void onDamage(String line);
  }

  private final Listener listener;
  private long next = -1;

  /** The offset after the last record that was passed on. The files of a split segment overlap. */
  private long delivered;

  private SegmentDump(Listener listener) {
    this.listener = listener;
  }

  /** Returns the folders with segments at or below a directory. */
  public static List<Path> findLogs(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.toRealPath())) {
      return files
          .filter(each -> baseOf(each) >= 0 && Files.isRegularFile(each))
          .map(each -> requireNonNull(each.getParent()))
          .distinct()
          .sorted()
          .toList();
    }
  }

  private static long baseOf(Path file) {
    Matcher name = STORE_NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches() ? Long.parseLong(name.group(1)) : -1;
  }

  /** Passes on all readable records of one log, in order. */
  public static void read(Path folder, Listener listener) throws IOException {
    List<Long> bases;
    try (Stream<Path> files = Files.list(folder)) {
      bases = files.map(SegmentDump::baseOf).filter(each -> each >= 0).sorted().toList();
    }
    var dump = new SegmentDump(listener);
    for (long base : bases) {
      Path file = folder.resolve(base + LogSegment.STORE);
      try (FileChannel channel = FileChannel.open(file)) {
        Path index = folder.resolve(base + LogSegment.INDEX);
        dump.read(file, new Store(contentOf(channel), channel.size(), READ_BYTES), base, index);
      }
    }
  }

  private static FileContent contentOf(FileChannel channel) {
    return (position, target) -> {
      while (target.hasRemaining()) {
        if (channel.read(target, position + target.position()) < 0) {
          throw new DamagedStoreException(position, "is cut off");
        }
      }
    };
  }

  private void read(Path file, Store store, long base, Path index) throws IOException {
    boolean plain = isPlain(store, base);
    if (next >= 0 && (plain ? next != base : Math.max(next, delivered) < base)) {
      listener.onDamage("%s: the segment before it ends at offset %s".formatted(file, next));
    }
    next = base;
    for (long position = 0; position < store.length(); ) {
      try {
        position += plain ? readPlain(store, position) : readBatch(store, position);
      } catch (DamagedStoreException damaged) {
        listener.onDamage("%s, offset %s: %s".formatted(file, next, damaged.getMessage()));
        Optional<Index.Entry> after = findAfter(index, position, store.length());
        next = after.map(each -> base + each.relativeOffset()).orElse(-1L);
        position = after.map(Index.Entry::position).orElse(store.length());
      }
    }
  }

  /** Returns true if the first bytes are no batch, but a record with the right offset. */
  private static boolean isPlain(Store store, long base) throws IOException {
    try {
      var _ = store.batchAt(0, base);
      return false;
    } catch (DamagedStoreException _) {
      try {
        ByteBuffer first = store.frameAt(0, MAX_PLAIN_BYTES);
        // A zeroed page would pass for empty records.
        return (first.remaining() > Long.BYTES
                || store.length() == Long.BYTES
                || store.frameAt(Long.BYTES, MAX_PLAIN_BYTES).remaining() > Long.BYTES)
            && parsePlain(first, 0).getOffset() == base;
      } catch (DamagedStoreException _) {
        return false;
      }
    }
  }

  private static LogProto.Record parsePlain(ByteBuffer frame, long position)
      throws DamagedStoreException {
    try {
      return LogProto.Record.parseFrom(frame.duplicate().position(Long.BYTES));
    } catch (InvalidProtocolBufferException _) {
      throw new DamagedStoreException(position, "is not a record");
    }
  }

  private int readPlain(Store store, long position) throws IOException {
    ByteBuffer frame = store.frameAt(position, MAX_PLAIN_BYTES);
    LogProto.Record record = parsePlain(frame, position);
    if (record.getOffset() != next) {
      throw new DamagedStoreException(position, "has the offset " + record.getOffset());
    }
    listener.onRecord(record);
    next++;
    return frame.remaining();
  }

  private int readBatch(Store store, long position) throws IOException {
    RecordBatch batch = store.batchAt(position, next);
    var page = new RecordPage.Builder(next, batch.count(), Integer.MAX_VALUE, batch.sizeBytes());
    page.add(batch);
    page.build().records().stream()
        .filter(each -> each.getOffset() >= delivered)
        .forEach(listener::onRecord);
    next = batch.next();
    delivered = Math.max(delivered, next);
    return batch.sizeBytes();
  }

  /** Finds the place at which reading continues after damage. */
  private static Optional<Index.Entry> findAfter(Path file, long position, long length)
      throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    var index =
        new Index(
            (at, target) -> target.put(bytes.slice((int) at, target.remaining())),
            bytes.capacity() / Index.ENTRY_BYTES);
    for (long i = 0; i < index.entries(); i++) {
      Index.Entry entry = index.get(i);
      if (entry.position() > position && entry.position() < length) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }
}
