package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.process.FreePorts;
import io.cusinart.testkit.nodes.Repeated;
import io.cusinart.testkit.nodes.Shared;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Faults between nodes that stay alive: connections that break, and nodes that fall silent. Every
 * task still has exactly one outcome. All tests share one set of workers; each has its own client.
 *
 * <p>{@code -Dcusinart.test.trace=true} also prints the trace of successful runs.
 */
@Timeout(150)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class ChannelFaultsIT {

  private static final String RELAYED = RelayedWorkers.RELAYED;

  /**
   * Two threads, so that more tasks wait than complete between two interruptions. The limit for
   * silence tolerates that hosts pause virtual machines for up to two seconds.
   */
  private static final List<String> SETTINGS =
      List.of("execution.cpu-threads=2", "transport.keep-alive=500ms", "transport.silence=3000ms");

  private static final int DEEP = 900;
  private static final int SHALLOW = 60;

  private static final double NO_LIMIT = 1e9;

  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final int MEGABYTE = 1_000_000;

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  private RelayedWorkers cluster;

  @BeforeAll
  void start() {
    cluster = RelayedWorkers.start(trace, SETTINGS);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private ChannelScenario scenario(RetryBudget budget, int window) {
    return new ChannelScenario(trace, cluster.workers(), SETTINGS, budget, window);
  }

  private ChannelScenario scenario() {
    return scenario(new RetryBudget(System.nanoTime()), SHALLOW);
  }

  // Fails if a single refused connection is proof of death: a living node would be removed.
  @Test
  void minuteOfFlappingLosesAndMovesNoTask() throws Exception {
    try (ChannelScenario scenario = scenario(new RetryBudget(System.nanoTime(), NO_LIMIT), DEEP)) {
      long relayed = scenario.incarnation(RELAYED);
      List<Integer> eachSecond = new ArrayList<>();
      try (FlappingRelay flapping = new FlappingRelay(cluster.relay())) {
        for (int flap = 1; flap <= 60; flap++) {
          int wanted = flap;
          int before = scenario.load().received();
          scenario.await("flap " + wanted, () -> flapping.flaps() >= wanted);
          eachSecond.add(scenario.load().received() - before);
        }
        scenario.awaitMoreOn(relayed, 100);
      }
      trace.event("completed between flaps: %s".formatted(eachSecond));
      scenario.finish();
      verifySteadyThroughput(eachSecond);
      verifyStillAMember(scenario, relayed);
      assertThat(scenario.engine().redispatchedAttempts()).as("moved tasks").isZero();
    }
  }

  /** Ignores the first value, which covers only the time until the first interruption. */
  private static void verifySteadyThroughput(List<Integer> eachSecond) {
    List<Integer> whole = eachSecond.subList(1, eachSecond.size());
    double mean = whole.stream().mapToInt(Integer::intValue).average().orElse(0);
    assertThat(whole)
        .as("completions in each second, of %.0f on average", mean)
        .allSatisfy(count -> assertThat((double) count).isGreaterThan(mean / 4));
  }

  /** The process behind the relay never died, so its incarnation must still be a member. */
  private void verifyStillAMember(ChannelScenario scenario, long relayed) {
    assertThat(cluster.workers().alive()).as("workers that were not removed").hasSize(3);
    scenario.await("it is trusted again", () -> scenario.stateOf(relayed) == NodeState.UP);
  }

  // Fails if silence does not close a channel: the node would be sent tasks and never reply.
  @Test
  void frozenChannelOfAMemberIsClosedAndItsTasksTravelAsActorMessages() throws Exception {
    var member = new ArrayList<>(SETTINGS);
    member.add("node.port=" + FreePorts.pick(1).getFirst());
    var budget = new RetryBudget(System.nanoTime());
    try (var scenario = new ChannelScenario(trace, cluster.workers(), member, budget, SHALLOW)) {
      long relayed = scenario.incarnation(RELAYED);
      assertThat(scenario.fetch(MEGABYTE, RELAYED, Duration.ofSeconds(5)))
          .as("a result that needs a channel")
          .isInstanceOf(Outcome.Completed.class);
      trace.event("frozen");
      cluster.relay().freeze();
      try {
        scenario.awaitMoreOn(relayed, 100);
        scenario.awaitMore(200);
      } finally {
        cluster.relay().thaw();
      }
      scenario.await(
          "a result that needs a channel comes again",
          () ->
              scenario.fetch(MEGABYTE, RELAYED, Duration.ofSeconds(1))
                  instanceof Outcome.Completed);
      scenario.finish();
      verifyStillAMember(scenario, relayed);
    }
  }

  @Test
  void ordersOfAMemberThatAreLostWithAConnectionAreSentAgain() throws Exception {
    var member = List.of("node.port=" + FreePorts.pick(1).getFirst());
    var budget = new RetryBudget(System.nanoTime());
    try (var scenario = new ChannelScenario(trace, cluster.workers(), member, budget, SHALLOW)) {
      scenario.finish();
      var once = new AtMostOnceLoad(scenario.engine());
      cluster.relay().freeze();
      var jobs = once.submitAnywhere(30);
      scenario.await(
          "a job has ended elsewhere",
          () -> jobs.stream().anyMatch(job -> once.ended(List.of(job))));

      cluster.relay().cut();
      cluster.relay().thaw();

      scenario.await("all jobs have ended", () -> once.ended(jobs));
      assertThat(jobs).map(once::outcome).hasOnlyElementsOfType(Outcome.Completed.class);
      assertThat(jobs).noneMatch(job -> cluster.workers().printed(job.startedLine()) > 1);
    }
  }

  @Test
  void frozenChannelOfAThinClientIsClosedAndItsTasksCompleteElsewhere() throws Exception {
    try (ChannelScenario scenario = scenario()) {
      long relayed = scenario.incarnation(RELAYED);
      scenario.awaitMoreOn(relayed, 20);

      trace.event("frozen");
      cluster.relay().freeze();
      try {
        int out = scenario.load().given();
        scenario.await("all that was out is completed", () -> scenario.load().open(out).isEmpty());
        assertThat(scenario.load().movedFrom(relayed)).as("jobs moved").isPositive();
      } finally {
        cluster.relay().thaw();
      }

      scenario.awaitMoreOn(relayed, 100);
      scenario.finish();
      verifyStillAMember(scenario, relayed);
    }
  }

  // Simulates a machine that loses its power or network: connections stay open but are silent. The
  // node is removed meanwhile, so its channels are closed when it is reachable again.
  @Test
  void tasksOfANodeThatIsSilentForTenSecondsCompleteElsewhere() throws Exception {
    try (ChannelScenario scenario = scenario()) {
      long victim = scenario.incarnation(RELAYED);
      scenario.awaitMoreOn(victim, 20);
      int moved = scenario.load().movedFrom(victim);
      long dropped = scenario.engine().droppedAnswers();
      long pausedNanos = System.nanoTime();
      cluster.workers().pause(RELAYED);
      try {
        scenario.await("it is suspected", () -> scenario.stateOf(victim) != NodeState.UP);
        int out = scenario.load().given();
        scenario.await("all that was out is completed", () -> scenario.load().open(out).isEmpty());
        assertThat(scenario.load().movedFrom(victim)).as("jobs moved").isGreaterThan(moved);
        System.out.printf(
            "A silent node's %d jobs were completed elsewhere after %d ms%n",
            scenario.load().movedFrom(victim) - moved, ChannelScenario.millisSince(pausedNanos));
        scenario.await(
            "the pause is over",
            () -> ChannelScenario.millisSince(pausedNanos) >= PAUSE.toMillis());
      } finally {
        cluster.workers().resume(RELAYED);
      }
      trace.event(
          "late answers so far: %d".formatted(scenario.engine().droppedAnswers() - dropped));
      scenario.awaitMore(100);
      scenario.awaitAllUp();
      scenario.awaitMoreOn(scenario.incarnation(RELAYED), 20);
      scenario.finish();
    }
  }

  // Fails with an unknown outcome if neither the encoder nor the channel checks the size: the
  // submitter would close the channel for all tasks.
  @Test
  void resultOfAHundredMegabytesFailsOnlyItsOwnTask() throws Exception {
    try (ChannelScenario scenario = scenario()) {
      long roomy = scenario.incarnation(RelayedWorkers.ROOMY);

      Outcome<byte[]> tooLarge =
          scenario.fetch(100 * MEGABYTE, RelayedWorkers.ROOMY, Duration.ofSeconds(20));
      trace.event(tooLarge.toString());

      assertThat(tooLarge)
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed -> assertThat(failed.cause().getMessage()).doesNotContain("\n").isNotBlank());
      assertThat(scenario.fetch(MEGABYTE, RelayedWorkers.ROOMY, Duration.ofSeconds(20)))
          .isInstanceOf(Outcome.Completed.class);
      assertThat(scenario.stateOf(roomy)).isEqualTo(NodeState.UP);
      scenario.finish();
    }
  }

  // Fails with an OutOfMemoryError if the encoder has no size limit.
  @Test
  void resultOfAGibibyteExceedsTheLimitAndFailsOnlyItsOwnTask() throws Exception {
    try (ChannelScenario scenario = scenario()) {
      long roomy = scenario.incarnation(RelayedWorkers.ROOMY);

      Outcome<Shared> tooLarge =
          scenario.outcome(new Repeated(), 1_024, RelayedWorkers.ROOMY, Duration.ofSeconds(20));
      trace.event(tooLarge.toString());

      assertThat(tooLarge)
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed ->
                  assertThat(failed.cause())
                      .hasMessageContaining("cusinart.serialization.max-bytes 67108864")
                      .hasMessageNotContaining("\n"));
      assertThat(scenario.outcome(new Repeated(), 20, RelayedWorkers.ROOMY, Duration.ofSeconds(20)))
          .isInstanceOf(Outcome.Completed.class);
      scenario.awaitMoreOn(roomy, 20);
      assertThat(scenario.stateOf(roomy)).isEqualTo(NodeState.UP);
      scenario.finish();
    }
  }
}
