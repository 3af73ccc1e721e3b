package io.cusinart.core.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.CostModel;
import io.cusinart.core.scheduling.Decision;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.Outstanding;
import io.cusinart.core.scheduling.TaskRequest;
import io.cusinart.core.scheduling.TaskScheduler;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SchedulingSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A seeded simulation of a submitter with many tasks, the scheduler, executors with bounded queues,
 * and nodes that are suspected, drain and die, in virtual time and without side effects.
 */
@Tag("pure")
final class SubmitterSimulationTest {

  /**
   * Without the budget for moves, only four of these seeds fail; two of them are in the middle
   * thousand.
   */
  private static final int MANY_SEEDS = 10_000;

  private static final int MIDDLE = 4_500;
  private static final int SEEDS = 1_000;
  private static final long MILLI = 1_000_000;
  private static final SchedulingSettings SCHEDULING =
      NodeSettings.defaults().kernel().scheduling();

  /** Parts that can be disabled, to show that the simulation then fails. */
  private enum Mutant {
    NONE,
    NO_MOVE_BUDGET,
    NO_HEDGE_BUDGET
  }

  @Test
  void everyTaskHasOneOutcomeWithinItsAttemptsAndTheBudgets() {
    assertOneOutcomePerTask(MIDDLE, MIDDLE + SEEDS);
  }

  @Test
  @Tag("long")
  void everyTaskHasOneOutcomeWithTenThousandSeeds() {
    assertOneOutcomePerTask(0, MANY_SEEDS);
  }

  private static void assertOneOutcomePerTask(int from, int to) {
    var sums = new TreeMap<String, Integer>();
    for (long seed = from; seed < to; seed++) {
      var world = new World(seed, Mutant.NONE);
      assertThatCode(world::run).as("seed %d", seed).doesNotThrowAnyException();
      world
          .outcomes
          .values()
          .forEach(v -> sums.merge(v.getClass().getSimpleName(), 1, Integer::sum));
      sums.merge("moves", world.moves, Integer::sum);
      sums.merge("hedges", world.hedges, Integer::sum);
      sums.merge("pauses", world.pauses, Integer::sum);
      sums.merge("killers", world.killers, Integer::sum);
    }
    assertThat(sums)
        .as("everything happens")
        .containsOnlyKeys(
            "Completed",
            "Failed",
            "Rejected",
            "Cancelled",
            "Unknown",
            "moves",
            "hedges",
            "pauses",
            "killers")
        .allSatisfy((what, count) -> assertThat(count).as(what).isGreaterThan((to - from) / 200));
  }

  // Fails if randomness or an iteration order does not depend on the seed.
  @Test
  void sameSeedGivesTheSameTraceOfASubmitter() {
    for (long seed = 0; seed < 200; seed++) {
      assertThat(new World(seed, Mutant.NONE).run()).isEqualTo(new World(seed, Mutant.NONE).run());
    }
  }

  @Test
  void submitterSimulationDetectsMissingBudgets() {
    assertThatThrownBy(() -> runAll(Mutant.NO_MOVE_BUDGET)).hasMessageContaining("moves in");
    assertThatThrownBy(() -> runAll(Mutant.NO_HEDGE_BUDGET)).hasMessageContaining("hedges in");
  }

  private static void runAll(Mutant mutant) {
    for (long seed = MIDDLE; seed < MIDDLE + SEEDS; seed++) {
      new World(seed, mutant).run();
    }
  }

  /** One run. */
  private static final class World {
    private static final int TASKS = 24;
    private static final int QUEUE_BOUND = 2;
    private static final int MOVE_RESERVE = 3;
    private static final double HEDGE_FRACTION = 0.05;
    private static final int HEDGES_PER_SECOND = 1;
    private static final int HEDGE_RESERVE = 2;

    private record Event(long atNanos, long order, Runnable action) {}

    private record Task(int id, Options options, TaskStateMachine machine, boolean waits) {}

