package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the limits of names and values, with the errors that name the cure. Uses one node. */
@Tag("cluster")
@Timeout(60)
final class LimitsTest {

  private static LocalCluster cluster;
  private static ReplicatedState state;

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(1);
    state = ReplicatedState.start(cluster.nodes().getFirst());
  }

  @AfterAll
  static void stop() {
    state.close();
    cluster.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static AbstractThrowableAssert<?, ?> assertRejected(CompletionStage<?> stage) {
    return assertThatThrownBy(() -> join(stage))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOf(RuntimeFailure.Invalid.class);
  }

  /** Turns red when a second instance starts but replicates nothing. */
  @Test
  void secondStateOfANodeIsRejected() {
    assertThatThrownBy(() -> ReplicatedState.start(cluster.nodes().getFirst()))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("if it is running there already, use that instance");

    assertThat(join(state.pnCounter("once").increment())).isOne();
  }

  @Test
  void nameMayHaveAnyUnicodeCharactersUpTo1024Bytes() {
    String name = "a\0é漢😀".repeat(85);

    join(state.pnCounter(name).increment(2));

    assertThat(join(state.pnCounter(name).get())).isEqualTo(2);
    assertThatThrownBy(() -> state.pnCounter(name.repeat(2)))
        .hasMessageContaining("1 to 1024 bytes");
  }

  @Test
  void valueAboveTheLimitIsRejectedWithTheCure() {
    assertRejected(state.<String>lwwRegister("large").set("x".repeat(17_000)))
        .hasMessageContaining("more than 16384; split it");
  }

  @Test
  void setThatCannotBeSpreadIsRejectedAtItsLimitAndLeavesRoomForOtherNames() {
    var set = state.<byte[]>orSet("many");
    IntFunction<byte[]> element = i -> Arrays.copyOf(new byte[] {(byte) i}, 15_000);
    for (int i = 0; i < 69; i++) {
      join(set.add(element.apply(i)));
    }

    assertRejected(set.add(element.apply(69)))
        .hasMessageContainingAll("[many]", "more than 1048576", "cannot be hashed");
    String inSameBucket = "photo-1111";
    join(state.<String>lwwRegister(inSameBucket).set("z".repeat(15_000)));
    assertThat(join(set.get())).hasSize(69);
    join(set.delete());
  }

  @Test
  void nameOfAnotherKindIsRejectedUntilItIsDeleted() {
    join(state.pnCounter("kind").increment(1));

    assertRejected(state.flag("kind").enable())
        .hasMessageContaining("[kind] is of the kind pn-counter");

    join(state.pnCounter("kind").delete());
    join(state.flag("kind").enable());
    assertThat(state.entries()).contains(new StateEntry("kind", StateKind.FLAG, false, false));
  }

  @Test
  void growOnlyCounterRejectsADecrement() {
    assertRejected(state.gCounter("grows").increment(-1)).hasMessageContaining("use pnCounter");
  }

  @Test
  void durableNameWithoutADataDirectoryIsRejected() {
    assertRejected(state.with(StateOptions.DEFAULT.onDisk()).pnCounter("kept").increment(1))
        .hasMessageContaining("no data directory; give it one");
  }

  @Test
  void valueExpiresAfterItsTimeToLive() {
    var brief = state.with(StateOptions.DEFAULT.withTimeToLive(Duration.ofSeconds(1)));
    join(brief.<String>lwwRegister("session").set("ada"));

    assertThat(join(brief.<String>lwwRegister("session").get())).contains("ada");
    await().until(() -> join(brief.<String>lwwRegister("session").get()).isEmpty());
  }

  @Test
  void exceptionOfAnUpdateFunctionReachesTheCallerAndChangesNothing() {
    var counter = state.pnCounter("throws");

    assertThatThrownBy(() ->
            counter.update(_ -> {
              throw new IllegalStateException("no");
            }))
        .hasMessage("no");
    assertThat(join(counter.get())).isZero();
  }
}
