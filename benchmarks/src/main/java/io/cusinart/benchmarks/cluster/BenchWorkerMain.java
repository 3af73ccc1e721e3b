package io.cusinart.benchmarks.cluster;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A process with a worker node: {@code NAME PORT SEED...}. Its settings are system properties. */
final class BenchWorkerMain {

  private static final int REMOVED = 70;

  private BenchWorkerMain() {}

  /** Starts the node. Its threads keep the JVM alive. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    NodeSettings settings =
        NodeSettings.defaults()
            .withName(args[0])
            .withPort(Integer.parseInt(args[1]))
            .withSeeds(Arrays.asList(args).subList(2, args.length));
    Cusinart node = Cusinart.start(settings);
    var _ = node.whenEnded().thenAccept(closed -> endUnless(closed, args[0]));
    System.out.println(upLine(args[0]));
  }

  // Ends the process if the cluster has removed the worker, which would otherwise look like a slow
  // worker.
  private static void endUnless(boolean closed, String name) {
    if (!closed) {
      System.out.println("worker " + name + " was removed by the cluster");
      Runtime.getRuntime().halt(REMOVED);
    }
  }

  /** Returns the line that a worker prints when it has joined. */
  static String upLine(String name) {
    return "worker " + name + " is up";
  }

  /** Returns the command that starts a worker. */
  static JavaCommand command(
      String name, int port, List<String> seeds, List<String> jvmArgs, Map<String, String> config) {
    List<String> properties =
        config.entrySet().stream().map(e -> "-D%s=%s".formatted(e.getKey(), e.getValue())).toList();
    return JavaCommand.of(BenchWorkerMain.class)
        .plusJvmArgs(jvmArgs)
        .plusJvmArgs(properties)
        .withName(name)
        .withArgs(Stream.concat(Stream.of(name, Integer.toString(port)), seeds.stream()).toList());
  }
}
