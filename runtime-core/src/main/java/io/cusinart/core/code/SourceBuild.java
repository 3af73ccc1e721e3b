package io.cusinart.core.code;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Adds the classes of a {@link SourceProgram} to a client's build when a task first contains one.
 * Until then the build is the class path alone, which workers may have as their own. Thread-safe.
 */
final class SourceBuild {

  private final SourceProgram program;
  private final ClassPath libraries;
  private final Consumer<ClassPath> onExtended;
  private final CompletionStage<?> ended;
  private final List<String> roots;
  private volatile Set<String> shipped = Set.of();

  /**
   * Creates the build on the thread that connects.
   *
   * @param onExtended makes a class path that of all further tasks
   * @param ended completes when the files are no longer needed
   */
  SourceBuild(
      SourceProgram program,
      ClassPath libraries,
      Consumer<ClassPath> onExtended,
      CompletionStage<?> ended) {
    this.program = program;
    this.libraries = libraries;
    this.onExtended = onExtended;
    this.ended = ended;
    this.roots = new ArrayList<>(program.entryClasses());
  }

  /** Tests if the launcher has compiled a class, against libraries that can be shipped. */
  boolean canInclude(Class<?> type) {
    return program.loader().equals(type.getClassLoader())
        && ClassPath.findProblem(program.loader().getParent()).isEmpty();
  }

  /** Makes sure that further tasks have a class. Blocks if it has to be added. */
  void include(String name) throws IOException {
    if (!shipped.contains(name)) {
      extend(name);
    }
  }

  private synchronized void extend(String name) throws IOException {
    if (shipped.contains(name)) {
      return;
    }
    if (libraries.hasChanged() || !libraries.findRecompiledFolders().isEmpty()) {
      throw new IOException(
          "a jar or class on the class path has changed; start the program again");
    }
    roots.add(name);
    Path directory = createDirectory();
    var _ = ended.thenRun(() -> TemporaryDirectory.delete(directory));
    Path classes = Files.createDirectory(directory.resolve("classes"));
    Set<String> written = program.writeTo(classes, roots, libraries.entries());
    if (!written.contains(name)) {
      TemporaryDirectory.delete(directory);
      throw new IOException("it was not compiled from a source file");
    }
    onExtended.accept(libraries.withFirst(classes));
    shipped = Set.copyOf(written);
  }

  private static Path createDirectory() throws IOException {
    try {
      return TemporaryDirectory.create();
    } catch (IOException failed) {
      throw new IOException(
          "no temporary directory can be created (%s); start Java with -Djava.io.tmpdir=DIRECTORY"
              .formatted(failed),
          failed);
    }
  }
}
