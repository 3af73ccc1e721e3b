package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.HealthCheck;
import io.cusinart.core.health.HealthRules;
import io.cusinart.core.health.HealthRules.Utilization;
import io.cusinart.core.health.PeerHealthReports;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The health checks of a node. They also work while the node has no actor system. Thread-safe. */
final class NodeHealthChecks {

  /**
   * Runs checks of the disk, each on a thread of its own. A hanging disk blocks at most one thread
   * per check, because a check is not started again before it has completed.
   */
  private static final Executor ON_DISK_THREADS =
      task -> Thread.ofPlatform().daemon().name("cusinart-disk-check").start(task);

  private final InstantSource clock;
  private final Supplier<Optional<String>> outsideReason;
  private volatile Supplier<Optional<NodeState>> state = Optional::empty;
  private volatile boolean draining;
  private volatile boolean lacksWorkers;
  private volatile Optional<WorkerPools> pools = Optional.empty();
  private volatile Supplier<CompletionStage<Void>> ping = NodeHealthChecks::completeImmediately;
  private volatile CompletableFuture<Optional<HealthIssue>> pendingPing = new CompletableFuture<>();

  NodeHealthChecks(InstantSource clock, Supplier<Optional<String>> outsideReason) {
    this.clock = clock;
    this.outsideReason = outsideReason;
  }

  private static CompletionStage<Void> completeImmediately() {
    return CompletableFuture.completedStage(null);
  }

  /** Attaches the checks to a new incarnation: its state in the cluster and its worker pools. */
  void attach(Supplier<NodeState> newState, Optional<WorkerPools> newPools) {
    state = () -> Optional.of(newState.get());
    pools = newPools;
  }

  /**
   * Sets the action that pings the current actor system. A pending ping of the previous one is
   * completed.
   *
   * @param newPing pings the actors; the stage completes when they have processed it, or never
   */
  void setPing(Supplier<CompletionStage<Void>> newPing) {
    ping = newPing;
    pendingPing.complete(Optional.empty());
  }

  /** Detaches the checks from the incarnation, which has ended. */
  void detach() {
    state = Optional::empty;
    pools = Optional.empty();
    lacksWorkers = false;
    setPing(NodeHealthChecks::completeImmediately);
  }

  /** Reports from now on that the node drains. */
  void startDraining() {
    draining = true;
  }

  /** Records whether a worker may run a client's tasks, and returns true if that has changed. */
  boolean updateWorkers(List<NodeInfo> nodes) {
    boolean before = lacksWorkers;
    boolean now =
        nodes.stream()
            .filter(NodeInfo::worker)
            .noneMatch(each -> each.state() == NodeState.UP || each.state() == NodeState.JOINING);
    lacksWorkers = now;
    return now != before;
  }

  /** Returns the check that only a client has. */
  HealthCheck workers() {
    return immediate(
        "workers",
        () ->
            lacksWorkers && !draining && outsideReason.get().isEmpty()
                ? Optional.of(
                    HealthIssue.blocks(
                        "workers",
                        "no worker is up, so no task can run; start one, or check the network"))
                : Optional.empty());
  }

  /** Returns all checks that apply to this node. */
  List<HealthCheck> createChecks(
      Optional<DataDirectory> data,
      Optional<TlsIdentity> identity,
      PeerHealthReports others,
      Supplier<Utilization> requests) {
    var checks = new ArrayList<HealthCheck>();
    checks.add(
        immediate("member", () -> HealthRules.member(outsideReason.get(), state.get(), draining)));
    data.ifPresent(directory -> checks.add(writable(directory)));
    data.ifPresent(directory -> checks.add(disk(directory)));
    checks.add(
        new HealthCheck(
            "queue",
            "the worker pools do not report their queue length; see the log",
            limits ->
                CompletableFuture.completedStage(
                    HealthRules.queues(
                        "queue", pools.map(WorkerPools::utilization).orElse(List.of()), limits))));
    checks.add(
        new HealthCheck(
            "questions",
            "the operator service does not report its load; see the log",
            limits ->
                CompletableFuture.completedStage(
                    HealthRules.queues("questions", List.of(requests.get()), limits))));
    checks.add(responsiveness());
    identity.ifPresent(each ->
        checks.add(
            new HealthCheck(
                "certificate",
                "the expiry date of the certificate cannot be read; see the log",
                limits ->
                    CompletableFuture.completedStage(
                        HealthRules.certificate(clock.instant(), each.expires(), limits)))));
    checks.add(
        new HealthCheck(
            "clock",
            "the clocks of the nodes cannot be compared; see the log",
            limits ->
                CompletableFuture.completedStage(HealthRules.clock(others.skewsMillis(), limits))));
    return checks;
  }

  private static HealthCheck immediate(String name, Supplier<Optional<HealthIssue>> check) {
    return new HealthCheck(
        name,
        name + " cannot be determined; see the log",
        _ -> CompletableFuture.completedStage(check.get()));
  }

  private static HealthCheck writable(DataDirectory directory) {
    return new HealthCheck(
        "data",
        "%s cannot be written because its disk hangs; check the disk".formatted(directory.path()),
        _ ->
            runOnDiskThread(() -> {
              try {
                directory.probe();
                return Optional.empty();
              } catch (IOException failed) {
                DiskFailure why = DiskFailure.of(failed, directory.path());
                return Optional.of(
                    new HealthIssue(
                        "data",
                        why.kind() != DiskFailure.Kind.NO_DESCRIPTORS,
                        "%s cannot be written: %s".formatted(directory.path(), why.text())));
              }
            }));
  }

  private static HealthCheck disk(DataDirectory directory) {
    return new HealthCheck(
        "disk",
        "the file system of %s does not respond; check the disk".formatted(directory.path()),
        limits ->
            runOnDiskThread(() ->
                DiskSpace.at(directory.path())
                    .flatMap(space ->
                        HealthRules.disk(
                            directory.path().toString(),
                            space.total() - space.free(),
                            space.usable(),
                            limits))));
  }

  /** A check that accesses the disk. */
  @FunctionalInterface
  private interface DiskCheck {
    Optional<HealthIssue> run() throws IOException;
  }

  private static CompletionStage<Optional<HealthIssue>> runOnDiskThread(DiskCheck check) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return check.run();
          } catch (IOException failed) {
            throw new CompletionException(failed);
          }
        },
        ON_DISK_THREADS);
  }

  /**
   * Returns the check of the actors' responsiveness. A ping waits behind the messages in the
   * actors' mailboxes, so its delay shows how busy they are.
   */
  private HealthCheck responsiveness() {
    return new HealthCheck(
        "actors",
        "the actors do not process their messages, because too many are queued or an actor hangs; take a thread dump, and submit fewer tasks",
        _ -> {
          var reply = new CompletableFuture<Optional<HealthIssue>>();
          pendingPing = reply;
          var _ = ping.get().thenRun(() -> reply.complete(Optional.empty()));
          return reply;
        });
  }
}
