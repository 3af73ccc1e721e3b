package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GossipTargetsTest {
  private final GossipTargets<Integer> targets = new GossipTargets<>();

  @Test
  void memberThatDoesNotConfirmIsSentTheMembershipAgainAfterAWhile() {
    assertThat(targets.onTick(List.of(1))).containsExactly(1);
    for (int i = 1; i < GossipTargets.RESEND_TICKS; i++) {
      assertThat(targets.onTick(List.of(1))).isEmpty();
    }
    assertThat(targets.onTick(List.of(1))).containsExactly(1);
  }

  @Test
  void memberThatHasConfirmedGetsTheNextChangeAtOnce() {
    targets.onTick(List.of(1, 2));
    targets.onTick(List.of(2));

    assertThat(targets.onTick(List.of(1, 2))).containsExactly(1);
  }

  @Test
  void manyMembersAreInformedOverSeveralTicks() {
    List<Integer> all = IntStream.range(0, GossipTargets.MAX_PER_TICK + 1).boxed().toList();

    assertThat(targets.onTick(all)).hasSize(GossipTargets.MAX_PER_TICK);
    assertThat(targets.onTick(all)).containsExactly(all.getLast());
  }
}
