package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeState;
import io.cusinart.core.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases under random sequences of faults, in simulated time. */
@Tag("scaled")
class LeaseSimulationTest {
  private static final int FAULTS = 12;
  private static final int SEEDS = System.getProperty("test.long-runs", "").isEmpty() ? 40 : 2_000;

  private static LongStream seeds() {
    return LongStream.range(0, SEEDS).map(each -> TestSeed.get() * 1_000_000 + each);
  }

  /** A cluster with one client, and the source of its faults. */
  private static final class Run {
    final long seed;
    final Random random;
    final LeaseSimulation cluster;
    final LeaseSimulation.Client client;
    int started;
    boolean submitting = true;

    Run(long seed) {
      this.seed = seed;
      this.random = TestSeed.random(seed);
      this.cluster = new LeaseSimulation(random, 2 + random.nextInt(4));
      this.client = cluster.startClient("c", false, "w0:1", "w1:1");
      cluster.runFor(2);
    }

    LeaseSimulation.Worker anyWorker(int from) {
      return cluster.worker(from + random.nextInt(cluster.members.size() - from));
    }

    Duration upTo(int seconds) {
      return Duration.ofMillis(random.nextInt(seconds * 1_000));
    }

    /** Replaces a worker, which is killed or leaves, by a new one. */
    void replace(LeaseSimulation.Worker worker) {
      if (random.nextBoolean()) {
        worker.host.kill();
      } else {
        worker.host.after(Duration.ZERO, () -> worker.nodes.forget(worker.info.incarnation()));
      }
      removeAndReplace(worker);
    }

    /**
     * Replaces a worker, which may not know that yet. The others no longer answer it, as in a
     * partition, so it can end a lease together with those that have a stale view.
     */
    void removeAndReplace(LeaseSimulation.Worker worker) {
      cluster.remove(worker);
      cluster.startWorker(random.nextBoolean() ? worker.info.id().value() : "n" + started++);
    }

    /** Gives a worker a processor for a moment every few seconds. */
    void starve(LeaseSimulation.Worker worker) {
      for (int each = 0; each < 5; each++) {
        cluster.hosts.at(
            Duration.ofSeconds(4L * each), () -> worker.host.pause(Duration.ofMillis(3_950)));
      }
    }

    void disturb(LeaseSimulation.Worker worker) {
      switch (random.nextInt(7)) {
        case 0 -> worker.host.pause(upTo(40));
        case 1 -> cluster.hosts.cutOneWay(client.host, worker.host);
        case 2 -> cluster.hosts.cutOneWay(worker.host, client.host);
        case 3 -> cluster.hosts.reset(client.host, worker.host);
        case 4 -> worker.staleness = upTo(20);
        case 5 -> starve(worker);
        default -> replace(worker);
      }
    }

    void partition() {
      List<SimulatedHosts.Host> all = new ArrayList<>(List.of(client.host));
      cluster.members.forEach(each -> all.add(each.host));
      Collections.shuffle(all, random);
      int split = 1 + random.nextInt(all.size() - 1);
      for (SimulatedHosts.Host each : all.subList(0, split)) {
        all.subList(split, all.size()).forEach(other -> cluster.hosts.cut(each, other));
      }
    }

    /** Submits tasks to the present workers until the faults end. */
    List<SimulatedTasks> startTasks(SimulatedTasks.Peers peers) {
      List<SimulatedTasks> all =
          cluster.members.stream()
              .map(each -> new SimulatedTasks(cluster, client, each, peers, random))
              .toList();
      client.host.every(
          Duration.ofMillis(700),
          () -> {
            if (submitting) {
              all.forEach(SimulatedTasks::submit);
            }
          });
      return all;
    }

    /** Breaks the connections of the client to some workers, too briefly to end its lease. */
    void breakConnections(List<LeaseSimulation.Worker> workers) {
      SimulatedHosts hosts = cluster.hosts;
      int kind = random.nextInt(5);
      for (LeaseSimulation.Worker each : workers) {
        switch (kind) {
          case 0 -> hosts.reset(client.host, each.host);
          case 1 -> hosts.breakRelayed(client.host, each.host);
          case 2 -> hosts.stall(client.host, each.host, upTo(40));
          case 3 -> hosts.stall(each.host, client.host, upTo(40));
          default -> hosts.cut(client.host, each.host);
        }
      }
      hosts.at(upTo(9), hosts::heal);
    }

    void healAndSettle() {
      submitting = false;
      cluster.hosts.heal();
      cluster.runFor(90);
    }

    void assertAllAgreeOnTheLease() {
      assertThat(cluster.listing(client)).as("seed %s", seed).isEqualTo(cluster.members);
      assertThat(client.workers())
          .as("seed %s", seed)
          .containsExactlyInAnyOrderElementsOf(
              cluster.members.stream().map(each -> each.info.incarnation()).toList());
      assertThat(cluster.members)
          .as("seed %s", seed)
          .allMatch(each -> client.stateOf(each).equals(Optional.of(NodeState.UP)))
          .allMatch(each -> each.nodes.suspicionsOf(client.info.incarnation()).isEmpty());
    }
  }

