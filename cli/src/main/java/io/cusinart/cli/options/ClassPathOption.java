package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --lib} of commands that run a user's code in their own process. */
public final class ClassPathOption {
  @Option(
      names = "--lib",
      paramLabel = "PATH",
      description =
          "A jar, a folder of jars or classes, a wildcard such as lib/*.jar, or a list of these;"
              + " may be repeated.")
  private List<String> values = new ArrayList<>();

  /**
   * Returns the absolute paths of the jars and class folders.
   *
   * @throws RuntimeFailure.Invalid if a value names neither jars nor a folder
   */
  public List<Path> entries() {
    return LibraryPaths.expand(values);
  }

  /** Returns the {@linkplain #entries entries} for a command that also takes source files. */
  public List<Path> entriesWithoutSources() {
    return LibraryPaths.expand(
        values.stream().filter(each -> !LibOption.isSource(Path.of(each))).toList());
  }

  /**
   * Returns the source files.
   *
   * @throws RuntimeFailure.Invalid if one does not exist
   */
  public List<Path> sources() {
    List<Path> sources = values.stream().map(Path::of).filter(LibOption::isSource).toList();
    sources.forEach(LibOption::requireJarOrSource);
    return sources;
  }
}
