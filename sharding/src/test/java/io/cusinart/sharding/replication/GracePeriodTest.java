package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Commands that wait beyond their timeout for an unknown outcome, in simulated time. */
final class GracePeriodTest {

  private final TranscriptCluster shard = new TranscriptCluster(3, 1, 1 << 20);
  private final Duration timeout = shard.settings.timeout();

  /** Sends a command from node 1, which then gets no answer from the others. */
  private CompletableFuture<byte[]> sendWhileOthersPause(Duration grace) {
    shard.write(1, "a");
    shard.node(2).pause();
    shard.node(3).pause();
    return shard.on(1).execute(0, Registers.bytes("b"), grace).toCompletableFuture();
  }

  @Test
  void aReplyWithinTheGracePeriodCompletesACommandThatIsAppliedOnce() {
    CompletableFuture<byte[]> reply = sendWhileOthersPause(timeout.multipliedBy(5));
    shard.cluster.advance(timeout.multipliedBy(3));
    assertThat(reply).isNotDone();
    shard.node(2).resume();
    shard.node(3).resume();

    assertThat(shard.cluster.await(reply)).isEmpty();
    assertThat(shard.read(1)).isEqualTo("ab");
  }

  @Test
  void theOutcomeIsUnknownAfterTheGracePeriod() {
    CompletableFuture<byte[]> reply = sendWhileOthersPause(timeout);
    shard.cluster.advance(timeout.multipliedBy(3));

    assertThatThrownBy(() -> reply.getNow(new byte[0]))
        .hasCauseInstanceOf(RuntimeFailure.Indeterminate.class);
  }

  @Test
  void aCommandThatReachesNoLeaderGetsNoGrace() {
    shard.write(1, "a");
    shard.kill(2, 3);
    shard.advance(30);
    var reply =
        shard.on(1).execute(0, Registers.bytes("b"), Duration.ofHours(1)).toCompletableFuture();
    shard.cluster.advance(timeout.multipliedBy(2));

    assertThatThrownBy(() -> reply.getNow(new byte[0]))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }
}
