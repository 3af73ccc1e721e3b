package io.cusinart.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.internal.monitoring.SupervisorRole;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.internal.placement.WorkerDeath.Cause;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The evidence from which a submitter concludes that a worker's process has ended, and why. */
final class SupervisedWorkersTest {
  private static final SupervisorRole REMOTE = new SupervisorRole(7, "");

  private final NodeManager nodes = new NodeManager();
  private final List<WorkerDeath> deaths = new ArrayList<>();

  private void start(String role) {
    var workers = new SupervisedWorkers(nodes);
    var _ = nodes.onChange(list -> deaths.addAll(workers.update(list)));
    nodes.register(
        new NodeInfo(new NodeId("w"), 1, "h:1", Set.of(), true, NodeState.UP), "", Set.of(role));
    nodes.enrol(1);
  }

  @ParameterizedTest
  @CsvSource({"134, CRASHED", "0, CRASHED", "137, KILLED"})
  void exitStatusTellsTheCauseEvenIfItIsWrittenLater(
      int status, Cause cause, @TempDir Path directory) {
    var role = new SupervisorRole(7, directory.resolve("a node.exit").toString());
    new SupervisorRole(6, role.exitFile()).writeExitStatus(1);
    assertThat(role.readExitStatus()).as("the status of an earlier process").isEmpty();
    start(role.toRole());
    nodes.suspect(1, Suspicion.DISCONNECTED);
    role.writeExitStatus(status);
    nodes.forget(1);

    assertThat(deaths).hasSize(1);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> deaths.getFirst().cause() == cause);
  }

  @Test
  void workerThatIsRemovedWithoutSuspicionHasDied() {
    start(REMOTE.toRole());
    nodes.forget(1);

    assertThat(deaths).extracting(WorkerDeath::cause).containsExactly(Cause.UNKNOWN);
  }

  @Test
  void silentWorkerHasNotCrashed() {
    start(REMOTE.toRole());
    nodes.suspect(1, Suspicion.UNREACHABLE);
    nodes.forget(1);

    assertThat(deaths).isEmpty();
  }

  @Test
  void drainingWorkerHasNotCrashed() {
    start(REMOTE.toRole());
    nodes.markDraining(1);
    nodes.suspect(1, Suspicion.DISCONNECTED);

    assertThat(deaths).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cusinart-worker", "cusinart-supervised-7-!", "cusinart-supervised--"})
  void workerWithoutAValidRoleIsNotExpectedBack(String role) {
    start(role);
    nodes.suspect(1, Suspicion.DISCONNECTED);

    assertThat(deaths).isEmpty();
  }
}
