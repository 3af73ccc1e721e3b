package io.cusinart.cli.drill;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.cli.up.SupervisorClient;
import io.cusinart.core.Cusinart;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.retries.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One drill: joins the cluster as a client, loads it, has {@code up} break a node, and watches.
 * Used once.
 */
public final class Drill {

  private static final String PARTITION = "partition";
  private static final List<String> FAULTS = List.of("kill", "pause", PARTITION);
  private static final int MIN_NODES = 3;
  private static final int WARM_UP_TASKS = 400;
  private static final Duration TASKS_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Path directory;
  private final String fault;
  private final Duration timeout;
  private final List<NodeStatus> nodes;
  private final String victim;

  private final CompletableFuture<Long> detected = new CompletableFuture<>();
  private final CompletableFuture<Long> removed = new CompletableFuture<>();
  private final CompletableFuture<Long> restored = new CompletableFuture<>();

  /**
   * Prepares a drill.
   *
   * @param node the node to break; the last one if empty
   * @param timeout time for the recovery
   * @throws IllegalArgumentException if the fault is unknown
   * @throws RuntimeFailure.Invalid if the node is not up, or the others would be no majority
   */
  public Drill(Path directory, String fault, Optional<String> node, Duration timeout) {
    if (!FAULTS.contains(fault)) {
      throw new IllegalArgumentException(
          "the fault must be kill, pause or partition but is [%s]".formatted(fault));
    }
    this.directory = directory;
    this.fault = fault;
    this.timeout = timeout;
    List<NodeStatus> all = ClusterFile.read(directory).nodes();
    this.nodes = all.stream().filter(each -> each.state() == NodeStatus.State.UP).toList();
    int needed = Math.max(MIN_NODES, all.size() / 2 + 2);
    if (nodes.size() < needed) {
      throw new RuntimeFailure.Invalid(
          "%d nodes are up, and a drill needs %d so that a majority remains; start more, or wait"
              .formatted(nodes.size(), needed));
    }
    this.victim = node.orElse(nodes.getLast().name());
    List<String> names = nodes.stream().map(NodeStatus::name).toList();
    if (!names.contains(victim)) {
      throw new RuntimeFailure.Invalid(
          "no node [%s] is up; there are %s".formatted(victim, String.join(", ", names)));
    }
  }

  /**
   * Runs the drill. Blocks until the node is back or the time is over.
   *
   * @param settings the client's settings; a certificate must have the name {@code drill} and the
   *     role of a node
   */
  public DrillReport run(NodeSettings settings) {
    Path runsFile = directory.toAbsolutePath().resolve("drill.runs");
    try (var up = new SupervisorClient(directory);
        var client =
            Cusinart.connect(
                clientSettings(fault.equals(PARTITION) ? up.behindRelays(settings) : settings))) {
      Files.write(runsFile, new byte[0]);
      try {
        return measure(up, client, new DrillLoad(client.engine(), runsFile));
      } finally {
        Files.deleteIfExists(runsFile);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "cannot use %s: free some space, and run the drill as the user of `up`"
              .formatted(runsFile),
          failed);
    }
  }

  /** Round robin makes sure that the fault catches tasks on the node. */
  private NodeSettings clientSettings(NodeSettings settings) {
    List<String> seeds = nodes.stream().map(NodeStatus::nodeEndpoint).toList();
    KernelSettings kernel = settings.kernel();
    return settings
        .withName("drill")
        .withSeeds(seeds)
        .withKernel(kernel.withScheduling(kernel.scheduling().withStrategy("round-robin")));
  }

  private DrillReport measure(SupervisorClient up, Cusinart client, DrillLoad load)
      throws IOException {
    long faultNanos;
    try (load) {
      load.start(nodes.size());
      if (!await(() -> load.completed() >= WARM_UP_TASKS, TASKS_TIMEOUT)) {
        throw new RuntimeFailure.Unavailable(
            "the cluster completes too few tasks, so no fault was injected; see `cusinart status`",
            TASKS_TIMEOUT);
      }
      watchVictim(client.nodes());
      faultNanos = System.nanoTime();
      injectAndAwaitRecovery(up);
    }
    await(load::allEnded, TASKS_TIMEOUT);
    if (restored.isDone()) {
      await(this::hasStartedServices, timeout);
    }
    return new DrillReport(
        fault,
        victim,
        millisSince(faultNanos, timeOf(detected)),
        millisSince(faultNanos, load.lastMovedNanos()),
        millisSince(faultNanos, timeOf(restored)),
        load.countTasks());
  }

  /**
   * Tests if {@code up} lists the victim as up. A node takes tasks before its services accept
   * clients.
   */
  private boolean hasStartedServices() {
    return ClusterFile.read(directory).nodes().stream()
        .noneMatch(each -> each.name().equals(victim) && each.state() != NodeStatus.State.UP);
  }

  /** A partition lasts until the majority has removed the node. */
  private void injectAndAwaitRecovery(SupervisorClient up) {
    up.injectFault(fault, victim);
    if (fault.equals(PARTITION)) {
      await(removed::isDone, timeout);
      up.injectFault("reconnect", victim);
    }
    await(restored::isDone, timeout);
  }

  private void watchVictim(NodeDirectory members) {
    long broken =
        incarnationUp(members.nodes())
            .orElseThrow(() ->
                new RuntimeFailure.Unavailable(
                    victim + " is not up, so no fault was injected; try again", TASKS_TIMEOUT));
    var _ =
        members.onChange(seen -> {
          long now = System.nanoTime();
          Optional<Long> up = incarnationUp(seen);
          if (!up.equals(Optional.of(broken))) {
            detected.complete(now);
          }
          if (seen.stream().noneMatch(each -> each.incarnation() == broken)) {
            removed.complete(now);
          }
          if (up.isPresent() && up.get() != broken) {
            restored.complete(now);
          }
        });
  }

  private Optional<Long> incarnationUp(List<NodeInfo> members) {
    return members.stream()
        .filter(each -> each.id().value().equals(victim) && each.state() == NodeState.UP)
        .map(NodeInfo::incarnation)
        .findFirst();
  }

  private static Optional<Long> timeOf(CompletableFuture<Long> event) {
    return event.isDone() ? Optional.of(event.resultNow()) : Optional.empty();
  }

  private static @Nullable Long millisSince(long startNanos, Optional<Long> nanos) {
    return nanos.map(each -> TimeUnit.NANOSECONDS.toMillis(each - startNanos)).orElse(null);
  }

  private static boolean await(BooleanSupplier condition, Duration limit) {
    return Polling.await(limit, POLL_INTERVAL, condition);
  }
}
