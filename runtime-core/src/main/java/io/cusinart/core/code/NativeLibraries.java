package io.cusinart.core.code;

import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Lets several builds load one native library. The JVM binds a library's file to the first class
 * loader that loads it, until that loader is garbage-collected, so later builds get a copy.
 * Thread-safe.
 */
final class NativeLibraries {

  /** The loader that has loaded each file. */
  private static final Map<Path, WeakReference<ClassLoader>> OWNERS = new HashMap<>();

  private NativeLibraries() {}

  /** Returns the file that {@link System#loadLibrary} would load from the library path. */
  static Optional<String> find(String name) {
    return Arrays.stream(System.getProperty("java.library.path", "").split(File.pathSeparator))
        .map(directory ->
            new File(directory.isEmpty() ? "." : directory, System.mapLibraryName(name)))
        .filter(File::isFile)
        .map(File::getAbsolutePath)
        .findFirst();
  }

  /** Returns the path of a library, or that of a copy if another build has loaded it. */
  static synchronized String pathFor(ShippedClassLoader loader, String path) {
    try {
      Path file = Path.of(path).toRealPath();
      // The JVM releases a file some time after its loader is collected, so the entry stays.
      OWNERS.keySet().removeIf(Files::notExists);
      String own =
          OWNERS.computeIfAbsent(file, _ -> new WeakReference<>(loader)).refersTo(loader)
              ? path
              : loader.resources().copyOf(file).toString();
      loader.resources().libraries().addFile(Path.of(own));
      return own;
    } catch (IOException | IllegalArgumentException _) {
      // The JVM reports why it cannot load the file.
      return path;
    }
  }
}
