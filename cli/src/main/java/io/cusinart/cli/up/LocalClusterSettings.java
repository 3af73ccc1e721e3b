package io.cusinart.cli.up;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The settings of a {@link LocalClusterSupervisor}. Immutable; start with {@link #of} and modify
 * with the {@code with…} methods.
 *
 * @param nodes minimum number of nodes, 1 to 100; see {@link NodeRoster}
 * @param directory for {@code cluster.json}, the logs and the nodes' data
 * @param commands creates the command line of each node
 * @param policy decides when a node is restarted
 * @param stopDeadline how long nodes may take to stop before they are killed; positive
 * @param out receives one line for each event, on the supervisor's thread; must not block
 * @param listener receives every event, on the supervisor's thread; must not block
 */
public record LocalClusterSettings(
    int nodes,
    Path directory,
    NodeCommandFactory commands,
    RestartPolicy policy,
    Duration stopDeadline,
    Consumer<String> out,
    Consumer<SupervisorEvent> listener) {

  static final int MAX_NODES = 100;

  /** Validates the number of nodes and the deadline. */
  public LocalClusterSettings {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException(
          "--nodes must be 1 to %d but is %d".formatted(MAX_NODES, nodes));
    }
    if (!stopDeadline.isPositive()) {
      throw new IllegalArgumentException("stop deadline must be positive but is " + stopDeadline);
    }
  }

  /** Returns settings with the default restart policy, 15 s to stop, no output and no listener. */
  public static LocalClusterSettings of(int nodes, Path directory, NodeCommandFactory commands) {
    return new LocalClusterSettings(
        nodes,
        directory,
        commands,
        RestartPolicy.defaults(),
        Duration.ofSeconds(15),
        _ -> {},
        _ -> {});
  }

  /** Returns these settings with another restart policy. */
  public LocalClusterSettings withPolicy(RestartPolicy newPolicy) {
    return new LocalClusterSettings(
        nodes, directory, commands, newPolicy, stopDeadline, out, listener);
  }

  /**
   * Returns these settings with this delay before the first restart of a series; with zero, the
   * restart is immediate.
   */
  public LocalClusterSettings withFirstRestartDelay(Duration delay) {
    return withPolicy(policy.withFirstDelay(delay));
  }

  /** Returns these settings with another deadline for stopping. */
  public LocalClusterSettings withStopDeadline(Duration newStopDeadline) {
    return new LocalClusterSettings(
        nodes, directory, commands, policy, newStopDeadline, out, listener);
  }

  /** Returns these settings with another consumer for the lines of output. */
  public LocalClusterSettings withOut(Consumer<String> newOut) {
    return new LocalClusterSettings(
        nodes, directory, commands, policy, stopDeadline, newOut, listener);
  }

  /** Returns these settings with an additional listener. */
  public LocalClusterSettings withListener(Consumer<SupervisorEvent> another) {
    return new LocalClusterSettings(
        nodes, directory, commands, policy, stopDeadline, out, listener.andThen(another));
  }
}
