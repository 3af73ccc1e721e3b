package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Parts;
import io.cusinart.api.SharedResult;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.node.memory.NodeMemory;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shared results beside the stored data of a service. */
@Tag("cluster")
final class SharedResultsMemoryTest {

  private static final long GUARANTEED_BYTES = Runtime.getRuntime().maxMemory() / 32;
  private static final int ELEMENT_BYTES = 50_000;

  private static SharedResult<Parts<byte[]>> shareTwiceTheGuarantee(LocalCluster cluster) {
    SharedResult<Parts<byte[]>> result =
        cluster
            .engine()
            .submitShared(
                (count, _) ->
                    new Parts<>(
                        Stream.generate(() -> new byte[ELEMENT_BYTES]).limit(count), 1, _ -> 0),
                2 * GUARANTEED_BYTES / ELEMENT_BYTES);
    result.task().join();
    return result;
  }

  @Test
  void resultsGiveWayToDataThatIsStoredBeforeOrAfterThem() {
    try (LocalCluster cluster = Cusinart.local(1);
        var earlier = shareTwiceTheGuarantee(cluster)) {
      Cusinart node = cluster.nodes().getFirst();
      BlockService blocks = ResultCluster.blocksOf(node);
      NodeMemory memory = node.services().service(NodeMemory.class);
      long budgetBytes = memory.report().limitBytes();

      try (var _ = memory.trackSelfLimited("full", () -> List.of(budgetBytes))) {
        await()
            .atMost(ResultCluster.PATIENCE)
            .until(() ->
                memory.report().storedBytes() >= budgetBytes
                    && blocks.usage().memoryBytes() <= GUARANTEED_BYTES);
        try (var later = shareTwiceTheGuarantee(cluster)) {
          assertThat(blocks.usage().memoryBytes()).isLessThanOrEqualTo(GUARANTEED_BYTES);
          for (var each : List.of(earlier, later)) {
            assertThat(each.<byte[]>part(0).get().iterator().next()).hasSize(ELEMENT_BYTES);
          }
        }
      }
    }
  }
}
