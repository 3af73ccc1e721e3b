package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Isolated tasks on workers without child JVMs. {@code IsolationIT} covers the others. */
@Tag("cluster")
final class IsolationFallbackTest {
  @RegisterExtension final LogRecorder log = new LogRecorder("io.cusinart.core.node.programs");

  @Test
  void aWorkerWithoutChildrenRunsTheTasksItselfAndWarnsOnce() {
    DistributedComputation<Integer, Long> process = (_, _) -> ProcessHandle.current().pid();
    // No worker has this much heap, which shows that the memory is not reserved there.
    ComputationCost cost = ComputationCost.UNKNOWN.withMemoryBytes(1L << 45);
    try (LocalCluster cluster = Cusinart.local(1)) {
      for (var computation :
          List.of(
              DistributedComputation.isolated(DistributedComputation.withCost(cost, process)),
              DistributedComputation.withCost(cost, DistributedComputation.isolated(process)))) {
        assertThat(cluster.engine().mapAll(computation, List.of(1, 2, 3)))
            .containsOnly(ProcessHandle.current().pid());
      }
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(log.lines())
                  .singleElement()
                  .asString()
                  .contains("Isolated tasks run in the JVM of their worker"));
    }
  }
}
