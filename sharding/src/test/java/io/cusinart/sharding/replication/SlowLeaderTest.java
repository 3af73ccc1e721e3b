package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests what a client is told if the leader does not reply. */
final class SlowLeaderTest {

  @Test
  void commandWithoutASessionIsNotSaidToHaveBeenCarriedOut() {
    var shards =
        new SimulatedShards(
            1,
            1,
            SimulatedShards.SETTINGS
                .withSpace(new HashSpace(1, 1))
                .withTimeout(Duration.ofMillis(1_005)));
    shards.open(shards.cluster.addClient());
    shards.advanceSeconds(10);
    assertThat(shards.query(2, "a")).isEmpty();
    shards.cluster.node(1).pause();

    assertThatThrownBy(() -> shards.execute(2, "append a x"))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageEndingWith("its leader is too slow or cannot be reached");
  }
}
