package io.cusinart.core.storage;

import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.storage.datadir.ExclusiveLock;
import io.cusinart.core.storage.files.FileOpener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in one directory, protected by a lock file outside of it. Not thread-safe, except for
 * reading a part of a file.
 */
public final class DiskDirectory implements Disk {

  private static final Logger LOG = LoggerFactory.getLogger(DiskDirectory.class);

  private final Path path;
  private final ExclusiveLock lock;

  /** The file last written, which is kept open. */
  private @Nullable FileChannel open;

  private String openName = "";

  /** File key of the open file, by which a replaced file is detected. */
  private @Nullable Object openKey;

  /**
   * Stays open, so that a shortage of descriptors cannot keep a renamed file from being durable.
   */
  private FileChannel directory;

  private DiskDirectory(Path path, ExclusiveLock lock) throws IOException {
    this.directory = FileChannel.open(path, StandardOpenOption.READ);
    this.path = path;
    this.lock = lock;
  }

  /**
   * Opens a directory, which is created if necessary.
   *
   * @param lock protects the directory; released when the directory is closed
   */
  public static DiskDirectory open(Path path, ExclusiveLock lock) throws IOException {
    Files.createDirectories(path);
    force(parentOf(path));
    return new DiskDirectory(path, lock);
  }

  @Override
  public Set<String> names() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.map(each -> each.getFileName().toString()).collect(Collectors.toSet());
    }
  }

  @Override
  public byte[] read(String name) throws IOException {
    return Files.readAllBytes(path.resolve(name));
  }

  @Override
  public void read(String name, long position, ByteBuffer target) throws IOException {
    read(path.resolve(name), position, target);
  }

  static void read(Path path, long position, ByteBuffer target) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      long next = position;
      for (int count; target.hasRemaining() && (count = file.read(target, next)) >= 0; ) {
        next += count;
      }
    }
  }

  @Override
  public void write(String name, long position, ByteBuffer bytes) throws IOException {
    write(channel(name), position, bytes);
  }

  static void write(FileChannel file, long position, ByteBuffer bytes) throws IOException {
    ByteBuffer left = bytes.duplicate();
    while (left.hasRemaining()) {
      file.write(left, position + left.position() - bytes.position());
    }
  }

  @Override
  public void force(String name) throws IOException {
    channel(name).force(false);
    // The open file was deleted or replaced. Writes to it would succeed but be lost.
    if (!Objects.equals(keyOf(name), openKey)) {
      throw gone(name);
    }
  }

  private @Nullable Object keyOf(String name) throws IOException {
    try {
      return Files.readAttributes(path.resolve(name), BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException | NotDirectoryException _) {
      throw gone(name);
    }
  }

  private IOException gone(String name) {
    return new IOException(
        "%s was removed or replaced while the node runs; stop the node before that"
            .formatted(path.resolve(name)));
  }

  private FileChannel channel(String name) throws IOException {
    if (open != null && openName.equals(name)) {
      return open;
    }
    closeFile();
    FileChannel next =
        FileOpener.open(path.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    open = next;
    openName = name;
    openKey = keyOf(name);
    return next;
  }

  private void closeFile() throws IOException {
    if (open != null) {
      open.close();
      open = null;
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    if (openName.equals(from)) {
      openName = to;
    }
  }

  @Override
  public void delete(String name) throws IOException {
    if (openName.equals(name)) {
      closeFile();
    }
    Files.deleteIfExists(path.resolve(name));
  }

  @Override
  public void forceNames() throws IOException {
    directory.force(true);
  }

  private static Path parentOf(Path path) {
    return Objects.requireNonNull(path.toAbsolutePath().getParent(), "not a root directory");
  }

  static void force(Path directory) throws IOException {
    try (FileChannel channel = FileOpener.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public void setAside(String label) throws IOException {
    closeFile();
    Path aside = path.resolveSibling(path.getFileName() + "-" + label);
    Files.move(path, aside, StandardCopyOption.ATOMIC_MOVE);
    Files.createDirectory(path);
    directory.close();
    directory = FileChannel.open(path, StandardOpenOption.READ);
    force(parentOf(path));
  }

  @Override
  public long freeBytes() {
    return DiskSpace.at(path).map(DiskSpace::usable).orElse(Long.MAX_VALUE);
  }

  @Override
  public String reasonOf(IOException failed) {
    return DiskFailure.of(failed, path).text();
  }

  @Override
  public void close() {
    try (FileChannel _ = directory) {
      closeFile();
    } catch (IOException failed) {
      LOG.warn("[{}] could not be closed", path, failed);
    }
    lock.close();
  }
}
