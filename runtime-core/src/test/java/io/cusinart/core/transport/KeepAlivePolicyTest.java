package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.transport.KeepAlivePolicy.Action;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class KeepAlivePolicyTest {

  private static final long SECOND = 1_000_000_000;

  /** Closes after 30 s without a stream, pings after 5 s of silence, gives up after 15 s. */
  private final KeepAlivePolicy policy =
      new KeepAlivePolicy(
          Peers.withIdleTimes(
              Duration.ofSeconds(30), Duration.ofSeconds(5), Duration.ofSeconds(15)),
          0);

  @Test
  void silentPeerIsPingedAtEachIntervalAndThenGivenUp() {
    assertThat(policy.check(4 * SECOND, false, false)).isInstanceOf(Action.Wait.class);
    assertThat(policy.check(5 * SECOND, false, false)).isInstanceOf(Action.Ping.class);
    assertThat(policy.check(7 * SECOND, false, false)).isInstanceOf(Action.Wait.class);
    assertThat(policy.check(10 * SECOND, false, false)).isInstanceOf(Action.Ping.class);
    assertThat(policy.check(16 * SECOND, false, false)).isInstanceOf(Action.GiveUp.class);
  }

  @Test
  void peerThatAnswersIsNotGivenUp() {
    policy.onRead(14 * SECOND);
    assertThat(policy.check(16 * SECOND, false, false)).isInstanceOf(Action.Wait.class);
  }

  @Test
  void ownPauseDoesNotCountAsSilenceOfThePeer() {
    long due = policy.nanosToNextCheck(0);

    policy.discountOwnPause(due + 60 * SECOND);

    assertThat(policy.check(due + 60 * SECOND, true, false)).isInstanceOf(Action.Wait.class);
    assertThat(policy.check(76 * SECOND, false, false)).isInstanceOf(Action.GiveUp.class);
  }

  @Test
  void peerThatHasAnnouncedPausesIsGivenUpOnlyAfterTheLongestOne() {
    policy.allowSilence(Duration.ofMinutes(1));

    assertThat(policy.check(64 * SECOND, true, false)).isInstanceOf(Action.Ping.class);
    assertThat(policy.check(66 * SECOND, false, false)).isInstanceOf(Action.GiveUp.class);
  }

  @Test
  void peerThatDoesNotConfirmTheEndOfAStreamIsGivenUp() {
    policy.streamChanged(10 * SECOND);
    policy.onRead(25 * SECOND);
    assertThat(policy.check(25 * SECOND, true, false)).isInstanceOf(Action.Wait.class);
    policy.onRead(26 * SECOND);
    assertThat(policy.check(26 * SECOND, true, false)).isInstanceOf(Action.GiveUp.class);
  }

  @Test
  void onlyAnUnusedConnectionIsClosedWhenIdle() {
    policy.onRead(31 * SECOND);
    assertThat(policy.check(31 * SECOND, false, false)).isInstanceOf(Action.Wait.class);
    assertThat(policy.check(31 * SECOND, false, true)).isInstanceOf(Action.CloseIdle.class);
  }

  @Test
  void checksAreDueAtTheSameTimesWheneverTheyAreScheduled() {
    long due = policy.nanosToNextCheck(0);

    assertThat(policy.nanosToNextCheck(due - 1)).isOne();
    assertThat(policy.nanosToNextCheck(due + SECOND / 2)).isEqualTo(2 * SECOND);
  }

  @Test
  void connectionOfAnEndedLongLivedStreamIsClosedInsteadOfPinged() {
    var times =
        Peers.withIdleTimes(Duration.ofSeconds(30), Duration.ofSeconds(5), Duration.ofSeconds(15));
    var closing = new KeepAlivePolicy(KeepAlivePolicy.closingSoon(times), 0);

    assertThat(closing.check(6 * SECOND, false, true)).isInstanceOf(Action.CloseIdle.class);
    assertThat(closing.check(6 * SECOND, false, false)).isInstanceOf(Action.Ping.class);
  }
}
