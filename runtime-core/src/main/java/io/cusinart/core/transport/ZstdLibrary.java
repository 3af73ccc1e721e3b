package io.cusinart.core.transport;

import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The native library of zstd. Java can only load it from a file, so it is first unpacked to the
 * temporary directory. That fails where the directory is not writable or its files cannot be
 * executed ({@code noexec}). Thread-safe.
 */
final class ZstdLibrary {

  /** System property of zstd-jni: the directory to unpack the library to. */
  private static final String DIRECTORY_PROPERTY = "ZstdTempFolder";

  /** System property of zstd-jni: the path of an installed library. */
  private static final String INSTALLED_PROPERTY = "ZstdNativePath";

  private static final Logger LOG = LoggerFactory.getLogger(ZstdLibrary.class);

  private ZstdLibrary() {}

  /** Loads the library once per JVM, as zstd-jni does. */
  private static final class Loading {
    static final boolean SUCCEEDED = load();

    private static boolean load() {
      try {
        return Zstd.compressBound(1) > 0;
      } catch (LinkageError failed) {
        LOG.warn(
            "cusinart.transport.compression: lz4 is used instead of zstd, whose library cannot"
                + " be loaded from [{}]; start Java with -Djava.io.tmpdir=DIRECTORY, one that is"
                + " writable and on a file system that is not mounted noexec ({})",
            directory(),
            String.valueOf(failed.getMessage()).lines().findFirst().orElse(""));
        return false;
      }
    }
  }

  /**
   * Returns whether the library is loaded. The first call loads it, and logs a warning if that
   * fails.
   */
  static boolean isLoaded() {
    return Loading.SUCCEEDED;
  }

  /**
   * Returns whether a node that sends with this compression can read zstd. If it sends zstd, the
   * library is loaded now, so that a missing one is logged at startup and not at the first large
   * result.
   */
  static boolean isReadable(String compression, boolean ofWorker) {
    return compression.equals("zstd")
        ? isLoaded()
        : (ofWorker || hasNativeAccess()) && canBeLoaded();
  }

  /** Returns whether the library could be loaded, without loading it. */
  static boolean canBeLoaded() {
    return System.getProperty(INSTALLED_PROPERTY) != null || canExecuteIn(directory());
  }

  /** Tests if the JVM would load the library without printing a warning. */
  static boolean hasNativeAccess() {
    return Zstd.class.getModule().isNativeAccessEnabled();
  }

  private static Path directory() {
    return Path.of(
        System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir", "/tmp")));
  }

  /** Returns whether files can be created in this directory and executed. */
  static boolean canExecuteIn(Path directory) {
    try {
      var forOwner = PosixFilePermissions.fromString("rwx------");
      Path probe =
          Files.createTempFile(
              directory, "cusinart", ".probe", PosixFilePermissions.asFileAttribute(forOwner));
      try {
        return Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
