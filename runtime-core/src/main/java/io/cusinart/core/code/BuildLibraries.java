package io.cusinart.core.code;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The native libraries that one build has loaded. Thread-safe. */
final class BuildLibraries {

  /** The sizes by real path. They are taken early, because some libraries delete their files. */
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();

  private final Set<String> packages = ConcurrentHashMap.newKeySet();

  /** Records a file that the build is about to load. */
  void addFile(Path file) throws IOException {
    sizes.put(file.toRealPath().toString(), Files.size(file));
  }

  /** Records a class that loads a library, and so belongs to that library's Java part. */
  void addCaller(Class<?> caller) {
    packages.add(caller.getPackageName() + ".");
  }

  /**
   * Records the mapped libraries in these files and directories. This finds those that another
   * library or the foreign function API has loaded.
   */
  void addMappedIn(List<File> places) {
    Set<String> mapped = places.isEmpty() ? Set.of() : MappedLibraries.read().orElse(Set.of());
    for (File place : places) {
      try {
        String prefix = place.getCanonicalPath() + "/";
        mapped.stream()
            .filter(each -> (each + "/").startsWith(prefix))
            .forEach(each -> sizes.putIfAbsent(each, new File(each).length()));
      } catch (IOException _) {
        // No library was loaded from an invalid path.
      }
    }
  }

  /** Returns the sizes of the deleted files by path. Installed libraries do not accumulate. */
  Map<String, Long> deletedFiles() {
    return sizes.entrySet().stream()
        .filter(each -> !new File(each.getKey()).exists())
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Tests if a thread is a daemon that runs the Java part of a library, like JNA's cleaner. */
  boolean owns(Thread thread) {
    return thread.isDaemon()
        && !packages.isEmpty()
        && List.of(thread.getStackTrace()).reversed().stream()
            .filter(frame -> frame.getModuleName() == null)
            .limit(1)
            .anyMatch(first -> packages.stream().anyMatch(first.getClassName()::startsWith));
  }
}
