package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.membership.Suspicion;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A client of simulated workers that a debugger may suspend. */
final class DebuggedWorkerRulesTest {
  private static final long LIVING_PROCESS = ProcessHandle.current().pid();

  /** Above the highest id of any operating system. */
  private static final long ENDED_PROCESS = Integer.MAX_VALUE;

  private static LeaseSimulation clusterOf(int workers, long process) {
    return new LeaseSimulation(
        new Random(TestSeed.get()), workers, Set.of("cusinart-debugged-" + process));
  }

  private static LeaseSimulation.Client connect(LeaseSimulation cluster) {
    LeaseSimulation.Client client = cluster.startClient("c", false, "w0:1");
    cluster.runFor(3);
    assertThat(client.listed).isTrue();
    return client;
  }

  @Test
  void clientWaitsForItsOnlyWorkerForTenMinutes() {
    LeaseSimulation cluster = clusterOf(1, LIVING_PROCESS);
    LeaseSimulation.Client client = connect(cluster);

    cluster.worker(0).host.pause(Duration.ofMinutes(9));
    cluster.runFor(550);
    assertThat(client.loss).isEmpty();
    assertThat(cluster.listing(client)).hasSize(1);

    cluster.worker(0).host.pause(Duration.ofMinutes(11));
    cluster.runFor(605);
    assertThat(client.loss).contains("no worker has answered for 600 s");
  }

  @Test
  void workerWhoseProcessHasEndedIsGivenUpAtTheUsualTime() {
    LeaseSimulation cluster = clusterOf(1, ENDED_PROCESS);
    LeaseSimulation.Client client = connect(cluster);

    cluster.worker(0).host.kill();
    cluster.runFor(22);

    assertThat(client.loss).contains("no worker has answered for 20 s");
  }

  @Test
  void suspendedWorkerKeepsItsTasksUntilItRefusesConnections() {
    LeaseSimulation cluster = clusterOf(3, LIVING_PROCESS);
    LeaseSimulation.Client client = connect(cluster);
    long suspended = cluster.worker(1).info.incarnation();

    cluster.worker(1).host.pause(Duration.ofMinutes(2));
    cluster.runFor(60);
    assertThat(client.nodes.suspicionsOf(suspended)).isNotEmpty();
    assertThat(client.abandonedWorkers()).isEmpty();

    client.nodes.suspect(suspended, Suspicion.DISCONNECTED);
    assertThat(client.abandonedWorkers()).containsExactly(suspended);
  }
}
