package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.nodes.CallsExit;
import io.cusinart.testkit.nodes.ClientMain;
import io.cusinart.testkit.nodes.Job;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes in their own JVMs that end by a signal, through a task, or as submitters of open tasks.
 *
 * <p>{@code -Dcusinart.test.trace=true} also prints the trace of successful runs.
 */
@Timeout(150)
final class NodeEndsIT {

  private static final int WINDOW = 200;
  private static final Duration WITHIN_A_DRAIN = Duration.ofSeconds(3);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  private static Cusinart client(Workers workers) {
    Cusinart client =
        Cusinart.connect(NodeSettings.defaults().withName("client").withSeeds(workers.addresses()));
    awaitAllUp(client, workers);
    return client;
  }

  private static void awaitAllUp(Cusinart client, Workers workers) {
    Awaitility.await("all workers up")
        .atMost(TIMEOUT)
        .until(() -> client.nodes().available().size() == workers.names().size());
  }

  /**
   * Every second job must not be started twice under any circumstances, which reveals lost tasks.
   */
  private static Options mixed(int id) {
    return id % 2 == 0 ? Options.DEFAULT : Options.DEFAULT.withDelivery(Delivery.atMostOnce());
  }

  /**
   * Returns JVM arguments with which nodes are not suspected because the machine is busy. A task
   * that moves after a wrong suspicion would be started twice, which is correct.
   */
  private static List<String> tolerantJvmArgs(String... more) {
    return Stream.concat(TolerantTimeouts.jvmArgs().stream(), Arrays.stream(more)).toList();
  }

  @BeforeEach
  void useTolerantTimeouts() {
    TolerantTimeouts.apply();
  }

  @AfterEach
  void restoreTimeouts() {
    TolerantTimeouts.reset();
  }

  @Test
  @Tag("long")
  void sigtermOfTwoNodesUnderLoadLosesOrRepeatsNoTask() {
    sigterms(2);
  }

  @Test
  @Tag("long")
  @Timeout(600)
  void sigtermOfTenNodesUnderLoadLosesOrRepeatsNoTask() {
    sigterms(10);
  }

  private void sigterms(int count) {
    Workers workers = Workers.start(3, trace, _ -> tolerantJvmArgs());
    try (workers;
        Cusinart client = client(workers)) {
      DrainLoad load = DrainLoad.start(client.engine(), WINDOW, WITHIN_A_DRAIN, NodeEndsIT::mixed);
      for (int i = 0; i < count; i++) {
        String victim = "w" + (1 + i % 3);
        load.awaitMore(WINDOW);
        int handedBack = load.others().size();
        Duration took = workers.terminate(victim, EXIT_TIMEOUT);
        assertThat(took).isLessThan(EXIT_TIMEOUT);
        load.awaitMore(WINDOW);
        trace.event("%d handed back".formatted(load.others().size() - handedBack));
        workers.startAgain(victim);
        workers.awaitUp(victim);
        awaitAllUp(client, workers);
      }
      load.finish();
      trace.event("%d jobs, %d handed back".formatted(load.ended(), load.others().size()));
      assertThat(load.others()).as("attempts handed back").isNotEmpty();
      load.verifyEachWasStartedOnceAndCompleted(workers);
    }
    assertThat(workers.alive()).as("children left").isEmpty();
  }

  /** Shows that the tests above fail if nodes do not wait for their tasks. */
  @Test
  @Tag("long")
  void nodesThatEndWithoutADrainLoseOrRepeatTasks() {
    try (Workers workers =
            Workers.start(
                3, trace, _ -> tolerantJvmArgs("-Dcusinart.execution.drain-timeout=1ms"));
        Cusinart client = client(workers)) {
      DrainLoad load =
          DrainLoad.start(client.engine(), WINDOW, Duration.ofSeconds(20), NodeEndsIT::mixed);
      load.awaitMore(WINDOW);
      workers.terminate("w2", EXIT_TIMEOUT);
      load.awaitMore(WINDOW);
      load.finish();

      assertThatThrownBy(() -> load.verifyEachWasStartedOnceAndCompleted(workers))
          .isInstanceOf(AssertionError.class);
    }
  }

