package io.cusinart.sharding;

import io.cusinart.api.RuntimeFailure;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Writes and reads the backup file of a service. Symbolic links are followed, pipes and devices are
 * streamed, and the name {@code -} stands for standard output or input. Immutable; methods block.
 *
 * <pre>
 * header   "cusinart KIND backup 1\n"
 * piece    length (4 bytes, above 0) | CRC-32C of the data (4 bytes) | data
 * end      0 (4 bytes) | number of pieces (4 bytes)
 * </pre>
 */
public final class BackupFile {

  private static final int MAX_PIECE_BYTES = 16 << 20;

  private final String kind;
  private final byte[] header;

  /** Creates the format of a service, named like its command: {@code kvs}, for example. */
  public BackupFile(String kind) {
    this.kind = kind;
    this.header = ("cusinart " + kind + " backup 1\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Appends pieces to an unfinished backup. Not thread-safe. */
  public static final class Pieces implements Consumer<byte[]> {
    private final FileChannel channel;
    private long position;
    private int count;
    private long markedPosition;
    private int markedCount;

    private Pieces(FileChannel channel) {
      this.channel = channel;
    }

    /** Appends a piece of at most 16 MiB. An empty piece is ignored. */
    @Override
    public void accept(byte[] piece) {
      if (piece.length > MAX_PIECE_BYTES) {
        throw new IllegalArgumentException(
            "a piece of %d bytes exceeds the limit of %d".formatted(piece.length, MAX_PIECE_BYTES));
      }
      if (piece.length > 0) {
        append(piece.length, checksum(piece));
        append(ByteBuffer.wrap(piece));
        count++;
      }
    }

    /** Marks the position to which {@link #reset} returns. */
    public void mark() {
      markedPosition = position;
      markedCount = count;
    }

    /** Discards the pieces after the mark, or all pieces if no mark was set. */
    public void reset() {
      position = markedPosition;
      count = markedCount;
    }

    private void append(int first, int second) {
      append(ByteBuffer.allocate(2 * Integer.BYTES).putInt(first).putInt(second).flip());
    }

    private void append(ByteBuffer bytes) {
      try {
        while (bytes.hasRemaining()) {
          position += channel.write(bytes, position);
        }
      } catch (IOException failed) {
        throw new UncheckedIOException("the backup cannot be written: " + failed, failed);
      }
    }
  }

  /** Returns whether a backup with this name goes to standard output. */
  public static boolean isStandardOutput(Path file) {
    return BackupTarget.isStandardOutput(file);
  }

  /**
   * Writes the pieces of a source and returns the size in bytes. The target is not changed until
   * the backup is complete.
   */
  public long write(Path file, Consumer<? super Pieces> source) {
    try {
      BackupTarget target = BackupTarget.of(file);
      Path unfinished = target.createTemporaryFile();
      try {
        long bytes = fill(unfinished, source);
        target.publish(unfinished);
        return bytes;
      } finally {
        Files.deleteIfExists(unfinished);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the backup [%s] cannot be written (%s); choose another file".formatted(file, failed),
          failed);
    }
  }

  private long fill(Path temporary, Consumer<? super Pieces> source) throws IOException {
    temporary.toFile().deleteOnExit();
    try (var channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      var pieces = new Pieces(channel);
      pieces.append(ByteBuffer.wrap(header));
      pieces.mark();
      source.accept(pieces);
      pieces.append(0, pieces.count);
      return channel.truncate(pieces.position).size();
    }
  }

  /**
   * Verifies the whole backup, then passes its pieces to the target. Returns the size in bytes.
   *
   * @throws RuntimeFailure.Corrupt if the file is damaged or incomplete
   * @throws RuntimeFailure.Invalid if the file is not a backup
   * @throws RuntimeFailure.Indeterminate if the target throws a {@link RuntimeFailure}, or the file
   *     can no longer be read
   */
  public long restore(Path file, Consumer<byte[]> target) {
    return open(file, contents -> restoreVerified(contents, target));
  }

  private static void restoreVerified(Contents contents, Consumer<byte[]> target) {
    try {
      contents.forEach(target);
    } catch (RuntimeFailure | UncheckedIOException failure) {
      throw new RuntimeFailure.Indeterminate(
          "%s; a part of the backup may have been restored, so restore it again"
              .formatted(failure.getMessage()));
    }
  }

  /** The pieces of a verified backup. */
  @FunctionalInterface
  public interface Contents {

    /** Reads all pieces in their order. May be called several times. */
    void forEach(Consumer<byte[]> target);
  }

  /**
   * Verifies the whole backup, then lets an action read it. Returns the size in bytes.
   *
   * @throws RuntimeFailure.Corrupt if the file is damaged or incomplete
   * @throws RuntimeFailure.Invalid if the file is not a backup
   */
  public long open(Path file, Consumer<Contents> action) {
    try {
      if (!file.equals(BackupTarget.STANDARD_STREAM) && Files.isRegularFile(file)) {
        read(file, _ -> {});
        return openVerified(file, action);
      }
      // A pipe can be read only once.
      Path copy = Files.createTempFile("cusinart-restore", ".tmp");
      try {
        fill(copy, pieces -> read(file, pieces));
        return openVerified(copy, action);
      } finally {
        Files.deleteIfExists(copy);
      }
    } catch (IOException failed) {
      throw unreadable(file, failed);
    }
  }

  private long openVerified(Path file, Consumer<Contents> action) throws IOException {
    long bytes = Files.size(file);
    action.accept(target -> read(file, target));
    return bytes;
  }

  private void read(Path file, Consumer<byte[]> pieces) {
    try (var source =
        new DataInputStream(
            file.equals(BackupTarget.STANDARD_STREAM) ? System.in : Files.newInputStream(file))) {
      if (!Arrays.equals(source.readNBytes(header.length), header)) {
        throw new RuntimeFailure.Invalid(
            "[%s] is not a backup; `cusinart %s backup FILE` writes one".formatted(file, kind));
      }
      int count = 0;
      for (int length; (length = source.readInt()) != 0; count++) {
        pieces.accept(readPiece(file, length, source));
      }
      if (source.readInt() != count) {
        throw corrupt(file);
      }
    } catch (EOFException _) {
      throw corrupt(file);
    } catch (IOException failed) {
      throw unreadable(file, failed);
    }
  }

  private static UncheckedIOException unreadable(Path file, IOException cause) {
    return new UncheckedIOException(
        "the backup [%s] cannot be read (%s)".formatted(file, cause), cause);
  }

  private static byte[] readPiece(Path file, int length, DataInputStream source)
      throws IOException {
    int checksum = source.readInt();
    if (length < 0 || length > MAX_PIECE_BYTES) {
      throw corrupt(file);
    }
    byte[] piece = source.readNBytes(length);
    if (piece.length < length || checksum(piece) != checksum) {
      throw corrupt(file);
    }
    return piece;
  }

  private static int checksum(byte[] piece) {
    var crc = new CRC32C();
    crc.update(piece);
    return (int) crc.getValue();
  }

  private static RuntimeFailure corrupt(Path file) {
    return new RuntimeFailure.Corrupt(
        "the backup [%s] is damaged or incomplete, and nothing was restored; use another copy"
            .formatted(file));
  }
}
