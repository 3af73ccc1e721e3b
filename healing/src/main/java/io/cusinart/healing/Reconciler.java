package io.cusinart.healing;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.healing.HealingAgents.Observation;
import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.plan.ClusterHistory;
import io.cusinart.healing.plan.ClusterSnapshot;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.HealingSettings.Mode;
import io.cusinart.healing.plan.HealthEvent;
import io.cusinart.healing.plan.RecoveryManager;
import io.cusinart.healing.plan.RecoveryPlan;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RedirectTraffic;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.ReplicateState;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import io.cusinart.healing.plan.RecoveryStep.SetClusterSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control loop: observes the cluster, has {@link RecoveryManager} name one step, carries it
 * out, and observes again. It runs on every worker and acts on the one that leads. Thread-safe;
 * cycles never overlap.
 */
final class Reconciler implements Registration {

  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  private static final Duration AFTER_STEP = Duration.ofMillis(100);
  private static final Duration WHILE_UNDER_WAY = Duration.ofMillis(500);
  private static final Duration AFTER_MISSING_REPORT = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);
  private static final int RETIREMENT_CYCLES = 3;

  /** A plan, and whether the mode allows its step. */
  private record Verdict(RecoveryPlan plan, boolean acts) {}

  private final KernelServices services;
  private final HealingAgents agents;
  private final NodeProvisioner provisioner;
  private final Supplier<HealingSettings> settings;
  private final HealingEvents events;

  /** Guarded by this reconciler, which is never locked during a call to another process. */
  private ClusterHistory history;

  private int failedCycles;
  private volatile List<String> underWay = List.of();
  private volatile Optional<String> lastFailure = Optional.empty();
  private volatile Optional<String> handover = Optional.empty();
  private volatile boolean closed;

  Reconciler(
      KernelServices services,
      HealingAgents agents,
      NodeProvisioner provisioner,
      Supplier<HealingSettings> settings) {
    this.services = services;
    this.agents = agents;
    this.provisioner = provisioner;
    this.settings = settings;
    this.events = new HealingEvents(agents);
    this.history = new ClusterHistory(settings.get(), agents.joined());
  }

  void scheduleCycle(Duration delay) {
    var _ =
        services
            .scheduler()
            .after(
                delay,
                () -> {
                  if (!closed) {
                    runCycle();
                  }
                });
  }

  /** Runs one cycle and schedules the next, with linear back-off after failures. */
  private void runCycle() {
    Duration delay = settings.get().interval();
    try {
      delay = shorterOf(delay, reconcile());
      failedCycles = 0;
      lastFailure = Optional.empty();
    } catch (RuntimeException failed) { // from the provisioner or a peer
      LOG.debug("A cycle of the reconciler failed", failed);
      lastFailure = Optional.of(HealingEvents.messageOf(failed));
      delay = shorterOf(MAX_BACKOFF, delay.multipliedBy(++failedCycles));
    } finally {
      underWay = events.stepsUnderWay();
      scheduleCycle(delay);
    }
  }

  private static Duration shorterOf(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Returns the time until the next cycle. A former leader still reports the end of its steps. */
  private Duration reconcile() {
    boolean leads =
        services.membership().now().joined() && agents.findLeader().equals(agents.self());
    if (!leads) {
      forgetHistory();
      handover = Optional.empty();
    }
    if (leads || !underWay.isEmpty()) {
      Observation observed = agents.observe(provisioner.observeNodes());
      ClusterSnapshot seen = observed.seen();
      events.closeSteps(seen);
      if (leads && takeNextStep(observed)) {
        return AFTER_STEP;
      }
      if (!seen.silentMembers().isEmpty()) {
        return AFTER_MISSING_REPORT;
      }
    }
    return events.stepsUnderWay().isEmpty() && handover.isEmpty()
        ? settings.get().interval()
        : WHILE_UNDER_WAY;
  }

  private synchronized void forgetHistory() {
    history = new ClusterHistory(settings.get(), agents.joined());
  }

  private synchronized List<HealthEvent> addToHistory(Observation observed) {
    history.setHealth(observed.health());
    history.setBlockingLoad(observed.blockingLoad());
    history.add(observed.seen());
    return history.problems(observed.seen());
  }

  private synchronized boolean wantsToShrink() {
    return history.wantsToShrink();
  }

  private synchronized void setLongTasks(int count) {
    history.setLongTasks(count);
  }

  private synchronized Verdict decide(ClusterSnapshot seen, ClusterHealth health) {
    history.setHealth(health);
    Mode mode = settings.get().mode();
    if (mode == Mode.ACT) {
      return new Verdict(RecoveryManager.next(seen, history), true);
    }
    return RecoveryManager.nextRequested(seen, history.orders(seen), health)
        .map(plan -> new Verdict(plan, true))
        .orElseGet(() ->
            new Verdict(
                mode == Mode.OFF
                    ? RecoveryPlan.none("healing.mode is off")
                    : RecoveryManager.advise(seen, history),
                false));
  }

  /** Returns whether a step has begun. */
  private boolean takeNextStep(Observation observed) {
    ClusterSnapshot seen = observed.seen();
    ClusterHealth health = observed.health();
    List<HealthEvent> problems = addToHistory(observed);
    if (wantsToShrink()) {
      String last = seen.provisioned().nodes().getLast().name();
      setLongTasks(agents.countLongTasks(seen, last, retirementOf(seen)));
    }
    if (settings.get().mode() != Mode.OFF) {
      events.updateProblems(problems, seen, health);
    }
    Verdict verdict = decide(seen, health);
    handover =
        verdict.acts()
                && !closed
                && verdict.plan().step().orElse(null) instanceof RemoveNode(String node)
            ? agents.handOver(seen, node)
            : Optional.empty();
    if (!verdict.acts()) {
      events.advise(verdict.plan());
      return false;
    }
    Optional<RecoveryStep> step = verdict.plan().step();
    return step.isPresent()
        && handover.isEmpty()
        && !closed
        && beginStep(step.get(), verdict.plan().reason(), seen);
  }

  /** A node that is kept for its data goes on running the tasks that read it. */
  private synchronized Duration retirementOf(ClusterSnapshot seen) {
    return settings.get().mode() == Mode.ACT && history.plansToRemoveLast(seen)
        ? settings.get().interval().multipliedBy(RETIREMENT_CYCLES)
        : Duration.ZERO;
  }

  private boolean beginStep(RecoveryStep step, String reason, ClusterSnapshot seen) {
    events.stepBegins(step, reason);
    try {
      if (!applyStep(step, seen)) {
        events.stepRefused(step);
        return false;
      }
    } catch (RuntimeException failed) {
      recordFailure(step, seen, HealingEvents.messageOf(failed));
      throw failed;
    }
    if (step instanceof RemoveNode(String node)) {
      agents.joined().recordRemoval(node, seen.nanos());
    } else if (step instanceof RestartNode restart) {
      recordRestart(restart, seen);
    }
    events.stepAccepted(step, seen);
    return true;
  }

  /**
   * Returns false if the provisioner or a worker refuses the step because its snapshot is outdated.
   */
  private boolean applyStep(RecoveryStep step, ClusterSnapshot seen) {
    return switch (step) {
      case RedirectTraffic(String node) ->
          isCurrent(seen) && agents.ask(seen, node, new HealingRequest.Redirect()).redirected();
      case ReplicateState(long round, boolean shrinking) ->
          agents.askAll(seen, _ -> new HealingRequest.Replicate(round, shrinking)).stream()
              .allMatch(each -> each.replicationRound() == round);
      case SetClusterSize(int size) ->
          isCurrent(seen)
              && agents
                  .askAll(seen, each -> new HealingRequest.Resize(each.clusterSize(), size))
                  .stream()
                  .allMatch(each -> each.clusterSize() == size);
      case RestartNode restart when seen.provisioned().restartsByExit() ->
          isCurrent(seen)
              && agents.ask(seen, restart.node(), new HealingRequest.Exit()).redirected();
      case AddNode _, RemoveNode _, RestartNode _ ->
          provisioner.applyStep(seen.provisioned().version(), step);
    };
  }

  private synchronized void recordRestart(RestartNode step, ClusterSnapshot seen) {
    history.addRestart(seen, step.node());
  }

  private synchronized void recordFailure(RecoveryStep step, ClusterSnapshot seen, String why) {
    events.stepFailed(step, why);
    if (step instanceof AddNode) {
      history.addGrowthFailure(seen, why);
    }
  }

  private boolean isCurrent(ClusterSnapshot seen) {
    return provisioner.observeNodes().version().equals(seen.provisioned().version());
  }

  /** Observes the cluster and returns the decision, without acting on it. Blocks. */
  HealingStatus explain() {
    Verdict verdict;
    List<String> issues = List.of();
    try {
      Observation observed = agents.observe(provisioner.observeNodes());
      verdict = decide(observed.seen(), observed.health());
      issues = observed.health().describeIssues();
    } catch (RuntimeException failed) { // from the provisioner
      verdict =
          new Verdict(
              RecoveryPlan.none("the provisioner fails: " + HealingEvents.messageOf(failed)),
              false);
    }
    String step = verdict.plan().step().map(RecoveryStep::describe).orElse("");
    String failure =
        lastFailure
            .filter(_ -> !step.isEmpty())
            .map("; the last attempt failed: "::concat)
            .orElse("");
    return new HealingStatus(
        agents.self().id().value(),
        settings.get().mode().word(),
        step,
        verdict.acts() && !step.isEmpty(),
        verdict.plan().reason()
            + handover.map("; waiting for the handover: "::concat).orElse("")
            + failure
            + issues.stream().map(". "::concat).collect(Collectors.joining()),
        underWay);
  }

  /** Returns a warning while cycles fail. */
  Optional<HealthIssue> findIssue() {
    return lastFailure.map(
        why -> HealthIssue.warns("healing", "the reconciler cannot act: " + why));
  }

  @Override
  public void close() {
    closed = true;
  }
}
