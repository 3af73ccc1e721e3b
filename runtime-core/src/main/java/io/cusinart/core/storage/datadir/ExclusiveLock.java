package io.cusinart.core.storage.datadir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive lock on a file, against other holders in this process and in others. It ends when it
 * is closed or the process exits. Thread-safe.
 *
 * <p>The system releases all locks of a process on a file as soon as the process closes any
 * descriptor of that file (POSIX, {@code fcntl}). A second attempt in this process must therefore
 * fail before it opens the file. Holders are recorded in the system properties, which all class
 * loaders of a process share.
 */
public final class ExclusiveLock implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ExclusiveLock.class);
  private static final String KEY_PREFIX = "io.cusinart.held:";

  private final String key;
  private final FileChannel file;

  private ExclusiveLock(String key, FileChannel file) {
    this.key = key;
    this.file = file;
  }

  /**
   * Acquires the lock, creating the file if necessary; returns empty if the lock is held.
   *
   * @throws IOException if the file cannot be opened or locked
   */
  public static Optional<ExclusiveLock> tryLock(Path path) throws IOException {
    String key = keyOf(path);
    if (System.getProperties().putIfAbsent(key, "") != null) {
      return Optional.empty();
    }
    Optional<FileChannel> locked = Optional.empty();
    try {
      locked = lock(path);
      return locked.map(file -> new ExclusiveLock(key, file));
    } finally {
      if (locked.isEmpty()) {
        System.getProperties().remove(key);
      }
    }
  }

  /** Returns a key that is the same for all paths to a file. */
  private static String keyOf(Path path) throws IOException {
    Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent(), "a file's path");
    Object id = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    return KEY_PREFIX + (id == null ? directory.toRealPath() : id) + "/" + path.getFileName();
  }

  private static Optional<FileChannel> lock(Path path) throws IOException {
    FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      FileLock lock = file.tryLock();
      if (lock != null) {
        return Optional.of(file);
      }
    } catch (OverlappingFileLockException _) {
      // The file is locked by code in this process that does not use this class.
    } catch (IOException failed) {
      file.close();
      throw failed;
    }
    file.close();
    return Optional.empty();
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() {
    if (!file.isOpen()) {
      return;
    }
    try {
      file.close();
    } catch (IOException failed) {
      LOG.warn("A lock could not be released", failed);
    }
    System.getProperties().remove(key);
  }
}
