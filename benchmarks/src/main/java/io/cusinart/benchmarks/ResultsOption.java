package io.cusinart.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The option {@code --results} of the commands that save their report. */
final class ResultsOption {

  private static final String NONE = "none";

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "Where the results are written, or none. Default: benchmarks/results.")
  private @Nullable String directory;

  /** Writes the report to a file with the command's name, unless the option is {@code none}. */
  void save(CommandSpec command, List<String> lines) throws IOException {
    save(command, command.name(), lines);
  }

  /** Writes the report to a file with this name, unless the option is {@code none}. */
  void save(CommandSpec command, String name, List<String> lines) throws IOException {
    if (!NONE.equals(directory)) {
      Path file = ResultsFile.write(directory, name, lines);
      command.commandLine().getErr().println("written: " + file);
    }
  }
}
