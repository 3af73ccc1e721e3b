package io.cusinart.sharding.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TransferPolicyTest {

  private final TransferPolicy policy = new TransferPolicy();

  /** Asks for a transfer every second after an election, and returns the seconds of the starts. */
  private List<Long> startsWithin20Seconds(
      LongUnaryOperator successorAt, boolean inUse, boolean urgent) {
    policy.onElected(0);
    return LongStream.rangeClosed(0, 20)
        .filter(second -> {
          if (inUse) {
            policy.onUsed(second * 1_000);
          }
          return policy.tryStart(successorAt.applyAsLong(second), urgent, second * 1_000);
        })
        .boxed()
        .toList();
  }

  @Test
  void idleShardMovesSoonAfterItsElection() {
    policy.onFollowing(2);

    assertThat(startsWithin20Seconds(_ -> 2, false, false)).startsWith(2L, 5L);
  }

  @Test
  void shardInUseWaitsBeforeEachAttempt() {
    assertThat(startsWithin20Seconds(_ -> 2, true, false)).containsExactly(5L, 11L, 17L);
  }

  @Test
  void shardInUseStaysWhileThePlacementKeepsChanging() {
    assertThat(startsWithin20Seconds(second -> 2 + second / 4, true, false)).isEmpty();
  }

  @Test
  void shardInUseReturnsLateToItsPreviousLeader() {
    policy.onFollowing(2);

    assertThat(startsWithin20Seconds(_ -> 2, true, false)).containsExactly(15L);
  }

  @Test
  void leaderThatCannotGoOnHandsOverAtOnce() {
    policy.onFollowing(2);

    assertThat(startsWithin20Seconds(_ -> 2, true, true)).startsWith(0L, 1L);
  }

  @Test
  void wishThatWasNotRepeatedIsForgotten() {
    policy.onElected(0);
    assertThat(policy.tryStart(2, false, 0)).isFalse();

    policy.onUsed(6_000);

    assertThat(policy.tryStart(2, false, 6_000)).isFalse();
  }
}
