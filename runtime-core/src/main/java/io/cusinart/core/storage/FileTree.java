package io.cusinart.core.storage;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.storage.files.FileOpenException;
import io.cusinart.core.storage.files.FileOpener;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The files in a directory and its folders. Keeps no file open, so that one thread can write while
 * another forces. Thread-safe.
 */
final class FileTree implements Disk {

  private final Path root;

  /** The directories whose entries have changed since {@link #forceNames}. */
  private final Set<Path> changed = ConcurrentHashMap.newKeySet();

  FileTree(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public Set<String> names() throws IOException {
    var names = new HashSet<String>();
    for (String each : list(root)) {
      if (Files.isDirectory(root.resolve(each))) {
        list(root.resolve(each)).forEach(file -> names.add(each + "/" + file));
      } else {
        names.add(each);
      }
    }
    return names;
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(each -> each.getFileName().toString()).toList();
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  @Override
  public byte[] read(String name) throws IOException {
    return Files.readAllBytes(root.resolve(name));
  }

  @Override
  public void read(String name, long position, ByteBuffer target) throws IOException {
    DiskDirectory.read(root.resolve(name), position, target);
  }

  @Override
  public long length(String name) throws IOException {
    try {
      return Files.size(root.resolve(name));
    } catch (NoSuchFileException _) {
      return 0;
    }
  }

  @Override
  public MemorySegment map(String name, Arena arena) throws IOException {
    try (FileChannel file = FileChannel.open(root.resolve(name), StandardOpenOption.READ)) {
      return file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
    }
  }

  @Override
  public void write(String name, long position, ByteBuffer bytes) throws IOException {
    try (FileChannel file = openForWriting(root.resolve(name))) {
      DiskDirectory.write(file, position, bytes);
    }
  }

  private FileChannel openForWriting(Path file) throws IOException {
    try {
      return FileChannel.open(file, StandardOpenOption.WRITE);
    } catch (NoSuchFileException _) {
      createFolderOf(file);
      return FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }
  }

  private void createFolderOf(Path file) throws IOException {
    if (!Files.isDirectory(parentOf(file))) {
      Files.createDirectories(parentOf(file));
      changed.addAll(List.of(root, parentOf(root)));
    }
  }

  /** Also notes the file's name, which an earlier process may have created and not forced. */
  @Override
  public void force(String name) throws IOException {
    Path path = root.resolve(name);
    try (FileChannel file = FileOpener.open(path, StandardOpenOption.WRITE)) {
      file.force(false);
    }
    changed.addAll(List.of(parentOf(path), root));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Path target = root.resolve(to);
    createFolderOf(target);
    Files.move(root.resolve(from), target, StandardCopyOption.ATOMIC_MOVE);
    changed.add(parentOf(target));
  }

  /** Also deletes the file's folder if that is then empty. */
  @Override
  public void delete(String name) throws IOException {
    Path file = root.resolve(name);
    Files.deleteIfExists(file);
    changed.add(parentOf(file));
    if (!parentOf(file).equals(root)) {
      try {
        Files.deleteIfExists(parentOf(file));
        changed.add(root);
      } catch (DirectoryNotEmptyException _) {
        // The folder stays for its other files.
      }
    }
  }

  /** Holds the lock, so that no caller returns while another still forces its directory. */
  @Override
  public synchronized void forceNames() throws IOException {
    for (Path each : List.copyOf(changed)) {
      changed.remove(each);
      try {
        DiskDirectory.force(each);
      } catch (NoSuchFileException _) {
        // The folder was deleted with its last file.
      } catch (FileOpenException unopened) {
        changed.add(each);
        throw unopened;
      }
    }
  }

  @Override
  public void setAside(String label) throws IOException {
    Files.move(root, root.resolveSibling(root.getFileName() + "-" + label));
    DiskDirectory.force(parentOf(root));
  }

  private static Path parentOf(Path path) {
    return requireNonNull(path.getParent(), "not a root directory");
  }

  @Override
  public long freeBytes() {
    return DiskSpace.at(parentOf(root)).map(DiskSpace::usable).orElse(Long.MAX_VALUE);
  }

  @Override
  public String reasonOf(IOException failed) {
    return DiskFailure.of(failed, parentOf(root)).text();
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }
}
