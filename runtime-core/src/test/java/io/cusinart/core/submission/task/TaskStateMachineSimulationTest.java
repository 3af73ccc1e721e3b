package io.cusinart.core.submission.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * A seeded simulation of one task and a few nodes, with replies, rejections, suspicions, deaths,
 * cancellations and duplicates in any order.
 */
final class TaskStateMachineSimulationTest {

  private static final int SEEDS = TestSeed.count(10_000);

  @Test
  void everyOrderOfEventsGivesATaskExactlyOneOutcome() {
    for (long seed = 0; seed < SEEDS; seed++) {
      long drawn = seed;
      assertThatCode(() -> new World(drawn, TaskStateMachine::new).run())
          .as("seed %d", seed)
          .doesNotThrowAnyException();
    }
  }

  @Test
  void sameSeedGivesTheSameTraceOfATask() {
    for (long seed = 0; seed < 200; seed++) {
      assertThat(new World(seed, TaskStateMachine::new).run())
          .isEqualTo(new World(seed, TaskStateMachine::new).run());
    }
  }

  /** A mutant that does not know that the task has ended produces a second outcome. */
  @Test
  void taskSimulationDetectsDuplicateOutcomes() {
    assertDetected(
        options ->
            new TaskStateMachine(options) {
              @Override
              public boolean hasEnded() {
                return false;
              }
            },
        "outcomes");
  }

  /** A mutant without a limit on attempts. */
  @Test
  void taskSimulationDetectsAMissingLimitOnAttempts() {
    assertDetected(
        options ->
            new TaskStateMachine(options) {
              @Override
              protected int maxAttempts() {
                return Integer.MAX_VALUE;
              }
            },
        "starts in");
  }

  /** A mutant without a limit on node deaths. */
  @Test
  void taskSimulationDetectsAMissingLimitOnNodeDeaths() {
    assertDetected(
        options ->
            new TaskStateMachine(options) {
              @Override
              protected int maxNodeDeaths() {
                return Integer.MAX_VALUE;
              }
            },
        "died with it");
  }

