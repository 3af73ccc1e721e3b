package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.node.memory.MemoryReport;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The size and the limit of replicated state, from the workers' reports of their memory. */
final class StateUsageTest {

  private static MemoryReport report(
      String node, String service, long bytes, long ownLimit, long allowance) {
    var usage =
        new MemoryReport.Usage(
            service, bytes, 0, ownLimit, new Allowance(node, allowance, allowance));
    return new MemoryReport(node, 1_000, List.of(usage));
  }

  @Test
  void theSmallestHeapLimitsAllWorkers() {
    assertThat(
            StateUsage.of(
                List.of(report("a", "state", 70, 400, 900), report("b", "state", 50, 100, 900))))
        .containsExactly(new StateUsage("a", 70, 100), new StateUsage("b", 50, 100));
  }

  @Test
  void theDataOfOtherServicesLowersTheLimit() {
    assertThat(StateUsage.of(List.of(report("a", "state", 70, 400, 80))))
        .containsExactly(new StateUsage("a", 70, 80));
  }

  @Test
  void workersWithoutAReplicaAreLeftOut() {
    assertThat(
            StateUsage.of(
                List.of(
                    report("a", "kvs", 70, 400, 900), report("b", "state", 0, 0, Long.MAX_VALUE))))
        .isEmpty();
  }
}
