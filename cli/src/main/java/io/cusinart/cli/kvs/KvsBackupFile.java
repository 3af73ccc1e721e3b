package io.cusinart.cli.kvs;

import io.cusinart.api.RuntimeFailure;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A file with a copy of a key-value store. Stateless; methods block.
 *
 * <pre>
 * header   "cusinart kvs backup 1\n"
 * piece    length (4 bytes, above 0) | CRC-32C of the data (4 bytes) | data
 * end      0 (4 bytes) | number of pieces (4 bytes)
 * </pre>
 */
public final class KvsBackupFile {

  private static final byte[] HEADER =
      "cusinart kvs backup 1\n".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_PIECE_BYTES = 16 << 20;

  private KvsBackupFile() {}

  /**
   * Writes a copy of the store. The file appears, or replaces an older one, when it is complete.
   * Returns the number of bytes.
   */
  public static long write(KvsStore store, Path file) {
    try {
      Path unfinished = Files.createTempFile(directoryOf(file), file.getFileName() + ".", ".tmp");
      try {
        write(store, new BufferedOutputStream(Files.newOutputStream(unfinished)));
        force(unfinished);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        force(directoryOf(file));
        return Files.size(file);
      } finally {
        Files.deleteIfExists(unfinished);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the backup [%s] cannot be written (%s); choose another file".formatted(file, failed),
          failed);
    }
  }

  private static void force(Path path) throws IOException {
    try (var channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static Path directoryOf(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    return parent == null ? file.toAbsolutePath() : parent;
  }

  private static void write(KvsStore store, BufferedOutputStream to) throws IOException {
    try (var target = new DataOutputStream(to)) {
      target.write(HEADER);
      int[] pieces = {0};
      store.backup(piece -> {
        if (piece.length > 0) {
          writePiece(piece, target);
          pieces[0]++;
        }
      });
      target.writeInt(0);
      target.writeInt(pieces[0]);
    }
  }

  private static void writePiece(byte[] piece, DataOutputStream target) {
    try {
      target.writeInt(piece.length);
      target.writeInt(checksum(piece));
      target.write(piece);
    } catch (IOException failed) {
      throw new UncheckedIOException("the backup cannot be written: " + failed, failed);
    }
  }

  /**
   * Sets all keys of the copy in the store; other keys stay. Reads the whole file first, so that
   * nothing is changed if it is damaged. Returns the number of bytes.
   *
   * @throws RuntimeFailure.Corrupt if the file is damaged or incomplete
   * @throws RuntimeFailure.Invalid if the file is not a backup
   * @throws RuntimeFailure.Indeterminate if the store fails, or refuses a key
   */
  public static long restore(Path file, KvsStore store) {
    try {
      read(file, _ -> {});
      read(file, piece -> restorePiece(piece, store));
      return Files.size(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the backup [%s] cannot be read (%s)".formatted(file, failed), failed);
    }
  }

  private static void restorePiece(byte[] piece, KvsStore store) {
    try {
      store.restore(piece);
    } catch (RuntimeFailure failure) {
      throw new RuntimeFailure.Indeterminate(
          "%s; a part of the backup may have been restored, so restore it again"
              .formatted(failure.getMessage()));
    }
  }

  private static void read(Path file, Consumer<byte[]> pieces) throws IOException {
    try (var source = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      if (!Arrays.equals(source.readNBytes(HEADER.length), HEADER)) {
        throw new RuntimeFailure.Invalid(
            "[%s] is not a backup; `cusinart kvs backup FILE` writes one".formatted(file));
      }
      int count = 0;
      for (int length; (length = source.readInt()) != 0; count++) {
        pieces.accept(readPiece(file, length, source));
      }
      if (source.readInt() != count) {
        throw corrupt(file);
      }
    } catch (EOFException early) {
      throw corrupt(file);
    }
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
