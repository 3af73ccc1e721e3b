package io.cusinart.state.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.state.ReplicatedState;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the writes of a thin client whose worker hangs. */
@Tag("long")
final class HangingWorkerIT {

  private static final StateOptions BRIEF =
      StateOptions.DEFAULT.withTimeToLive(Duration.ofSeconds(2));

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3).withBeside(StateOnWorker.class).withThinClient();

  record HasExpired() implements DistributedComputation<String, Boolean> {
    @Override
    public Boolean execute(String name, TaskContext task) {
      return task.state().entry(name).isEmpty();
    }
  }

  @Test
  void theFirstWriteOfAnIdleClientGoesToAnotherWorker() {
    NodeInfo seed =
        CLUSTER.engine().nodes().stream().filter(NodeInfo::worker).findFirst().orElseThrow();
    try (Cusinart client = Cusinart.connect(seed.address())) {
      StateManager state = ReplicatedState.start(client);
      var written = state.versioned("written", ConflictResolver.<String>keepAll()).blocking();
      written.set("here");
      String worker = written.versions().getFirst().node().value();
      state.with(BRIEF).flag("active").blocking().enable();
      CLUSTER.await(
          "the flag expires", () -> client.engine().submit(new HasExpired(), "active").join());

      CLUSTER.pause(worker);
      try {
        assertThat(state.pnCounter("count").blocking().increment(1)).isEqualTo(1);
      } finally {
        CLUSTER.resume(worker);
      }
    }
  }
}
