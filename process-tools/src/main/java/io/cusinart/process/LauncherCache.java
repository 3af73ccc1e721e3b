package io.cusinart.process;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;

/**
 * Decides whether the AOT cache that the launcher has chosen for this JVM's jars may still serve
 * its children. JDK 25.0.3 compares a cache with none of the jars (JDK-8377932), so a child would
 * run the cached classes of the earlier build. Stateless.
 */
final class LauncherCache {

  private LauncherCache() {}

  /** Tests if all jars of this JVM are still the files with which it has started. */
  static boolean isCurrent() {
    long started = ManagementFactory.getRuntimeMXBean().getStartTime();
    return Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator))
        .allMatch(jar -> isUnchangedSince(Path.of(jar), started));
  }

  /** Uses the time of the last status change, because unpacking restores the modification time. */
  private static boolean isUnchangedSince(Path jar, long epochMillis) {
    try {
      return ((FileTime) Files.getAttribute(jar, "unix:ctime")).toMillis() <= epochMillis;
    } catch (IOException _) {
      return false;
    }
  }
}
