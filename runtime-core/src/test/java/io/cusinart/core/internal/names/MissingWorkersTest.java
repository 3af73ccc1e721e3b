package io.cusinart.core.internal.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MissingWorkersTest {
  private static final PeerId SELF = new PeerId(new NodeId("self"), 1);
  private static final PeerId OTHER = new PeerId(new NodeId("other"), 2);

  private MembershipView view = new MembershipView(SELF, true, List.of(), 0);
  private long nowNanos;
  private final MissingWorkers missing = new MissingWorkers(() -> view, () -> nowNanos);

  private void see(boolean joined, NodeState... ofOther) {
    List<NodeInfo> nodes =
        Stream.of(ofOther)
            .map(state -> new NodeInfo(OTHER.id(), 2, "host:1", Set.of(), true, state))
            .toList();
    view = new MembershipView(SELF, joined, nodes, 0);
    var _ = missing.refresh();
  }

  private void pass(int seconds) {
    nowNanos += Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void bothWaitsCountFromTheDeathAndNotFromTheQuestion() {
    see(true, NodeState.UP);
    see(true, NodeState.DOWN);
    pass(1);
    see(true);
    pass(29);

    assertThat(missing.isLost(OTHER)).isTrue();
    assertThat(missing.goneFor(OTHER)).isEqualTo(Duration.ofSeconds(25));
  }

  @Test
  void workerThatHasJustLeftIsLostButMayStillHaveALease() {
    see(true, NodeState.UP);
    see(true);

    assertThat(missing.isLost(OTHER)).isTrue();
    assertThat(missing.goneFor(OTHER)).isZero();
  }

  @Test
  void workerThatWasNeverSeenIsMissedFromTheFirstQuestion() {
    pass(60);
    assertThat(missing.isLost(OTHER)).isFalse();

    pass(6);

    assertThat(missing.isLost(OTHER)).isTrue();
    assertThat(missing.goneFor(OTHER)).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void restartedWorkerMissesItsPredecessorSinceItsJoin() {
    pass(60);
    see(true, NodeState.UP);

    pass(30);

    assertThat(missing.goneFor(new PeerId(SELF.id(), 7))).isEqualTo(Duration.ofSeconds(25));
  }

  @Test
  void memberIsNotMissedEvenIfItWasUnknownBefore() {
    assertThat(missing.isLost(OTHER)).isFalse();
    pass(60);

    see(true, NodeState.SUSPECTED);

    assertThat(missing.isLost(OTHER)).isFalse();
    assertThat(missing.goneFor(OTHER)).isZero();
  }

  @Test
  void nodeThatWasRemovedStartsItsWaitsAgain() {
    see(true, NodeState.UP);
    see(false);
    pass(60);
    assertThat(missing.isLost(OTHER)).isFalse();

    see(true);

    assertThat(missing.isLost(OTHER)).isFalse();
  }

  @Test
  void oldestWorkerIsForgottenBeyondTheLimit() {
    see(true, NodeState.UP);
    see(true);

    LongStream.range(0, MissingWorkers.MAX_WORKERS)
        .forEach(each -> missing.isLost(new PeerId(OTHER.id(), 10 + each)));

    assertThat(missing.isLost(OTHER)).isFalse();
  }
}
