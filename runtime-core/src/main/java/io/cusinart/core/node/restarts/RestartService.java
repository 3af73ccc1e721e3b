package io.cusinart.core.node.restarts;

import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.node.restarts.RestartPlanner.Defer;
import io.cusinart.core.node.restarts.RestartPlanner.Exit;
import io.cusinart.core.node.restarts.RestartPlanner.Observation;
import io.cusinart.core.node.restarts.RestartPlanner.Plan;
import io.cusinart.core.node.restarts.RestartPlanner.Stay;
import io.cusinart.core.node.restarts.RestartPlanner.TakeTurn;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The planned restarts of one worker. Every worker grants permits, but only one with a {@link
 * SupervisedProcess} restarts. Thread-safe.
 */
public final class RestartService {

  /** The check that warns while this worker has its turn, or awaits another's return. */
  public static final String CHECK = "restart";

  /** The check that warns while this worker wants to restart, which may take any time. */
  public static final String PENDING_CHECK = "restart-pending";

  /** The check that warns while the native libraries of ended programs exceed their limit. */
  public static final String LIBRARIES_CHECK = "native-libraries";

  private static final Logger LOG = LoggerFactory.getLogger(RestartService.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);
  private static final int MAX_OPERATOR_CHARS = 64;

  private final KernelServices node;
  private final RestartableWorker worker;
  private final String name;
  private final long startedMillis;
  private final RestartConditions conditions;
  private final RestartTurns turns;
  private volatile Optional<SupervisedProcess> process = Optional.empty();

  // Guarded by this object.
  private final RestartPlanner planner;
  private boolean pending;
  private boolean hasTurn;
  private boolean exiting;
  private String progress = "";

  /** Adds the protocol, the commands and the health check to a worker. */
  public RestartService(KernelServices node, RestartableWorker worker) {
    this.node = node;
    this.worker = worker;
    this.name = node.membership().now().self().id().value();
    this.startedMillis = node.scheduler().currentTimeMillis();
    var history = new RestartHistory(name, startedMillis);
    this.planner = new RestartPlanner(history);
    this.conditions = new RestartConditions(node, worker);
    this.turns = new RestartTurns(node, history, conditions::findNeedFor);
    VerbTable verbs =
        VerbTable.EMPTY
            .withQuery("status", _ -> CommandJson.write(status()))
            .withChange("request", this::onRequest);
    var _ = node.admin().register(RestartStatus.SERVICE, verbs);
    var _ = node.addHealthCheck(RestartStatus.SERVICE, this::findIssue);
  }

  /** Lets the worker restart from now on. Must be called at most once. */
  public void enable(SupervisedProcess supervised) {
    process = Optional.of(supervised);
    stepLater(supervised);
  }

  Registration addGuard(RestartGuard guard) {
    return conditions.add(guard);
  }

  private synchronized CompletionStage<String> onRequest(String json) {
    RestartStatus.Order order = CommandJson.read(json, RestartStatus.Order.class);
    if (order.startedMillis() == startedMillis && !exiting) {
      status().requireRestartable(name, order.force());
      var timeout = Duration.ofMillis(Math.clamp(order.timeoutMillis(), 0, MAX_TIMEOUT.toMillis()));
      planner.request(
          HealthIssue.oneLine(String.valueOf(order.by()), MAX_OPERATOR_CHARS),
          order.force(),
          node.scheduler().nanoTime() + timeout.toNanos());
      progress = "asks the other workers for its turn";
    }
    return CompletableFuture.completedStage(CommandJson.write(status()));
  }

  private synchronized RestartStatus status() {
    return new RestartStatus(
        startedMillis,
        process.filter(SupervisedProcess::hasSupervisor).isPresent(),
        conditions.findObjection().orElse(""),
        conditions.previewLosses(),
        worker.countTasks(),
        planner.isRequested() || exiting,
        progress,
        conditions.findUnfinishedStart().orElse(""));
  }

  private synchronized Optional<HealthIssue> findIssue() {
    Optional<PeerId> awaited = turns.findAwaited();
    String check = hasTurn || exiting || awaited.isPresent() ? CHECK : PENDING_CHECK;
    return Optional.of("the node " + progress)
        .filter(_ -> pending)
        .or(() -> awaited.map("%s is restarting; if it does not return, see its log"::formatted))
        .map(text -> HealthIssue.warns(check, text));
  }

