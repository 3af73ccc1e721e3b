package io.cusinart.cli.up;

import io.cusinart.healing.plan.HealingSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The liveness check of a local cluster: probes each node at intervals and restarts one that stays
 * silent. Its state is used only on the supervisor's loop.
 *
 * <p>Silence is counted in intervals, not by the clock, so that a suspended machine kills nothing
 * when it wakes up. On an overloaded machine a node gets more time, because a restart would only
 * add to the load.
 */
public final class HangDetector {

  /** Least time for a process to become a member, since a busy machine starts JVMs slowly. */
  private static final Duration START_SILENCE = Duration.ofSeconds(90);

  /** The number of threads that may wait for each processor before nodes get more time. */
  private static final int NORMAL_LOAD = 4;

  private static final int MAX_SLOWDOWN = 8;

  /** The probes of one process. */
  private static final class Probes {
    private int unanswered;
    private boolean pending;
    private boolean starting = true;
  }

  private final LocalClusterSupervisor supervisor;
  private final HealingSettings settings;
  private final Predicate<NodeStatus> probe;
  private final Map<Long, Probes> processes = new HashMap<>();

  private HangDetector(
      LocalClusterSupervisor supervisor, HealingSettings settings, Predicate<NodeStatus> probe) {
    this.supervisor = supervisor;
    this.settings = settings;
    this.probe = probe;
  }

  /**
   * Starts to check the nodes, until the supervisor is closed.
   *
   * @param probe tests if a node replies; may block
   */
  public static void start(
      LocalClusterSupervisor supervisor, HealingSettings settings, Predicate<NodeStatus> probe) {
    supervisor
        .loop()
        .runAfter(
            settings.interval(), new HangDetector(supervisor, settings, probe)::checkAllNodes);
  }

  private void checkAllNodes() {
    supervisor.loop().runAfter(settings.interval(), this::checkAllNodes);
    List<NodeStatus> nodes = supervisor.nodes();
    processes.keySet().removeIf(pid -> nodes.stream().noneMatch(node -> pid.equals(node.pid())));
    int slowdown = currentSlowdown();
    for (NodeStatus node : nodes) {
      Long pid = node.pid();
      if (pid != null && node.state() != NodeStatus.State.STOPPING) {
        checkNode(node, pid, slowdown);
      }
    }
  }

  /** Returns the {@link #slowdown} at the current load of this machine. */
  static int currentSlowdown() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return slowdown(system.getSystemLoadAverage(), system.getAvailableProcessors());
  }

  /** Returns the factor for the time that a node may be silent. Pure. */
  static int slowdown(double loadAverage, int processors) {
    return Math.clamp(Math.round(loadAverage / (NORMAL_LOAD * processors)), 1, MAX_SLOWDOWN);
  }

  private void checkNode(NodeStatus node, long pid, int slowdown) {
    boolean starting =
        node.state() == NodeStatus.State.STARTING || node.state() == NodeStatus.State.FAILED;
    Probes probes = processes.computeIfAbsent(pid, _ -> new Probes());
    if (probes.starting && !starting) {
      probes.starting = false;
      probes.unanswered = 0;
    }
    Duration silent = settings.interval().multipliedBy(probes.unanswered++);
    if (silent.compareTo(settings.silence().multipliedBy(slowdown)) >= 0
        && (!starting || silent.compareTo(START_SILENCE.multipliedBy(slowdown)) >= 0)) {
      supervisor.restartNode(
          node.name(),
          pid,
          "has not replied for " + silent.toSeconds() + " s and is killed",
          Duration.ZERO);
    } else if (!probes.pending) {
      sendProbe(node, probes);
    }
  }

  /** A probe that throws says nothing against the node. */
  private void sendProbe(NodeStatus node, Probes probes) {
    probes.pending = true;
    var _ =
        CompletableFuture.supplyAsync(() -> probe.test(node), Thread::startVirtualThread)
            .exceptionally(_ -> true)
            .thenAcceptAsync(
                replied -> {
                  probes.pending = false;
                  if (replied) {
                    probes.unanswered = 0;
                  }
                },
                supervisor.loop()::run);
  }
}
