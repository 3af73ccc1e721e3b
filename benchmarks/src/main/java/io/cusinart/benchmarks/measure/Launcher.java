package io.cusinart.benchmarks.measure;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The {@code cusinart} command of a build, with its JVM options and AOT caches. Immutable.
 *
 * @param home the project's directory
 * @param executable the command's script
 */
public record Launcher(Path home, Path executable) {

  private static final Duration TRAINING_TIMEOUT = Duration.ofMinutes(30);

  /** Creates the launcher of the project's own build. */
  public Launcher(Path home) {
    this(home, home.resolve("cusinart"));
  }

  /** Returns a command with these arguments. Its JVM arguments go into {@code CUSINART_OPTS}. */
  public JavaCommand command(List<String> arguments) {
    return JavaCommand.of("cusinart")
        .withJava(home.resolve("benchmarks/through-launcher").toAbsolutePath())
        .withEnvironment("BENCH_LAUNCHER", executable.toAbsolutePath().toString())
        .withArgs(arguments);
  }

  /** Returns a command that runs in this directory, and sees none of the user's own clusters. */
  public JavaCommand isolatedCommand(List<String> arguments, Path directory) {
    return isolate(command(arguments).withDirectory(directory), directory);
  }

  /** Hides the user's own clusters and profiles from a command, with folders in this directory. */
  public static JavaCommand isolate(JavaCommand command, Path directory) {
    return command
        .withEnvironment("XDG_STATE_HOME", directory.resolve("state").toString())
        .withEnvironment("XDG_CONFIG_HOME", directory.resolve("config").toString());
  }

  /** Creates the AOT caches if they are missing, so that no training disturbs a run. Blocks. */
  public void createCaches(Consumer<String> progress) {
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess process =
          group.start(
              command(List.of("--version")).withEnvironment("CUSINART_TRAINING", "foreground"));
      process.onLine(progress);
      if (process.awaitExit(TRAINING_TIMEOUT) != 0) {
        throw new IllegalStateException("the AOT caches were not created: " + process.lines());
      }
    }
  }

  /** Returns the jar or folder of a class, for the option {@code --lib}. */
  public static String libraryOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    try {
      return Path.of(source.getLocation().toURI()).toString();
    } catch (URISyntaxException malformed) {
      throw new IllegalStateException(malformed);
    }
  }
}
