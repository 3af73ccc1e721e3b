package io.cusinart.state.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Target;
import io.cusinart.state.processes.StateOnWorker.Known;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that acknowledged writes survive faults of the three workers that make them. Each test uses
 * its own names and leaves three running workers.
 */
@Tag("long")
final class StateProcessesIT {

  private static final int SOME = 50;

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3)
          .withData()
          .withBeside(StateOnWorker.class)
          .withSetting("cusinart.cluster.size", "3");

  private static int runs;

  /** Prefix of all names of a test. */
  private final String run = "run-" + ++runs;

  @TempDir private Path notes;

  private <I, O> O on(String worker, DistributedComputation<I, O> computation, I input) {
    return CLUSTER
        .engine()
        .submit(computation, input, options -> options.withTarget(Target.node(worker)))
        .join();
  }

  private void startWriting(boolean majority, boolean durable) {
    for (String each : CLUSTER.workers()) {
      on(
          each,
          new StateOnWorker.StartWriting(),
          new CounterWriter.Plan(run, each, majority, durable, notes.resolve(each).toString()));
    }
    CLUSTER.workers().forEach(each -> awaitMore(each, "ok"));
  }

  private void stopWriting() {
    CLUSTER.workers().forEach(each -> on(each, new StateOnWorker.StopWriting(), 0));
  }

  /** Returns the names for which a worker has noted this result. */
  private List<String> noted(String worker, String result) {
    try (var lines = Files.lines(notes.resolve(worker))) {
      return lines
          .map(line -> line.split(" ", 3))
          .filter(line -> line.length > 1 && line[0].equals(result))
          .map(line -> line[1])
          .toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void awaitMore(String worker, String result) {
    int before = noted(worker, result).size();
    CLUSTER.await(
        "%s notes %d more [%s]".formatted(worker, SOME, result),
        () -> noted(worker, result).size() >= before + SOME);
  }

  private List<String> allAcknowledged() {
    var all = new ArrayList<String>();
    CLUSTER.workers().forEach(each -> all.addAll(noted(each, "ok")));
    return all;
  }

  private void awaitEverywhere(List<String> names, boolean durable) {
    for (String each : CLUSTER.workers()) {
      CLUSTER.await(
          "%s knows all %d names".formatted(each, names.size()),
          () -> {
            Known known = on(each, new StateOnWorker.CheckNames(run, durable), names);
            return known.missing().isEmpty() && known.all() >= names.size();
          });
    }
  }

  private List<String> unknown(String worker, List<String> names) {
    return on(worker, new StateOnWorker.CheckNames(run, true), names).missing();
  }

  /** Turns red when a replicator does not start with the state of its node. */
  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("required")
  void writesOfBothSidesOfAPartitionReachAllWorkers() {
    startWriting(false, false);

    CLUSTER.isolate("worker-3");
    CLUSTER.awaitRemoved("worker-3");
    CLUSTER.workers().forEach(each -> awaitMore(each, "ok"));
    CLUSTER.heal();
    CLUSTER.awaitMembers(3);
    stopWriting();

    List<String> written = allAcknowledged();
    awaitEverywhere(written, false);
    for (String each : CLUSTER.workers()) {
      assertThat(noted(each, "no")).as("refused by %s", each).isEmpty();
      assertThat(on(each, new StateOnWorker.CheckNames(run, false), written).all())
          .as("the count at %s", each)
          .isEqualTo(written.size());
    }
  }

  /** Turns red when a change is acknowledged before it is on disk. */
  @Test
  void durableWritesSurviveTheCrashOfAllWorkers() {
    startWriting(false, true);

    CLUSTER.workers().forEach(CLUSTER::crash);
    List<String> written = allAcknowledged();
    CLUSTER.restartAll();

    awaitEverywhere(written, true);
  }

  /** Turns red when the causal context of removed names is forgotten. */
  @Test
  void returningWorkerDoesNotResurrectDeletedNames() {
    startWriting(false, true);
    stopWriting();
    List<String> written = allAcknowledged();
    awaitEverywhere(written, true);

    CLUSTER.crash("worker-3");
    List<String> deleted = written.subList(0, 5);
    on("worker-1", new StateOnWorker.DeleteNames(), deleted);
    CLUSTER.await(
        "worker-2 has deleted the names", () -> unknown("worker-2", deleted).equals(deleted));
    CLUSTER.restart("worker-3");
    CLUSTER.awaitMembers(3);

    awaitEverywhere(written.subList(5, written.size()), true);
    CLUSTER.await(
        "worker-3 has deleted the names", () -> unknown("worker-3", deleted).equals(deleted));
    for (String each : CLUSTER.workers()) {
      assertThat(unknown(each, deleted)).as("unknown to %s", each).isEqualTo(deleted);
    }
  }

  /** Turns red when a single remaining worker counts as a majority. */
  @Test
  void majorityOfThreeWorkersIsTwo() {
    startWriting(true, false);

    CLUSTER.crash("worker-2");
    awaitMore("worker-1", "ok");
    CLUSTER.crash("worker-3");
    int acknowledged = noted("worker-1", "ok").size();
    awaitMore("worker-1", "no");

    // One write may have been acknowledged before the crash and noted after it.
    assertThat(noted("worker-1", "ok")).hasSizeBetween(acknowledged, acknowledged + 1);
    CLUSTER.restart("worker-2");
    CLUSTER.restart("worker-3");
    CLUSTER.awaitMembers(3);
    on("worker-1", new StateOnWorker.StopWriting(), 0);
  }
}