    private final Random random;
    private final Mutant mutant;
    private final TaskScheduler scheduler = TaskScheduler.create(SCHEDULING);
    private final CostModel costs = CostModel.create(SCHEDULING);
    private final RetryBudget moveBudget = new RetryBudget(0, MOVE_RESERVE);
    private final RetryBudget hedgeBudget =
        new RetryBudget(0, HEDGE_FRACTION, HEDGES_PER_SECOND, HEDGE_RESERVE);
    private final Queue<Event> events =
        new PriorityQueue<>(
            Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final Map<Long, NodeState> nodes = new TreeMap<>();
    private final Map<Long, Integer> queued = new TreeMap<>();
    private final List<Task> tasks = new ArrayList<>();
    private final Map<Integer, TaskOutcome> outcomes = new TreeMap<>();
    private final Map<Integer, Integer> starts = new TreeMap<>();
    private final List<String> trace = new ArrayList<>();
    private long now;
    private long order;
    private long nextIncarnation = 1;
    private int moves;
    private int hedges;
    private int pauses;
    private int killers;

    World(long seed, Mutant mutant) {
      this.random = new Random(seed);
      this.mutant = mutant;
      for (int i = 0; i < 3 + random.nextInt(4); i++) {
        nodes.put(nextIncarnation++, NodeState.UP);
      }
    }

    List<String> run() {
      for (int id = 0; id < TASKS; id++) {
        int number = id;
        at(random.nextLong(100 * MILLI), () -> submit(number));
      }
      for (int i = 0; i < 12; i++) {
        at(random.nextLong(200 * MILLI), this::misfortune);
      }
      for (Event next = events.poll(); next != null; next = events.poll()) {
        now = next.atNanos();
        next.action().run();
      }
      assertThat(outcomes).as("tasks with a outcome after %s", trace).hasSize(TASKS);
      return trace;
    }

    /** Called after each move and hedge, since time adds to the budgets. */
    private void checkBudgets() {
      double seconds = now / 1e9;
      assertThat((double) moves)
          .as("moves in %s", trace)
          .isLessThanOrEqualTo(
              MOVE_RESERVE
                  + tasks.size() * RetryBudget.FRACTION
                  + seconds * RetryBudget.PER_SECOND);
      assertThat((double) hedges)
          .as("hedges in %s", trace)
          .isLessThanOrEqualTo(
              HEDGE_RESERVE + tasks.size() * HEDGE_FRACTION + seconds * HEDGES_PER_SECOND);
    }

    private void at(long delayNanos, Runnable action) {
      events.add(new Event(now + delayNanos, order++, action));
    }

    private void submit(int id) {
      Options options = options();
      var task = new Task(id, options, new TaskStateMachine(options), random.nextInt(3) == 0);
      if (task.waits()) {
        task.machine().waitWhenQueuesFull();
        retrySometimes(task);
      }
      tasks.add(task);
      moveBudget.deposit();
      hedgeBudget.deposit();
      act(task, "begin", task.machine().placeFirstAttempt());
      at(20 * MILLI, () -> hedge(task));
      at(
          (100 + random.nextInt(900)) * MILLI,
          () -> {
            act(task, "deadline", task.machine().cancel(Outcome.Cause.DEADLINE));
            at(50 * MILLI, () -> act(task, "grace over", task.machine().cancelGraceExpired()));
          });
    }

    private void retrySometimes(Task task) {
      at(
          20 * MILLI,
          () -> {
            if (!task.machine().hasEnded()) {
              act(task, "retry", task.machine().retryPlacement());
              retrySometimes(task);
            }
          });
    }

    private Options options() {
      Options drawn =
          Options.DEFAULT.withDelivery(
              random.nextInt(4) == 0
                  ? Delivery.atMostOnce()
                  : Delivery.atLeastOnce(1 + random.nextInt(4)));
      drawn = random.nextInt(4) > 0 ? drawn.withHedging() : drawn;
      return random.nextBoolean() ? drawn.withRetryOfFailures() : drawn;
    }

    private void hedge(Task task) {
      if (task.machine().mayHedge()
          && (mutant == Mutant.NO_HEDGE_BUDGET || hedgeBudget.withdraw(now))) {
        int before = task.machine().outstanding().size();
        act(task, "hedge", task.machine().startHedge());
        hedges += Math.max(0, task.machine().outstanding().size() - before);
        checkBudgets();
      }
    }

    private void misfortune() {
      long node = List.copyOf(nodes.keySet()).get(random.nextInt(nodes.size()));
      switch (random.nextInt(5)) {
        case 0, 1 -> suspect(node);
        case 2, 3 -> die(node);
        default -> {
          set(node, NodeState.DRAINING);
          onAll("draining " + node, task -> task.machine().nodeDraining(node));
          at(30 * MILLI, () -> die(node));
        }
      }
    }

    private void set(long node, NodeState state) {
      trace.add("%d: %d is %s".formatted(now, node, state));
      nodes.put(node, state);
    }

    private void suspect(long node) {
      set(node, NodeState.SUSPECTED);
      for (Task task : List.copyOf(tasks)) {
        boolean moves = task.machine().movesFrom(node);
        if (!moves || mutant == Mutant.NO_MOVE_BUDGET || moveBudget.withdraw(now)) {
          this.moves += moves ? 1 : 0;
          checkBudgets();
          act(task, "suspected", task.machine().nodeSuspected(node));
        }
      }
      at(
          random.nextLong(100 * MILLI),
          () -> {
            if (nodes.get(node) == NodeState.SUSPECTED) {
              set(node, NodeState.UP);
              onAll("trusted " + node, task -> task.machine().nodeTrusted(node));
              onAll("retry", task -> task.machine().retryPlacement());
            }
          });
    }

    private void die(long node) {
      if (nodes.remove(node) == null) {
        return;
      }
      trace.add("%d: %d dies".formatted(now, node));
      nodes.put(nextIncarnation++, NodeState.UP);
      onAll("gone " + node, task -> task.machine().nodeGone(node));
      onAll("retry", task -> task.machine().retryPlacement());
    }

    private void onAll(String what, java.util.function.Function<Task, TaskAction> event) {
      List.copyOf(tasks).forEach(task -> act(task, what, event.apply(task)));
    }

    private void act(Task task, String event, TaskAction step) {
      trace.add("%d: task %d %s -> %s".formatted(now, task.id(), event, step));
      switch (step) {
        case TaskAction.Wait _, TaskAction.Drop _, TaskAction.Send _ -> {}
        case TaskAction.Pause(int failures, _, _) -> {
          pauses++;
          at(30 * MILLI * failures, () -> act(task, "resume", task.machine().resumeAfterPause()));
        }
        case TaskAction.Revoke(List<Attempt> attempts) ->
            attempts.forEach(a ->
                answer(task, a.number(), a.incarnation(), new AttemptResult.GivenUp(true), MILLI));
        case TaskAction.End(TaskOutcome outcome) -> end(task, outcome);
        case TaskAction.Dispatch(int attempt, Set<Long> avoid) -> dispatch(task, attempt, avoid);
      }
    }

    private void end(Task task, TaskOutcome outcome) {
      assertThat(outcomes.put(task.id(), outcome)).as("second outcome in %s", trace).isNull();
      if (outcome instanceof TaskOutcome.Failed(RuntimeFailure.NodesDied _)) {
        killers++;
      }
      if (outcome instanceof TaskOutcome.Rejected(Outcome.Reason reason, _, _)) {
        assertThat(task.waits() && reason == Outcome.Reason.QUEUE_FULL)
            .as("task %d waits for room in %s", task.id(), trace)
            .isFalse();
        assertThat(starts)
            .as("a start of what was rejected in %s", trace)
            .doesNotContainKey(task.id());
      }
    }

    private void dispatch(Task task, int attempt, Set<Long> avoid) {
      switch (place(avoid)) {
        case Decision.NoNode(String reason, _) -> {
          boolean suspects = nodes.containsValue(NodeState.SUSPECTED);
          act(task, "no node", task.machine().noNodeFound(reason, suspects));
        }
        case Decision.Chosen chosen -> {
          TaskAction step =
              task.machine().attemptPlaced(chosen.node().id(), chosen.node().incarnation());
          act(task, "placed on " + chosen.node().id(), step);
          if (step instanceof TaskAction.Send) {
            arrive(task, attempt, chosen.node().incarnation());
          }
        }
      }
    }

    private Decision place(Set<Long> avoid) {
      List<NodeView> views =
          nodes.entrySet().stream()
              .map(node ->
                  NodeView.withoutReport(
                      new NodeInfo(
                          new NodeId("n" + node.getKey()),
                          node.getKey(),
                          "h:1",
                          Set.of(),
                          true,
                          node.getValue())))
              .toList();
      var request = new TaskRequest("x", 1, 1, ComputationCost.LIGHT, Target.anywhere(), avoid);
      return scheduler.place(
          new ClusterView(views, Optional.empty()), request, OUT_OF_SIGHT, costs, order, random);
    }

    private static final Outstanding OUT_OF_SIGHT = _ -> Outstanding.Work.NOTHING;

    /**
     * Simulates an executor, which rejects tasks when its queue is full and otherwise runs them
     * unless its node dies first.
     */
    private void arrive(Task task, int attempt, long node) {
      if (queued.getOrDefault(node, 0) >= QUEUE_BOUND) {
        var full =
            new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(5));
        answer(task, attempt, node, full, MILLI);
        return;
      }
      queued.merge(node, 1, Integer::sum);
      task.machine().bodyStarted(attempt, node);
      int started = starts.merge(task.id(), 1, Integer::sum);
      int most = task.options().delivery() instanceof Delivery.AtLeastOnce(int cap) ? cap : 1;
      assertThat(started).as("starts of %d in %s", task.id(), trace).isLessThanOrEqualTo(most);
      long runs = (random.nextInt(5) == 0 ? 100 : 5) * MILLI;
      at(runs, () -> queued.merge(node, -1, Integer::sum));
      // Occasionally the reply is lost, and a status query finds that.
      if (random.nextInt(20) == 0) {
        at(
            2 * runs,
            () -> {
              if (nodes.containsKey(node)) {
                act(task, "missing", task.machine().attemptMissing(attempt, node));
              }
            });
      } else {
        answer(task, attempt, node, answer(), runs);
      }
    }

    private AttemptResult answer() {
      return switch (random.nextInt(8)) {
        case 0, 1 ->
            new AttemptResult.Failed(
                new RuntimeFailure.ComputationFailed(new NodeId("x"), "T", "thrown", ""));
        case 2 -> new AttemptResult.Failed(new RuntimeFailure.Invalid("never"));
        default -> new AttemptResult.Returned();
      };
    }

    private void answer(Task task, int attempt, long node, AttemptResult answer, long afterNanos) {
      at(
          afterNanos,
          () -> {
            if (nodes.containsKey(node)) {
              act(
                  task,
                  "%d on %d %s".formatted(attempt, node, answer.getClass().getSimpleName()),
                  task.machine().attemptEnded(attempt, node, answer, 1, afterNanos));
            }
          });
    }
  }
}
