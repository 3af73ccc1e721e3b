package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --lib} of commands that run a user's code in their own process. */
public final class ClassPathOption {
  @Option(
      names = "--lib",
      paramLabel = "JAR",
      description = "A jar or class folder that the code needs; may be repeated.")
  private List<Path> entries = new ArrayList<>();

  /**
   * Returns the absolute paths of the entries.
   *
   * @throws RuntimeFailure.Invalid if one is neither a jar nor a folder
   */
  public List<Path> entries() {
    entries.stream().filter(each -> !Files.isDirectory(each)).forEach(LibOption::requireJar);
    return entries.stream().map(each -> each.toAbsolutePath().normalize()).toList();
  }
}
