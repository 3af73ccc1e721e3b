package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Options;
import io.cusinart.core.node.RunningNode;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.task.TaskStateMachine;
import io.cusinart.testkit.junit.ClusterExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three worker JVMs are killed and paused under load, and every task still has exactly one outcome.
 *
 * <p>{@code -Dcusinart.test.seed=…} repeats the faults of a failed run, and {@code
 * -Dcusinart.test.trace=true} also prints the trace of successful runs.
 */
@Timeout(150)
@Tag("slow")
final class KillsUnderLoadIT {

  private static final int KILLS = 3;
  private static final int MANY_KILLS = 20;

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  private final long seed = Long.getLong(ClusterExtension.SEED, 1);

  private enum Fault {
    KILL,
    PAUSE
  }

  private record Planned(Fault fault, String victim) {}

  @Test
  void threeKillsUnderLoadLeaveEveryTaskWithOneOutcome() throws Exception {
    killsLoseNothing(KILLS, 1);
  }

  @Test
  @Tag("long")
  @Timeout(600)
  void twentyKillsUnderLoadLeaveEveryTaskWithOneOutcome() throws Exception {
    killsLoseNothing(MANY_KILLS, 2);
  }

  private void killsLoseNothing(int kills, int pauses) throws Exception {
    trace.event("seed %d".formatted(seed));
    Workers workers = Workers.start(3, trace);
    try (workers;
        Cusinart client = client(workers, TaskStateMachine::new)) {
      var scenario = new FaultScenario(workers, client, trace);
      for (Planned planned : plan(workers.names(), kills, pauses, new Random(seed))) {
        switch (planned.fault()) {
          case KILL -> scenario.kill(planned.victim());
          case PAUSE -> scenario.pause(planned.victim());
        }
      }
      scenario.finish();
      scenario.verifyOneOutcomeEach();
    }
    assertThat(workers.alive()).as("children left").isEmpty();
  }

  // Shows that the tests above fail if late replies are not discarded.
  @Test
  @Tag("long")
  void lateRepliesBecomeSecondOutcomesWithoutDeduplication() throws Exception {
    trace.event("seed %d".formatted(seed));
    try (Workers workers = Workers.start(3, trace);
        Cusinart client = client(workers, NeverEndingTask::new)) {
      var scenario = new FaultScenario(workers, client, trace);
      scenario.pause("w" + (1 + new Random(seed).nextInt(3)));

      assertThatThrownBy(scenario::verifyNoSecondOutcome)
          .hasMessageContaining("jobs with two outcomes");
      scenario.stop();
      client.engine().close(Duration.ZERO);
    }
  }

  /** A state machine that accepts late replies until the engine is closed. */
  private static final class NeverEndingTask extends TaskStateMachine {
    NeverEndingTask(Options options) {
      super(options);
    }

    @Override
    public boolean hasEnded() {
      return super.hasEnded() && state().equals("cancelling");
    }
  }

  private static Cusinart client(Workers workers, Function<Options, TaskStateMachine> lives) {
    NodeSettings settings =
        NodeSettings.defaults().withName("client").withSeeds(workers.addresses()).asClient();
    return new Cusinart(RunningNode.start(settings, lives));
  }

  /**
   * Plans faults so that each worker is killed at least once and pauses occur between the kills.
   */
  private static List<Planned> plan(List<String> names, int count, int pauses, Random random) {
    var kills = new ArrayList<>(names);
    while (kills.size() < count) {
      kills.add(names.get(random.nextInt(names.size())));
    }
    Collections.shuffle(kills, random);
    var plan = new ArrayList<Planned>();
    kills.forEach(victim -> plan.add(new Planned(Fault.KILL, victim)));
    for (int i = 0; i < pauses; i++) {
      String victim = names.get(random.nextInt(names.size()));
      plan.add(1 + random.nextInt(count - 1), new Planned(Fault.PAUSE, victim));
    }
    return plan;
  }
}