  private static void assertDetected(Function<Options, TaskStateMachine> mutant, String complaint) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < SEEDS; seed++) {
                new World(seed, mutant).run();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(complaint);
  }

  /** The simulation proves little unless every kind of event occurs in some run. */
  @Test
  void everyKindOfEventOccursInTheTaskSimulation() {
    var seen = new HashSet<String>();
    for (long seed = 0; seed < 1_000; seed++) {
      seen.addAll(new World(seed, TaskStateMachine::new).run());
    }

    assertThat(String.join("\n", seen))
        .contains("hedge", "resume", "draining", "Pause", "deadline");
  }

  /** The surroundings of the task, which draw one event at a time. */
  private static final class World {
    private static final int NODES = 4;
    private static final int EVENTS = 40;

    private record Sent(int attempt, long incarnation) {}

    private final Random random;
    private final Options options;
    private final TaskStateMachine machine;
    private final Set<Long> draining = new HashSet<>();
    private final Set<Long> diedWithIt = new HashSet<>();
    private int hedges;
    private boolean hedging;
    private boolean pausing;
    private final Set<Long> dead = new HashSet<>();
    private final List<Sent> sent = new ArrayList<>();
    private final Set<Integer> begun = new HashSet<>();
    private final Set<Integer> refused = new HashSet<>();
    private final Set<Integer> givenUpUnstarted = new HashSet<>();
    private final List<TaskOutcome> outcomes = new ArrayList<>();
    private boolean ending;
    private final Queue<String> trace = new ArrayDeque<>();

    World(long seed, Function<Options, TaskStateMachine> stateMachines) {
      random = TestSeed.random(seed);
      options =
          random.nextInt(4) == 0 ? Options.DEFAULT.withDelivery(Delivery.atMostOnce()) : several();
      machine = stateMachines.apply(options);
    }

    private Options several() {
      Options drawn = Options.DEFAULT.withDelivery(Delivery.atLeastOnce(1 + random.nextInt(4)));
      drawn = random.nextBoolean() ? drawn.withHedging() : drawn;
      return random.nextBoolean() ? drawn.withRetryOfFailures() : drawn;
    }

    List<String> run() {
      act(machine.placeFirstAttempt());
      for (int i = 0; i < EVENTS; i++) {
        event();
      }
      // After any history, the deadline and the grace period end the task.
      ending = true;
      act("deadline", machine.cancel(Outcome.Cause.DEADLINE));
      act("grace over", machine.cancelGraceExpired());
      assertThat(outcomes).as("outcomes after %s", trace).hasSize(1);
      checkStarts();
      return List.copyOf(trace);
    }

    private void event() {
      long node = random.nextInt(NODES);
      switch (random.nextInt(15)) {
        case 0, 1, 2 -> answer();
        case 3 -> act("suspected " + node, machine.nodeSuspected(node));
        case 4 -> {
          dead.add(node);
          noteDeath(node);
          act("gone " + node, machine.nodeGone(node));
        }
        case 5 -> act("retry", machine.retryPlacement());
        case 7 -> act("trusted " + node, machine.nodeTrusted(node));
        case 8 -> missing();
        case 9, 10 -> startHedge();
        case 11, 12 -> {
          pausing = false;
          act("resume", machine.resumeAfterPause());
        }
        case 13 -> {
          draining.add(node);
          act("draining " + node, machine.nodeDraining(node));
        }
        case 6 -> {
          if (random.nextInt(10) == 0) {
            act("cancel", machine.cancel(Outcome.Cause.CALLER));
          }
        }
        default -> dead.remove(node);
      }
    }

    /**
     * Counts the nodes that died while running an attempt, independently of the code under test.
     * The start of a first attempt is not reported.
     */
    private void noteDeath(long node) {
      boolean there =
          machine.outstanding().stream()
              .filter(a -> a.incarnation() == node)
              .anyMatch(a -> a.number() == 1 || begun.contains(a.number()));
      if (there && !draining.contains(node)) {
        diedWithIt.add(node);
      }
    }

    private void startHedge() {
      int before = machine.outstanding().size();
      hedging = true;
      act("hedge", machine.startHedge());
      hedging = false;
      hedges += machine.outstanding().size() - before;
      int ended = sent.size() - machine.outstanding().size();
      assertThat(hedges)
          .as("hedges in %s", trace)
          .isLessThanOrEqualTo(options.hedged() ? 1 + ended : 0);
    }

    private void missing() {
      if (!sent.isEmpty()) {
        Sent from = sent.get(random.nextInt(sent.size()));
        act(from + " missing", machine.attemptMissing(from.attempt(), from.incarnation()));
      }
    }

    private void answer() {
      if (sent.isEmpty()) {
        return;
      }
      Sent to = sent.get(random.nextInt(sent.size()));
      AttemptResult answer =
          switch (random.nextInt(6)) {
            case 0 ->
                new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(1));
            case 1 -> new AttemptResult.GivenUp(random.nextBoolean());
            case 2, 3 -> new AttemptResult.Failed(failure());
            default -> new AttemptResult.Returned();
          };
      if (answer instanceof AttemptResult.Refused) {
        refused.add(to.attempt());
      }
      if (answer instanceof AttemptResult.GivenUp(boolean started) && !started) {
        givenUpUnstarted.add(to.attempt());
      }
      act(
          to + " " + answer.getClass().getSimpleName(),
          machine.attemptEnded(to.attempt(), to.incarnation(), answer, 1, 1));
    }

    private RuntimeFailure failure() {
      return random.nextInt(4) == 0
          ? new RuntimeFailure.Invalid("never")
          : new RuntimeFailure.ComputationFailed(new NodeId("x"), "T", "thrown", "");
    }

    private void act(String event, TaskAction step) {
      trace.add(event + " -> " + step);
      act(step);
    }

    private void act(TaskAction step) {
      switch (step) {
        case TaskAction.Wait _, TaskAction.Send _, TaskAction.Drop _, TaskAction.Revoke _ -> {}
        case TaskAction.Pause _ -> {
          assertThat(options.retryFailures()).as("a pause in %s", trace).isTrue();
          pausing = true;
        }
        case TaskAction.End(TaskOutcome outcome) -> {
          outcomes.add(outcome);
          assertThat(outcomes).as("outcomes after %s", trace).hasSize(1);
          if (outcome instanceof TaskOutcome.Unknown && !ending) {
            assertThat(machine.outstanding()).as("given up early in %s", trace).isEmpty();
          }
        }
        case TaskAction.Dispatch(int attempt, Set<Long> avoid) -> dispatch(attempt, avoid);
      }
    }

    private void dispatch(int attempt, Set<Long> avoid) {
      assertThat(outcomes).as("a dispatch after the outcomes in %s", trace).isEmpty();
      assertThat(diedWithIt).as("nodes that died with it in %s", trace).hasSizeLessThan(2);
      assertThat(pausing).as("in its pause in %s", trace).isFalse();
      List<Long> alive = new ArrayList<>();
      for (long node = 0; node < NODES; node++) {
        if (!dead.contains(node)) {
          alive.add(node);
        }
      }
      List<Long> fresh = alive.stream().filter(node -> !avoid.contains(node)).toList();
      List<Long> choice = fresh.isEmpty() ? alive : fresh;
      if (choice.isEmpty()) {
        act("none", machine.noNodeFound("all are dead", random.nextBoolean()));
        return;
      }
      long node = choice.get(random.nextInt(choice.size()));
      TaskAction step = machine.attemptPlaced(new NodeId("n" + node), node);
      if (step instanceof TaskAction.Send) {
        assertThat(hedging && avoid.contains(node)).as("hedged there in %s", trace).isFalse();
        sent.add(new Sent(attempt, node));
      }
      if (step instanceof TaskAction.Send && attempt > 1 && random.nextBoolean()) {
        begun.add(attempt);
        machine.bodyStarted(attempt, node);
      }
      act("sent " + attempt + " to " + node, step);
    }

    /** Returns whether an attempt has ended without a result on a node that was drained. */
    private boolean wasStopped(Sent to) {
      return draining.contains(to.incarnation())
          && machine.receipt().stream()
              .filter(each -> each.number() == to.attempt())
              .anyMatch(
                  each -> each.end() == Receipt.End.CANCELLED || each.end() == Receipt.End.LOST);
    }

    /** Counts the attempts that may have started, independently of the code under test. */
    private void checkStarts() {
      long allowed =
          options.delivery() instanceof Delivery.AtLeastOnce(int attempts) ? attempts : 1;
      long mayHaveStarted =
          sent.stream()
              .filter(to -> !refused.contains(to.attempt()))
              .filter(to -> !givenUpUnstarted.contains(to.attempt()))
              .filter(to -> allowed == 1 || !wasStopped(to))
              .count();
      assertThat(mayHaveStarted).as("starts in %s", trace).isLessThanOrEqualTo(allowed);
    }
  }
}
