package io.cusinart.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.harness.MemberView;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Starts each test with a formed cluster of the nodes 1, 2 and 3. */
final class ClusterViewsTest {

  private final ClusterViews views = new ClusterViews();

  @BeforeEach
  void formCluster() {
    Set.of(1, 2, 3).forEach(views::addNode);
    Set.of(1, 2, 3).forEach(node -> see(node, 1, 2, 3));
  }

  private void see(int observer, Integer... up) {
    String line = new MemberView(Set.of(up), Set.of(up)).line();
    views.recordView(observer, MemberView.parse(line).orElseThrow());
  }

  @Test
  void aNewNodeIsUpBeforeEveryNodeSeesIt() {
    views.addNode(4);
    assertThat(views.countJoined()).isEqualTo(3);

    see(4, 1, 2, 3, 4);
    see(1, 1, 2, 3, 4);

    assertThat(views.countJoined()).isEqualTo(4);
    assertThat(views.countSeeingAll()).isEqualTo(2);
    assertThat(views.countRemoved()).isZero();
  }

  @Test
  void aSuspectedNodeIsNeitherSeenNorRemoved() {
    views.recordView(1, new MemberView(Set.of(1, 2, 3), Set.of(1, 2)));
    views.recordView(2, new MemberView(Set.of(1, 2, 3), Set.of(1, 2)));

    assertThat(views.countSeeingAll()).isEqualTo(1);
    assertThat(views.countRemoved()).isZero();
  }

  @Test
  void aPartitionCountsOnlyTheMinorityAsRemovedEvenAfterItRejoins() {
    see(3, 3);
    assertThat(views.countRemoved()).isZero();
    see(1, 1, 2);
    see(2, 1, 2);
    Set.of(1, 2, 3).forEach(node -> see(node, 1, 2, 3));

    assertThat(views.countSeeingAll()).isEqualTo(3);
    assertThat(views.countRemoved()).isEqualTo(1);
  }

  @Test
  void nodesThatReportTheirRemovalOrExitAreCountedOnce() {
    see(3);
    see(2);
    views.recordExit(3);
    assertThat(views.countRemoved()).isEqualTo(2);

    views.recordExit(1);
    assertThat(views.countRemoved()).isEqualTo(3);
  }

  @Test
  void aNodeThatIsAskedToLeaveIsNotCounted() {
    views.forgetNode(3);
    assertThat(views.countSeeingAll()).isZero();

    see(3);
    see(1, 1, 2);
    see(2, 1, 2);
    views.recordExit(3);

    assertThat(views.countSeeingAll()).isEqualTo(2);
    assertThat(views.countRemoved()).isZero();
  }
}