  @Test
  void leaseLastsWhileOneWorkerIsSoundAndTheClientPausesBriefly() {
    seeds()
        .forEach(seed -> {
          var run = new Run(seed);
          for (int fault = 0; fault < FAULTS; fault++) {
            switch (run.random.nextInt(6)) {
              case 0 -> {
                run.client.host.pause(run.upTo(15));
                run.cluster.runFor(17);
              }
              case 1 ->
                  run.cluster.members.forEach(
                      each -> run.cluster.hosts.reset(run.client.host, each.host));
              case 2 -> run.cluster.hosts.heal();
              default -> run.disturb(run.anyWorker(1));
            }
            run.cluster.runFor(2 + 10 * run.random.nextDouble());
          }
          run.healAndSettle();
          assertThat(run.client.loss).as("seed %s", seed).isEmpty();
          run.assertAllAgreeOnTheLease();
        });
  }

  @Test
  void afterAnyFaultsTheLeaseHoldsEverywhereOrHasEndedEverywhere() {
    Map<Boolean, Long> outcomes =
        seeds()
            .mapToObj(Run::new)
            .collect(Collectors.partitioningBy(this::survives, Collectors.counting()));

    assertThat(outcomes.values()).allMatch(count -> count > 0);
  }

  @Test
  void brokenConnectionsLoseNoTaskWhileWorkerAndLeaseSurvive() {
    seeds()
        .forEach(seed ->
            assertThat(outcomesAfterBrokenConnections(seed, SimulatedTasks.Peers.CURRENT))
                .as("seed %s", seed)
                .containsOnly(SimulatedTasks.Kind.RESULT));
  }

  @Test
  void messagesThatAreNotKeptMayBeLostButNoTaskStartsTwice() {
    for (var peers : List.of(SimulatedTasks.Peers.AT_THE_LIMIT, SimulatedTasks.Peers.RELEASED)) {
      assertThat(
              seeds()
                  .limit(SEEDS / 4)
                  .boxed()
                  .flatMap(seed -> outcomesAfterBrokenConnections(seed, peers).stream()))
          .containsOnly(SimulatedTasks.Kind.RESULT, SimulatedTasks.Kind.MISSING);
    }
  }

  private static Set<SimulatedTasks.Kind> outcomesAfterBrokenConnections(
      long seed, SimulatedTasks.Peers peers) {
    var run = new Run(seed);
    List<SimulatedTasks> tasks = run.startTasks(peers);
    run.client.host.every(
        SimulatedHosts.STEP,
        () -> assertThat(run.client.abandonedWorkers()).as("seed %s", seed).isEmpty());
    for (int fault = 0; fault < FAULTS / 2; fault++) {
      run.breakConnections(
          run.random.nextBoolean() ? run.cluster.members : List.of(run.anyWorker(0)));
      run.cluster.runFor(12 + 10 * run.random.nextDouble());
    }
    run.healAndSettle();

    run.assertAllAgreeOnTheLease();
    assertThat(tasks)
        .as("seed %s", seed)
        .allMatch(each -> each.open.isEmpty() && each.keepsNothing());
    return tasks.stream()
        .flatMap(each -> each.outcomes.values().stream())
        .collect(Collectors.toSet());
  }

  private boolean survives(Run run) {
    SimulatedTasks.Peers[] peers = SimulatedTasks.Peers.values();
    List<SimulatedTasks> tasks = run.startTasks(peers[run.random.nextInt(peers.length)]);
    for (int fault = 0; fault < FAULTS; fault++) {
      switch (run.random.nextInt(12)) {
        case 0 -> run.client.host.pause(run.upTo(40));
        case 1 -> run.partition();
        case 2, 3, 4 -> run.cluster.hosts.heal();
        case 5 -> run.breakConnections(run.cluster.members);
        case 6 -> run.removeAndReplace(run.anyWorker(0));
        default -> run.disturb(run.anyWorker(0));
      }
      run.cluster.runFor(10 * run.random.nextDouble());
    }
    if (run.random.nextInt(10) == 0) {
      run.client.host.kill();
    }
    run.healAndSettle();
    if (run.client.loss.isPresent() || run.client.host.isDead()) {
      assertThat(run.cluster.listing(run.client)).as("seed %s", run.seed).isEmpty();
      assertThat(run.cluster.members)
          .as("seed %s", run.seed)
          .noneMatch(each -> each.grantor.tick());
      return false;
    }
    if (!run.client.workers().isEmpty()) {
      run.assertAllAgreeOnTheLease();
      assertThat(tasks)
          .as("seed %s", run.seed)
          .allMatch(each -> each.open.isEmpty() || !run.cluster.members.contains(each.worker));
    }
    return true;
  }
}