  private synchronized void stepLater(SupervisedProcess supervised) {
    // Each claim may reach all workers, so those of a large cluster wait longer between two.
    int intervals = pending && !hasTurn ? 1 + node.membership().now().others().size() / 10 : 1;
    var _ =
        node.scheduler()
            .after(
                INTERVAL.multipliedBy(intervals),
                () -> {
                  var _ =
                      CompletableFuture.completedStage(supervised)
                          .thenCompose(this::step)
                          .whenComplete((_, failed) -> afterStep(supervised, failed));
                });
  }

  private synchronized void afterStep(SupervisedProcess supervised, @Nullable Throwable failed) {
    if (failed != null) {
      exiting = false;
      defer(String.valueOf(PeerClient.causeOf(failed)));
    }
    if (!exiting) {
      stepLater(supervised);
    }
  }

  private synchronized CompletionStage<Void> step(SupervisedProcess supervised) {
    Plan next = plan(supervised);
    turns.setReady(next instanceof TakeTurn turn && turn.awaitedTasks() == 0);
    switch (next) {
      case Stay _ -> {
        pending = false;
        giveUpTurn();
      }
      case Defer(String why) -> defer(why);
      case Exit(String reason) -> exit(supervised, reason);
      case TakeTurn plan -> {
        // The first claim only fetches the history and stops new tasks; both may change the plan.
        boolean last = hasTurn && plan.awaitedTasks() == 0;
        var entry =
            new RestartHistory.Entry(name, node.scheduler().currentTimeMillis(), plan.series());
        return turns
            .claim(Optional.of(entry).filter(_ -> last))
            .thenAccept(refusal -> onClaimed(supervised, last, refusal));
      }
    }
    return CompletableFuture.allOf();
  }

  private Plan plan(SupervisedProcess supervised) {
    List<HealthIssue> issues = worker.healthIssues();
    if (planner.isAtRest(issues)) {
      return new Stay();
    }
    Optional<String> objection =
        supervised.hasSupervisor()
            ? conditions.findObjection()
            : Optional.of("its supervisor has ended");
    var seen =
        new Observation(
            issues,
            supervised.automation(),
            objection,
            conditions.previewLosses(),
            worker.countTasks(),
            worker.countRunningTasks(),
            worker.countEndedTasks(),
            worker.hasBuildInUse());
    return planner.plan(seen, node.scheduler().nanoTime(), node.scheduler().currentTimeMillis());
  }

  private synchronized void onClaimed(
      SupervisedProcess supervised, boolean last, Optional<String> refusal) {
    if (last && refusal.isEmpty()) {
      // No task may arrive between the last plan and the exit.
      worker.setRefusingTasks(true);
    }
    if (refusal.isPresent()) {
      defer(refusal.get());
    } else if (!(plan(supervised) instanceof TakeTurn plan)) {
      giveUpTurn();
    } else if (last && plan.awaitedTasks() == 0) {
      exit(supervised, plan.reason());
    } else if (plan.yielding()) {
      hasTurn = true;
      report("restarts unless a task arrives");
    } else {
      hasTurn = true;
      worker.setRefusingTasks(true);
      report(
          plan.awaitedTasks() == 0
              ? "takes no new tasks"
              : "takes no new tasks, and waits for %s to end".formatted(plan.awaitedTasks()));
    }
  }

  private void defer(String why) {
    giveUpTurn();
    report("waits with its restart, because " + why);
  }

  private void giveUpTurn() {
    turns.release();
    if (hasTurn) {
      hasTurn = false;
      worker.setRefusingTasks(false);
    }
  }

  private void report(String step) {
    pending = true;
    progress = step;
  }

  private void exit(SupervisedProcess supervised, String reason) {
    exiting = true;
    report("stops for its restart");
    LOG.warn("Node [{}] restarts: {}", name, reason);
    conditions
        .previewLosses()
        .forEach(loss -> LOG.warn("Node [{}] restarts although {}", name, loss));
    supervised.exitForRestart(reason);
  }
}
