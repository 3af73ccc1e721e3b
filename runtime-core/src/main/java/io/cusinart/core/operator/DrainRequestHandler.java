package io.cusinart.core.operator;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.settings.KernelSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles requests to drain this node or to preview a drain, and passes all others to the next
 * handler. Thread-safe.
 */
public final class DrainRequestHandler implements OperatorService.RequestHandler {

  private static final Logger LOG = LoggerFactory.getLogger(DrainRequestHandler.class);

  /**
   * The parts of the node that a drain concerns.
   *
   * @param self this node
   * @param workerPools empty on a client
   * @param settings returns the current settings
   * @param startDrain starts to drain the node and returns immediately
   */
  public record DrainContext(
      NodeInfo self,
      NodeDirectory nodes,
      ClusterExecutionEngine engine,
      Optional<WorkerPools> workerPools,
      Supplier<KernelSettings> settings,
      Runnable startDrain) {}

  private final DrainContext context;
  private final NodeHandover handover;
  private final OperatorService.RequestHandler next;

  /** Creates a handler that passes all other requests to {@code next}. */
  public DrainRequestHandler(
      DrainContext context, NodeHandover handover, OperatorService.RequestHandler next) {
    this.context = context;
    this.handover = handover;
    this.next = next;
  }

  @Override
  public CompletionStage<OperatorReply> handle(OperatorRequest request) {
    return request instanceof OperatorRequest.Drain drain ? drain(drain) : next.handle(request);
  }

  private CompletionStage<OperatorReply> drain(OperatorRequest.Drain request) {
    DrainPlan plan = plan();
    String node = context.self().id().value();
    if (!request.dryRun() && !request.force() && plan.leavesNoWorker()) {
      return OperatorService.refused(
          "%s is the only worker that is up; start another one first, or drain it anyway with --force"
              .formatted(node));
    }
    Optional<String> objection = handover.findObjection();
    if (objection.isPresent() && !request.force()) {
      return OperatorService.refused("%s cannot be drained: %s".formatted(node, objection.get()));
    }
    var notes =
        new ArrayList<>(
            objection
                .map(each -> List.of("the node stops without a handover: " + each))
                .orElseGet(handover::preview));
    notes.addAll(handover.previewLoss());
    if (!request.dryRun()) {
      LOG.info("Draining node [{}], as requested by [{}]", node, request.by());
      drainAfterHandover(request.force());
    }
    return CompletableFuture.completedStage(plan.reply(node, !request.dryRun(), notes));
  }

  private void drainAfterHandover(boolean force) {
    var _ =
        handover
            .start()
            .whenComplete((_, failed) -> {
              if (failed == null || force) {
                context.startDrain().run();
              }
            });
  }

  private DrainPlan plan() {
    Optional<LoadReport> load = context.workerPools().map(pools -> pools.metrics().read());
    int others =
        (int)
            context.nodes().available().stream()
                .filter(each -> each.incarnation() != context.self().incarnation())
                .count();
    return new DrainPlan(
        load.map(LoadReport::queued).orElse(0),
        load.map(LoadReport::running).orElse(0),
        context.engine().tasksOut(),
        Duration.ofNanos(load.map(LoadReport::serviceNanos).orElse(0L)),
        context.settings().get().execution().drainTimeout(),
        context.self().worker() ? others : Integer.MAX_VALUE,
        context.settings().get().cluster().size());
  }
}
