package io.cusinart.sharding;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The destination of a backup. Immutable; methods block.
 *
 * @param stream true for a pipe or device, which is written to; a regular file is replaced
 *     atomically
 */
record BackupTarget(Path path, boolean stream) {

  static final Path STANDARD_STREAM = Path.of("-");

  private static final Set<String> STANDARD_OUTPUT =
      Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
  private static final int MAX_LINKS = 40;
  private static final int OPEN_TIMEOUT_SECONDS = 10;

  static boolean isStandardOutput(Path file) {
    return STANDARD_OUTPUT.contains(file.toString());
  }

  static BackupTarget of(Path file) throws IOException {
    if (isStandardOutput(file)) {
      return new BackupTarget(STANDARD_STREAM, true);
    }
    if (Files.isDirectory(file)) {
      throw new IOException("it is a directory");
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      return new BackupTarget(file, true);
    }
    // Path.toRealPath fails for a link to a file that does not exist yet.
    Path resolved = file.toAbsolutePath();
    for (int links = 0; Files.isSymbolicLink(resolved); links++) {
      if (links == MAX_LINKS) {
        throw new IOException("too many levels of symbolic links");
      }
      resolved = resolved.resolveSibling(Files.readSymbolicLink(resolved));
    }
    return new BackupTarget(resolved, false);
  }

  Path createTemporaryFile() throws IOException {
    return stream
        ? Files.createTempFile("cusinart-backup", ".tmp")
        : Files.createTempFile(directory(), path.getFileName() + ".", ".tmp");
  }

  /** Moves or copies a finished temporary file to this destination. */
  void publish(Path finished) throws IOException {
    if (!stream) {
      force(finished);
      Files.move(finished, path, StandardCopyOption.ATOMIC_MOVE);
      force(directory());
    } else if (path.equals(STANDARD_STREAM)) {
      Files.copy(finished, System.out);
      if (System.out.checkError()) {
        throw new IOException("standard output is closed or full");
      }
    } else {
      try (OutputStream target = openStream()) {
        Files.copy(finished, target);
      }
    }
  }

  /**
   * Opens the path on another thread, because opening a named pipe blocks until it has a reader.
   */
  private OutputStream openStream() throws IOException {
    var opened = new FutureTask<>(() -> Files.newOutputStream(path, StandardOpenOption.WRITE));
    Thread.ofPlatform().daemon().name("cusinart-backup").start(opened);
    try {
      return opened.get(OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    } catch (TimeoutException _) {
      throw new IOException("no reader opened the pipe within " + OPEN_TIMEOUT_SECONDS + " s");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private Path directory() {
    return path.resolveSibling(".");
  }

  private static void force(Path file) throws IOException {
    try (var channel = FileChannel.open(file)) {
      channel.force(true);
    }
  }
}
