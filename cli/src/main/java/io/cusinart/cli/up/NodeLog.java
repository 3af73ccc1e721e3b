package io.cusinart.cli.up;

import io.cusinart.core.storage.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The output of one node over all its restarts, in {@code NAME.log} and, before that, {@code
 * NAME.log.1}. Each file exceeds the size limit by at most one line. Thread-safe.
 *
 * <p>A line that cannot be written is dropped, because the thread that reads the node's output must
 * not stop. The next line is written normally.
 */
final class NodeLog implements AutoCloseable {

  static final long LIMIT_BYTES = 10 * 1024 * 1024;

  private final Path file;
  private final long limitBytes;
  private final ReentrantLock lock = new ReentrantLock();
  private OutputStream out;
  private long bytes;
  private boolean closed;

  private NodeLog(Path file, long limitBytes, OutputStream out, long bytes) {
    this.file = file;
    this.limitBytes = limitBytes;
    this.out = out;
    this.bytes = bytes;
  }

  /** Opens the log for appending. Creates the file and its directories if needed. */
  static NodeLog open(Path file, long limitBytes) {
    try {
      if (file.getParent() != null) {
        PrivateFiles.createDirectories(file.getParent());
      }
      OutputStream out = append(file);
      return new NodeLog(file, limitBytes, out, Files.size(file));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot open %s: choose a --dir that can be written".formatted(file), e);
    }
  }

  private static OutputStream append(Path file) throws IOException {
    if (Files.notExists(file)) {
      PrivateFiles.createFile(file);
    }
    return Files.newOutputStream(file, StandardOpenOption.APPEND);
  }

  /**
   * Makes the existing logs of all nodes private, also of those that no longer run. The folder
   * keeps its mode, because with {@code --dir .} it may hold the user's own logs.
   */
  static void restrictAll(Path folder) {
    File[] logs = folder.toFile().listFiles((_, name) -> name.matches("node-\\d+\\.log(\\.1)?"));
    Stream.ofNullable(logs).flatMap(Stream::of).map(File::toPath).forEach(PrivateFiles::restrict);
  }

  Path file() {
    return file;
  }

  void add(String line) {
    byte[] encoded = (line + "\n").getBytes(StandardCharsets.UTF_8);
    lock.lock();
    try {
      if (closed) {
        return;
      }
      if (bytes >= limitBytes) {
        rotate();
      }
      out.write(encoded);
      bytes += encoded.length;
    } catch (IOException _) {
      // Drops the line, as described above.
    } finally {
      lock.unlock();
    }
  }

  // If any of these steps fails, the current stream is still open.
  private void rotate() throws IOException {
    Path old = file.resolveSibling(file.getFileName() + ".1");
    Files.move(file, old, StandardCopyOption.REPLACE_EXISTING);
    OutputStream before = out;
    out = append(file);
    bytes = 0;
    before.close();
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close " + file, e);
    } finally {
      lock.unlock();
    }
  }
}
