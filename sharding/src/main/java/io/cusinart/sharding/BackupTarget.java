package io.cusinart.sharding;

import io.cusinart.core.storage.files.OutputFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;

/**
 * The destination of a backup. Immutable; methods block.
 *
 * <p>Symbolic links are followed, and an existing file is replaced only by a complete backup, which
 * only its owner can read. A backup to or from a pipe is staged in the temporary directory. A named
 * pipe must get a reader within 10 s.
 */
record BackupTarget(OutputFile output) {

  static final Path STANDARD_STREAM = Path.of("-");

  private static final Set<String> STANDARD_OUTPUT =
      Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

  static boolean isStandardOutput(Path file) {
    return STANDARD_OUTPUT.contains(file.toString()) || OutputFile.isStandardOutput(file);
  }

  static BackupTarget of(Path file) throws IOException {
    if (isStandardOutput(file)) {
      return new BackupTarget(OutputFile.STANDARD_OUTPUT);
    }
    if (Files.isDirectory(file)) {
      throw new IOException("it is a directory");
    }
    return new BackupTarget(OutputFile.of(file));
  }

  Path createTemporaryFile() throws IOException {
    return output.stream()
        ? Files.createTempFile("cusinart-backup", ".tmp")
        : Files.createTempFile(directory(), output.path().getFileName() + ".", ".tmp");
  }

  /** Moves or copies a finished temporary file to this destination. */
  void publish(Path finished) throws IOException {
    if (output.stream()) {
      try (OutputStream target = output.openStream()) {
        Files.copy(finished, target);
      }
    } else {
      force(finished);
      // A backup stays private, whatever permissions the earlier file had.
      Files.move(finished, output.path(), StandardCopyOption.ATOMIC_MOVE);
      force(directory());
    }
  }

  private Path directory() {
    return output.path().resolveSibling(".");
  }

  private static void force(Path file) throws IOException {
    try (var channel = FileChannel.open(file)) {
      channel.force(true);
    }
  }
}
