package io.cusinart.cli.admin;

import io.cusinart.cli.options.ClassPathOption;
import io.cusinart.cli.submit.SourceLibrary;
import io.cusinart.core.code.BuildClassLoader;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The classes of a replay. Immutable.
 *
 * @param entries the jars and folders with which the task runs now
 * @param original the build with which it ran; empty if that is not available
 */
record ReplayClassPath(List<Path> entries, List<Path> original) {

  /**
   * Applies {@code --lib} to a build. Jars and folders replace the build, whereas source files
   * replace only their own classes.
   *
   * @param directory receives the compiled classes
   */
  static ReplayClassPath of(
      List<Path> build, ClassPathOption libraries, Path directory, PrintWriter err)
      throws IOException {
    List<Path> binaries = libraries.entriesWithoutSources();
    var entries = new ArrayList<>(binaries.isEmpty() ? build : binaries);
    for (Path source : libraries.sources()) {
      Path classes = Files.createTempDirectory(directory, "classes");
      var _ = SourceLibrary.compileClasses(source, List.copyOf(entries), classes, err);
      entries.addFirst(classes);
    }
    return new ReplayClassPath(List.copyOf(entries), build);
  }

  /** Tests if the task is known to run with other classes than it did. */
  boolean replacesBuild() {
    return !original.isEmpty() && !entries.equals(original);
  }

  /** Returns the loader of the task's classes. */
  ClassLoader createLoader(boolean shipped) {
    ClassLoader own = ReplayClassPath.class.getClassLoader();
    // A shipped build was isolated from the runtime's libraries, and the jars of --lib were not.
    return shipped
        ? new BuildClassLoader(entries, own, Set.of())
        : new URLClassLoader(BuildClassLoader.urlsOf(entries), own);
  }

  /** Returns a loader of the classes with which the task ran. */
  ClassLoader createOriginalLoader() {
    return new BuildClassLoader(original, ReplayClassPath.class.getClassLoader(), Set.of());
  }
}
