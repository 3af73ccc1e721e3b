package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectWriter;
import io.cusinart.testkit.computation.TaskHarness;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Objects without a commit on a local cluster that has all services. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class UnfinishedObjectsLocalTest {

  private static final String LOST = "[reports/part] was neither committed nor discarded";

  private static final DistributedComputation<Boolean, Boolean> WRITE =
      (commits, task) -> {
        try (ObjectWriter writer = task.service(ObjectStore.class).create("reports", "part")) {
          writer.write(1);
          return commits && writer.commit().size() == 1;
        }
      };

  @Test
  void aKeyedJobStoresNoResultForATaskWhoseObjectIsLost() {
    try (LocalCluster cluster = Cusinart.local(1)) {
      ObjectStore store = cluster.service(ObjectStore.class);
      store.createBucket("reports");
      var keyed = JobOptions.named("parts").withKeys((Boolean _) -> "part");

      assertThatThrownBy(() -> cluster.engine().mapAll(WRITE, List.of(false), keyed))
          .hasMessageContaining(LOST);
      assertThat(cluster.engine().mapAll(WRITE, List.of(true), keyed)).containsExactly(true);
      assertThat(store.stat("reports", "part")).isPresent();
    }
  }

  @Test
  void theHarnessFailsSuchATaskAsAWorkerDoes() throws Exception {
    try (LocalCluster cluster = Cusinart.local(1)) {
      cluster.service(ObjectStore.class).createBucket("reports");
      var harness = TaskHarness.of(WRITE).withServicesOf(cluster.nodes().getFirst().services());

      assertThatThrownBy(() -> harness.run(false)).hasMessageContaining(LOST);
      assertThat(harness.run(true).value()).isTrue();
    }
  }

  @Test
  void theCloseOfALocalClusterFailsAfterItHasClosedAllNodes() {
    LocalCluster cluster = Cusinart.local(2);
    cluster
        .nodes()
        .getLast()
        .services()
        .service(ObjectStore.class)
        .create("reports", "part")
        .close();

    assertThatThrownBy(cluster::close).hasMessageContaining(LOST);
    assertThat(cluster.nodes()).allMatch(Cusinart::closed);
  }
}
