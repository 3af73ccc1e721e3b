package io.cusinart.childjvms.driver;

import io.cusinart.core.code.CodeFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The working directory of a program. No method follows a symbolic link, and each skips the files
 * that it cannot read. Stateless; methods block.
 */
record WorkFiles(Path directory) {

  /** The least that a file or folder counts, which also limits their number. */
  private static final long BLOCK_BYTES = 4_096;

  /** A file system commits the files that are forced at the same time together. */
  private static final int FORCING_THREADS = 32;

  private static final Logger LOG = LoggerFactory.getLogger(WorkFiles.class);

  record Entry(Path path, boolean regular, long size, FileTime modified) {
    long countedBytes() {
      return Math.max(size, BLOCK_BYTES);
    }
  }

  List<Entry> list() {
    var entries = new ArrayList<Entry>();
    var visitor =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return folder.equals(directory)
                ? FileVisitResult.CONTINUE
                : visitFile(folder, attributes);
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            entries.add(
                new Entry(
                    file,
                    attributes.isRegularFile(),
                    attributes.size(),
                    attributes.lastModifiedTime()));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failed) {
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(directory, visitor);
    } catch (IOException _) {
      // A running program may delete a folder while it is being read.
    }
    return entries;
  }

  /** Makes the regular files and the folders durable. */
  void force() throws IOException {
    List<Path> paths =
        Stream.concat(list().stream().map(Entry::path), Stream.of(directory))
            .filter(path ->
                Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                    || Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
            .toList();
    var failure = new AtomicReference<@Nullable IOException>();
    try (var threads =
        Executors.newFixedThreadPool(
            FORCING_THREADS,
            Thread.ofPlatform().daemon().name("cusinart-driver-force").factory())) {
      for (Path path : paths) {
        threads.execute(() -> {
          try {
            DriverDisk.force(path);
          } catch (IOException failed) {
            failure.set(failed);
          }
        });
      }
    }
    IOException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
  }

  /** Hands the files that still have the name and the content of an input back to the store. */
  void removeUnchanged(List<CodeFile> inputs, UploadStore store) {
    var byName = new HashMap<String, CodeFile>();
    inputs.forEach(input -> byName.put(input.name(), input));
    removeIf(
        (name, size) -> byName.containsKey(name) && byName.get(name).size() == size,
        file -> file.equals(byName.get(file.name())),
        store);
  }

  /** Deletes the files that equal an upload, for a program whose inputs were not recorded. */
  void removeCopiesOfUploads(UploadStore store) {
    Map<String, Long> uploads = store.sizes();
    Set<Long> sizes = Set.copyOf(uploads.values());
    // An empty file may be a marker that the program has written.
    removeIf(
        (_, size) -> size > 0 && sizes.contains(size),
        file -> uploads.containsKey(file.hash()),
        store);
  }

  /** Only the candidates, which are selected by name and size, are hashed. */
  private void removeIf(
      BiPredicate<String, Long> isCandidate, Predicate<CodeFile> isCopy, UploadStore store) {
    for (Entry each : list()) {
      String name = nameOf(each);
      try {
        if (each.regular() && isCandidate.test(name, each.size())) {
          var file = new CodeFile(name, CodeFile.hashOf(each.path()), each.size());
          if (isCopy.test(file)) {
            store.takeBack(file, each.path());
          }
        }
      } catch (IOException | IllegalArgumentException failed) {
        warn(each, failed);
      }
    }
  }

  /**
   * Frees space as if the last writes had failed, by truncating or deleting the newest files.
   *
   * @param sinceMillis older files were not written by the program, and stay
   * @return the names of the affected files
   */
  List<String> cut(long bytes, long sinceMillis) {
    List<Entry> newestFirst =
        list().stream()
            .filter(each -> each.regular() && each.modified().toMillis() >= sinceMillis)
            .sorted(Comparator.comparing(Entry::modified).thenComparingLong(Entry::size).reversed())
            .toList();
    var names = new ArrayList<String>();
    long left = bytes;
    for (Entry each : newestFirst) {
      if (left <= 0) {
        break;
      }
      try {
        if (each.size() <= left || hasOtherLinks(each.path())) {
          Files.delete(each.path());
        } else {
          try (var file = FileChannel.open(each.path(), StandardOpenOption.WRITE)) {
            file.truncate(each.size() - left);
          }
        }
        left -= each.countedBytes();
        names.add(nameOf(each));
      } catch (IOException failed) {
        warn(each, failed);
      }
    }
    return names;
  }

  /** Tests if a file has a second name, whose content would change with it. */
  static boolean hasOtherLinks(Path file) throws IOException {
    return Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
            instanceof Integer links
        && links > 1;
  }

  private String nameOf(Entry entry) {
    return directory.relativize(entry.path()).toString();
  }

  private static void warn(Entry entry, Exception failed) {
    LOG.warn("The file [{}] of a program cannot be removed: [{}]", entry.path(), failed.toString());
  }
}
