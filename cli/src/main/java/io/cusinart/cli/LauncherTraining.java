package io.cusinart.cli;

import io.cusinart.childjvms.JvmTuning;
import io.cusinart.cli.terminal.NodeUpLine;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ProcessGroup;
import io.cusinart.samples.primes.CountPrimes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A training run for the AOT caches of the JDK (JEP 483, 514 and 515), which the launcher starts
 * once per build. The run starts a node in its own JVM until it has joined another one, and in this
 * JVM runs the most common commands against it. {@code main} exits with 0 if all succeeded.
 *
 * <p>Commands, nodes and submitted programs have a cache each, because a JVM loads all classes of
 * its cache at each start. A command needs only a third of the classes that a node needs, and only
 * a program needs the compiler. Without the caches, everything works but starts more slowly.
 */
final class LauncherTraining {

  /** The run has the lowest priority, and may get little CPU time. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** A JVM writes its cache when it exits. */
  private static final Duration DUMP_TIMEOUT = Duration.ofMinutes(15);

  private static final String SHIPPING = "-D" + CodeSettings.SHIPPING + "=on";

  /** The default grows with the machine, and the run shares its memory with the user's nodes. */
  private static final String SMALL_HEAP = "-Xms32m";

  /** The packages on which the speed of programs and of their tasks depends. */
  private static final List<String> HOT_PACKAGES =
      List.of(
          "java",
          "jdk.internal.util",
          "jdk.internal.misc",
          "sun.nio",
          "sun.misc",
          "io.netty",
          "io.cusinart.api",
          "io.cusinart.core",
          "com.esotericsoftware");

  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      record Square(String name) implements DistributedComputation<Integer, Long> {
        public Long execute(Integer n, TaskContext task) {
          System.out.println(name + " of " + n);
          return LongStream.range(0, n).map(_ -> n).sum();
        }
      }

      static int step = 1;

      void main() {
        var offsets = new ArrayList<>(List.of(0));
        try (var client = Cusinart.connect()) {
          IO.println(client.engine().mapAll(new Square("square"), List.of(1, 2, 3)));
          IO.println(client.engine().submit((Integer n, TaskContext _) -> offsets.get(n) + step, 0).join());
        }
        IO.println("done");
      }
      """;

  private LauncherTraining() {}

  /**
   * Runs the training. The arguments are an empty directory for the node's data, the file for the
   * cache of programs, and that for the node's cache.
   */
  public static void main(String[] args) throws IOException {
    try (ProcessGroup group = ProcessGroup.open()) {
      Path nodes = Path.of(args[0]);
      JavaProcess seed = startSeed(group, nodes.resolve("seed"));
      JavaProcess node = startNode(group, nodes.resolve("node"), args[2], awaitAddress(seed));
      boolean compiles = ModuleLayer.boot().findModule("jdk.compiler").isPresent();
      Optional<JavaProcess> program =
          compiles ? runProgram(group, nodes, args[1], awaitAddress(node)) : Optional.empty();
      boolean done =
          typicalCommands(awaitAddress(node)).stream().allMatch(LauncherTraining::succeeds);
      // Also runs commands that fail, because the cache contains only classes that were loaded, and
      // exceptions are needed too.
      boolean refused = run(List.of("status", "--none")) != 0 && run(List.of("none")) != 0;
      // One JVM at a time writes its cache, which takes much memory.
      program.ifPresent(each -> each.awaitExit(DUMP_TIMEOUT));
      node.terminate();
      int _ = node.awaitExit(DUMP_TIMEOUT);
      seed.kill();
      System.exit(done && refused && program.isPresent() == compiles ? 0 : 1);
    }
  }

  private static String awaitAddress(JavaProcess node) {
    String line = node.awaitLine(each -> NodeUpLine.find(each).isPresent(), "up", TIMEOUT);
    return NodeUpLine.find(line).orElseThrow().address();
  }

  /** A node that is alone never loads the classes that connect it to others. */
  private static JavaProcess startSeed(ProcessGroup group, Path directory) {
    return group.start(
        new NodeProcessCommands(List.of("-XX:TieredStopAtLevel=1", SMALL_HEAP, SHIPPING))
            .command(new NodeSpec("seed", 0, List.of(), directory)));
  }

  private static JavaProcess startNode(
      ProcessGroup group, Path directory, String cache, String seed) {
    var training = new NodeSpec("training", 0, List.of(seed), directory);
    return group.start(
        new NodeProcessCommands(List.of("-XX:AOTCacheOutput=" + cache, SMALL_HEAP, SHIPPING))
            .plusArgs(List.of("--http-port", "0"))
            .command(training));
  }

  /**
   * Submits a source file, and returns its process, which goes on to write the cache. Empty if the
   * program has failed; programs then use the node's cache.
   *
   * <p>The run uses only C1. A JVM compiles the methods that were hot in it with C1 too, without
   * the cost of profiling, and never with C2. That suits the start-up code, but not the {@link
   * #HOT_PACKAGES}, so these are left out.
   */
  private static Optional<JavaProcess> runProgram(
      ProcessGroup group, Path directory, String cache, String address) throws IOException {
    Path folder = Files.createDirectories(directory.resolve("program"));
    Path source = Files.writeString(folder.resolve("Training.java"), PROGRAM);
    JavaProcess program =
        group.start(
            JavaCommand.of(Main.class)
                .plusJvmArgs(JvmTuning.permissions())
                .plusJvmArgs(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    SMALL_HEAP,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTAdapterCaching",
                    "-XX:CompileCommand=quiet",
                    "-XX:AOTCacheOutput=" + cache)
                .plusJvmArgs(
                    HOT_PACKAGES.stream()
                        .map("-XX:CompileCommand=exclude,%s.*::*"::formatted)
                        .toList())
                .withArgs("submit", "--at", address, source.toString()));
    try {
      var _ = program.awaitLine("done"::equals, "the end of the program", TIMEOUT);
      return Optional.of(program);
    } catch (ProcessFailure failed) {
      System.err.println(failed.getMessage());
      return Optional.empty();
    }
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