  /**
   * Fails if executors do not cancel the tasks of a submitter that is gone: they would run for a
   * minute.
   */
  @Test
  @Tag("long")
  void tasksOfAKilledSubmitterAreCancelled() {
    int jobs = 40;
    try (Workers workers = Workers.start(3, trace)) {
      JavaProcess submitter =
          workers.startBeside(
              ClientMain.command(jobs, Duration.ofSeconds(60), workers.addresses()));
      // Half of the jobs, which are blocking, and those that the cpu pools of three nodes with four
      // threads run.
      Awaitility.await("started jobs").atMost(TIMEOUT).until(() -> started(workers, jobs) >= 30);
      // The jobs for which no thread is free wait on the submitter.
      assertThat(held(workers)).isBetween(30, jobs);

      submitter.kill();
      trace.event("killed the submitter");

      Awaitility.await("empty worker pools")
          .atMost(Duration.ofSeconds(20))
          .until(() -> held(workers) == 0);
      trace.event("worker pools are empty");
      assertThat(workers.alive()).hasSize(3 + (submitter.alive() ? 1 : 0));
    }
  }

  private static long started(Workers workers, int jobs) {
    return IntStream.rangeClosed(1, jobs)
        .filter(id -> workers.printed(Job.STARTED + id) > 0)
        .count();
  }

  private static int held(Workers workers) {
    int held = 0;
    for (String address : workers.addresses()) {
      try (OperatorClient operator = OperatorClient.of(address, NodeSettings.defaults())) {
        held += operator.tasks().hereTotal();
      }
    }
    return held;
  }

  /**
   * Fails if the hook that reports the failure is not registered: the outcome would be unknown, and
   * a second node would end.
   */
  @Test
  @Tag("long")
  void taskThatCallsSystemExitFailsAndEndsOnlyOneNode() throws Exception {
    try (Workers workers = Workers.start(3, trace);
        Cusinart client = client(workers)) {
      DrainLoad load = DrainLoad.start(client.engine(), 60, WITHIN_A_DRAIN, _ -> Options.DEFAULT);
      load.awaitMore(60);

      var exits = client.engine().submit(new CallsExit(), 1, Options.DEFAULT);
      Outcome<Integer> outcome =
          exits.outcome().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      trace.event("exit: " + outcome);

      assertThat(outcome)
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed ->
                  assertThat(failed.cause())
                      .hasMessageContaining("the task called System.exit")
                      .hasMessageContaining("on node w"));
      assertThat(outcome.receipt().attempts()).hasSize(1);
      NodeId guilty = outcome.receipt().attempts().getFirst().node();
      Awaitility.await("its JVM to end")
          .atMost(Duration.ofSeconds(6))
          .until(() -> workers.alive().size() == 2);
      trace.event(guilty + " has ended");
      load.awaitMore(200);
      load.finish();
      load.verifyAllCompleted();
      assertThat(workers.alive()).hasSize(2).noneMatch(each -> each.name().equals(guilty.value()));
      assertThat(workers.printedAny("called System.exit in [" + CallsExit.class.getName()))
          .as("a line that names the task")
          .isTrue();
    }
  }

  /** A task with a single attempt on a given node has the same outcome. */
  @Test
  @Tag("long")
  void atMostOnceTaskThatCallsSystemExitFails() throws Exception {
    try (Workers workers = Workers.start(3, trace);
        Cusinart client = client(workers)) {
      Options once =
          Options.DEFAULT.withDelivery(Delivery.atMostOnce()).withTarget(Target.node("w2"));
      var exits = client.engine().submit(new CallsExit(), 0, once);

      assertThat(exits.outcome().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isInstanceOf(Outcome.Failed.class);
      Awaitility.await("its JVM to end")
          .atMost(Duration.ofSeconds(6))
          .until(() -> workers.alive().size() == 2);
    }
  }
}
