package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs commands that execute a user's program, each in a process of its own. */
final class SubmittedPrograms implements AutoCloseable {
  private final ProcessGroup group = ProcessGroup.open();
  private final Path directory;

  /** Creates a runner for the cluster of this {@code --dir}. */
  SubmittedPrograms(Path directory) {
    this.directory = directory;
  }

  JavaProcess start(String command, String... arguments) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .withAotCache()
            .withArgs(
                Stream.concat(Stream.of(command, "--dir", "" + directory), Stream.of(arguments))
                    .toList()));
  }

  /** Returns the lines of both streams, after checking the exit status. */
  List<String> run(int status, String command, String... arguments) {
    JavaProcess process = start(command, arguments);
    assertThat(process.awaitExit(UpProcess.TIMEOUT))
        .as("status after %s", process.lines())
        .isEqualTo(status);
    return process.lines();
  }

  @Override
  public void close() {
    group.close();
  }
}
