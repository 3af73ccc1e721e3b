package io.cusinart.testkit.nodes;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.util.Arrays;
import java.util.List;

/**
 * Runs a worker node in its own JVM. Prints a line when it is up, and exits with {@link #REMOVED}
 * if the cluster has removed it and it cannot rejoin. Arguments: {@code NAME PORT SEED...}.
 */
public final class WorkerMain {

  /** Exit status of a node that the cluster has removed. */
  public static final int REMOVED = 70;

  /** System property that makes the worker print {@link ViewReporter}. */
  public static final String CLAIMS = "cusinart.test.claims";

  private WorkerMain() {}

  /** Starts the node and waits for its end. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    List<String> seeds = Arrays.asList(args).subList(2, args.length);
    NodeSettings settings =
        NodeSettings.defaults()
            .withName(args[0])
            .withPort(Integer.parseInt(args[1]))
            .withSeeds(seeds);
    Cusinart node = Cusinart.start(settings);
    Runtime.getRuntime().addShutdownHook(new Thread(node::close, "leave the cluster"));
    node.onIncarnation(
        new IncarnationListener() {
          @Override
          public void began(NodeInfo self) {
            System.out.println(upLine(args[0]) + self.address());
          }

          @Override
          public void ended(NodeInfo self) {
            System.out.println(removedLine(args[0]));
          }
        });
    if (Boolean.getBoolean(CLAIMS)) {
      node.onIncarnation(ViewReporter.of(node.nodes()));
    }
    // Waits on the main thread, which keeps the JVM alive. Otherwise, the JVM of a removed node
    // could exit with 0 as soon as the last thread of its actor system ends.
    haltUnless(node.whenEnded().toCompletableFuture().join(), args[0]);
  }

  // Halts instead of exiting, because the shutdown hook has no cluster left to leave.
  private static void haltUnless(boolean closed, String name) {
    if (!closed) {
      System.out.println("node " + name + " does not come back");
      Runtime.getRuntime().halt(REMOVED);
    }
  }

  /** Returns the line that the node prints when it is no longer a member. */
  public static String removedLine(String name) {
    return "node " + name + " is a member no more";
  }

  /**
   * Returns the start of the line, before the address, that the node prints each time it becomes a
   * member.
   */
  public static String upLine(String name) {
    return "node " + name + " is up at ";
  }

  /** Returns the command for a node; {@code jvmArgs} come last and take precedence. */
  public static JavaCommand command(
      String name, int port, List<String> seeds, List<String> jvmArgs) {
    var args = new java.util.ArrayList<>(List.of(name, Integer.toString(port)));
    args.addAll(seeds);
    return JavaCommand.of(WorkerMain.class)
        .quickJvm()
        .withAotCache()
        .plusJvmArgs("-Xmx128m", "-Dcusinart.execution.cpu-threads=4")
        .plusJvmArgs(jvmArgs)
        .withName(name)
        .withArgs(args);
  }
}
