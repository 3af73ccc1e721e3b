package io.cusinart.files.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Writers that wait for the commit of another. */
final class WriteTurnsTest {

  private final WriteTurns turns = new WriteTurns(Duration.ofMillis(1));

  private String runOnAnotherThread(String key) {
    return CompletableFuture.supplyAsync(
            () -> turns.run("b", key, () -> "done"), Thread.ofVirtual()::start)
        .join();
  }

  @Test
  void aCommitThatHangsDelaysOnlyItsOwnObjectAndOnlyForALimitedTime() {
    assertThat(turns.run("b", "k", () -> runOnAnotherThread("other"))).isEqualTo("done");
    assertThatThrownBy(() -> turns.run("b", "k", () -> runOnAnotherThread("k")))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("nothing was written");
    assertThat(runOnAnotherThread("k")).isEqualTo("done");
  }
}
