package io.cusinart.core.submission.faults;

import io.cusinart.core.admin.WorkerListCommand;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.submission.placement.AvoidedNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tells each worker that this node avoids why it does so, and lists the failures of all workers for
 * operators. A worker shows what it is told as a health issue and a gauge, because operators cannot
 * reach a submitter that is a thin client. Thread-safe.
 */
public final class FailureReporter {

  /** A request, which is answered with the receiver's {@link WorkerFailures}. */
  sealed interface Call {}

  /** Replaces the reasons for which the sender avoids the receiver. */
  record Avoiding(List<AvoidanceReason> reasons) implements Call {}

  /** Only asks for the reply. */
  record Describe() implements Call {}

  static final PeerProtocol<Call, WorkerFailures> PROTOCOL =
      PeerProtocol.of(
          WorkerFailures.SERVICE,
          RecordCodec.<Call>of(Avoiding.class, Describe.class),
          RecordCodec.<WorkerFailures>of(WorkerFailures.class));

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

  private final KernelServices kernel;
  private final Supplier<List<AvoidedNode>> avoided;
  private final AvoidanceReports reports = new AvoidanceReports();
  private final PeerClient<Call, WorkerFailures> client;

  // Guarded by this object.
  private long failedTasks;
  private long countedIncarnation;

  private FailureReporter(KernelServices kernel, Supplier<List<AvoidedNode>> avoided) {
    this.kernel = kernel;
    this.avoided = avoided;
    this.client = kernel.peers().register(PROTOCOL, this::answer);
  }

  /**
   * Starts the service of a node, which lasts as long as the node.
   *
   * @param avoided returns the workers that this node's placement avoids
   */
  public static FailureReporter start(
      KernelServices kernel, boolean worker, Supplier<List<AvoidedNode>> avoided) {
    var reporter = new FailureReporter(kernel, avoided);
    var list =
        new WorkerListCommand<>(
            kernel.membership(),
            reporter::ownFailures,
            peer -> reporter.ask(peer, new Describe()),
            WorkerFailures::node);
    var _ = kernel.admin().register(WorkerFailures.SERVICE, list);
    if (worker) {
      reporter.publishReports();
    }
    var _ = kernel.scheduler().after(INTERVAL, reporter::tick);
    return reporter;
  }

  private void publishReports() {
    var _ = kernel.addHealthCheck(AvoidanceReports.HEALTH_CHECK, () -> reports.findIssue(now()));
    for (String reason : List.of(AvoidanceReason.FAILS, AvoidanceReason.HANGS)) {
      var _ =
          kernel
              .metrics()
              .gauge(
                  "cusinart_executor_avoided",
                  "1 if a submitter avoids this worker for a computation, else 0",
                  () -> isAvoidedFor(reason) ? 1 : 0,
                  "reason",
                  reason);
    }
  }

  private boolean isAvoidedFor(String reason) {
    return reports.list(now()).stream().anyMatch(each -> each.reason().equals(reason));
  }

  private long now() {
    return kernel.scheduler().nanoTime();
  }

  private void tick() {
    try {
      avoided.get().stream()
          .collect(Collectors.groupingBy(AvoidedNode::incarnation))
          .forEach(this::report);
    } finally {
      var _ = kernel.scheduler().after(INTERVAL, this::tick);
    }
  }

  private void report(long incarnation, List<AvoidedNode> entries) {
    MembershipView view = kernel.membership().now();
    List<AvoidanceReason> reasons =
        entries.stream().map(each -> AvoidanceReason.of(view.self().id(), each)).toList();
    if (incarnation == view.self().incarnation()) {
      reports.update(incarnation, reasons, now());
    } else {
      var call = new Avoiding(AvoidanceReports.limit(reasons));
      view.member(incarnation).ifPresent(worker -> ask(worker, call));
    }
  }

  /** The result is empty if the worker is silent. */
  private CompletionStage<Optional<WorkerFailures>> ask(PeerId worker, Call call) {
    return client.call(worker, call, CALL_TIMEOUT).handle((reply, _) -> Optional.ofNullable(reply));
  }

  private CompletionStage<WorkerFailures> answer(PeerId from, Call call) {
    if (call instanceof Avoiding(List<AvoidanceReason> reasons)) {
      reports.update(from.incarnation(), reasons, now());
    }
    return CompletableFuture.completedStage(ownFailures());
  }

  /** Counts a task that has failed on this node. */
  public synchronized void countFailure() {
    long incarnation = kernel.membership().now().self().incarnation();
    failedTasks = failedTasksOf(incarnation) + 1;
    countedIncarnation = incarnation;
  }

  /** The count starts again when the node rejoins, like that of all its tasks. */
  private synchronized long failedTasksOf(long incarnation) {
    return incarnation == countedIncarnation ? failedTasks : 0;
  }

  private WorkerFailures ownFailures() {
    PeerId self = kernel.membership().now().self();
    return new WorkerFailures(
        self.id().value(), failedTasksOf(self.incarnation()), reports.list(now()));
  }
}
