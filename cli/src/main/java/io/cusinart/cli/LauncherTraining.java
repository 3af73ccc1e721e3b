package io.cusinart.cli;

import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.samples.primes.CountPrimes;
import io.cusinart.testkit.process.JavaProcess;
import io.cusinart.testkit.process.ProcessGroup;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A training run for the AOT caches of the JDK (JEP 483, 514 and 515), which the launcher starts
 * once per build. The run starts a node in its own JVM until it has joined another one, and in this
 * JVM runs the most common commands against it. {@code main} exits with 0 if all succeeded.
 *
 * <p>There are two caches, because a JVM loads all classes of its cache at each start and a command
 * needs only a third of the classes that a node needs. Without the caches, everything works but
 * starts more slowly.
 */
final class LauncherTraining {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Pattern UP = Pattern.compile("node \\S+ is up at (\\S+), .*");

  private LauncherTraining() {}

  /**
   * Runs the training. The arguments are an empty directory for the node's data, and the file for
   * the node's cache.
   */
  public static void main(String[] args) {
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess seed = startSeed(group, Path.of(args[0], "seed"));
      JavaProcess node = startNode(group, Path.of(args[0], "node"), args[1], awaitAddress(seed));
      boolean done =
          typicalCommands(awaitAddress(node)).stream().allMatch(LauncherTraining::succeeds);
      // Also runs commands that fail, because the cache contains only classes that were loaded, and
      // exceptions are needed too.
      boolean refused = run(List.of("status", "--none")) != 0 && run(List.of("none")) != 0;
      node.terminate();
      int _ = node.awaitExit(TIMEOUT);
      seed.kill();
      System.exit(done && refused ? 0 : 1);
    }
  }

  private static String awaitAddress(JavaProcess node) {
    return UP.matcher(node.awaitLine(line -> UP.matcher(line).matches(), "up", TIMEOUT))
        .replaceFirst("$1");
  }

  /** A node that is alone never loads the classes that connect it to others. */
  private static JavaProcess startSeed(ProcessGroup group, Path directory) {
    return group.start(
        new NodeProcessCommands(List.of("-XX:TieredStopAtLevel=1"))
            .command(new NodeSpec("seed", 0, List.of(), directory)));
  }

  private static JavaProcess startNode(
      ProcessGroup group, Path directory, String cache, String seed) {
    var training = new NodeSpec("training", 0, List.of(seed), directory);
    return group.start(
        new NodeProcessCommands(List.of("-XX:AOTCacheOutput=" + cache))
            .plusArgs(List.of("--http-port", "0"))
            .command(training));
  }

  private static List<List<String>> typicalCommands(String address) {
    String range = "{\"from\": 2, \"to\": 1000}";
    return List.of(
        List.of("status", "--at", address),
        List.of("status", "--at", address, "--json"),
        List.of("events", "--at", address),
        List.of("tasks", "--at", address),
        List.of("run", CountPrimes.class.getName(), "--input", range, "--at", address),
        List.of("state", "incr", "trained", "--at", address),
        List.of("state", "get", "trained", "--at", address),
        List.of("up", "--help"));
  }

  private static boolean succeeds(List<String> words) {
    return run(words) == 0;
  }

  private static int run(List<String> words) {
    var silent = new PrintWriter(Writer.nullWriter());
    return Main.run(words.toArray(String[]::new), silent, silent);
  }
}
