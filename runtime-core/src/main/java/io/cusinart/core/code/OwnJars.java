package io.cusinart.core.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The jars on a worker's own class path. Most builds contain some of them, such as the libraries of
 * the runtime, which then need not be transferred. Thread-safe; methods block.
 */
final class OwnJars {

  private final List<Path> classPath;
  private @Nullable Map<Long, List<Path>> bySize;

  OwnJars(List<Path> classPath) {
    this.classPath = classPath;
  }

  /** Stores a file if one of the jars has its content, under any name. Returns true if so. */
  boolean copyTo(HashedFiles store, CodeFile file, @Nullable String checksum) {
    for (Path jar : bySize().getOrDefault(file.size(), List.of())) {
      try {
        if (NestedEntry.readAnyJar(jar, in -> store.copy(file, checksum, in))) {
          return true;
        }
      } catch (IOException _) {
        // The jar was deleted, or the disk has a fault that the transfer will report.
      }
    }
    return false;
  }

  private synchronized Map<Long, List<Path>> bySize() {
    if (bySize == null) {
      bySize =
          ClassPath.withManifestEntries(classPath).stream()
              .collect(Collectors.groupingBy(OwnJars::sizeOf));
    }
    return bySize;
  }

  /** Returns -1 for an entry that is not a readable jar. */
  static long sizeOf(Path entry) {
    try {
      Optional<NestedEntry> nested = NestedEntry.at(entry);
      if (nested.isPresent()) {
        return nested.get().jarSize().orElse(-1L);
      }
      return Files.isRegularFile(entry) ? Files.size(entry) : -1;
    } catch (IOException _) {
      return -1;
    }
  }
}
