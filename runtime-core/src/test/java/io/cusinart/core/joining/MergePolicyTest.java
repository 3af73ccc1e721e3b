package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MergePolicyTest {

  private static NodeInfo worker(int number, long incarnation, NodeState state) {
    return new NodeInfo(
        new NodeId("n" + number),
        incarnation,
        "192.0.2." + number + ":7000",
        Set.of(),
        true,
        state);
  }

  private static List<NodeInfo> cluster(int... numbers) {
    return IntStream.of(numbers).mapToObj(each -> worker(each, each, NodeState.UP)).toList();
  }

  private static boolean joins(List<NodeInfo> own, List<NodeInfo> other) {
    return MergePolicy.findObjection(own, other, Set.of(other.getFirst().incarnation())).isEmpty();
  }

  @Test
  void smallerClusterJoinsTheLarger() {
    assertThat(joins(cluster(1, 2), cluster(3, 4, 5))).isTrue();
    assertThat(joins(cluster(3, 4, 5), cluster(1, 2))).isFalse();
  }

  @Test
  void inATieTheClusterWithTheLowestAddressStays() {
    assertThat(joins(cluster(2, 3), cluster(4, 1))).isTrue();
    assertThat(joins(cluster(4, 1), cluster(2, 3))).isFalse();
  }

  @Test
  void clusterThatExpectsNoNodeOfTheOtherStaysSeparate() {
    assertThat(MergePolicy.findObjection(cluster(4, 5), cluster(1, 2, 3), Set.of(9L))).isPresent();
  }

  @Test
  void outdatedViewAttractsNobody() {
    NodeInfo sleeper = worker(1, 1, NodeState.UP);

    assertThat(joins(cluster(3, 4), List.of(sleeper, worker(2, 2, NodeState.SUSPECTED)))).isFalse();
    assertThat(joins(cluster(3, 4), List.of(sleeper, worker(3, 33, NodeState.UP)))).isFalse();
    assertThat(joins(cluster(3, 4), cluster(1, 2, 3, 5))).isFalse();
  }
}
