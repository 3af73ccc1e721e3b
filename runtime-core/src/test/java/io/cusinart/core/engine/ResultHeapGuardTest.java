package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a {@code mapAll} gives up, on a heap of 256 MiB that holds only its results. */
final class ResultHeapGuardTest implements ResultHeapGuard.Heap {

  private static final long MIB = 1 << 20;

  private long usedBytes;

  @Override
  public long maxBytes() {
    return 256 * MIB;
  }

  @Override
  public long freeBytes(long wanted) {
    return maxBytes() - usedBytes;
  }

  private Optional<RuntimeFailure> collect(long total, long encodedBytes, long decodedBytes) {
    var guard = new ResultHeapGuard(this, total);
    Optional<RuntimeFailure> failure = Optional.empty();
    for (long count = 1; count - 1 != total && failure.isEmpty(); count++) {
      usedBytes += decodedBytes;
      assertThat(usedBytes).isLessThan(maxBytes());
      failure = guard.add(1, count * encodedBytes, encodedBytes);
    }
    return failure;
  }

  @Test
  void largeResultsFailBeforeTheHeapIsFull() {
    assertThat(collect(60, 8 * MIB, 8 * MIB).orElseThrow())
        .hasMessageContainingAll("256 MiB", "25 of 60 results", "engine.stream");
  }

  @Test
  void endlessResultsThatGrowWhenDecodedFailBeforeTheHeapIsFull() {
    assertThat(collect(-1, 1_000, 30_000)).isPresent();
  }

  @Test
  void jobWhoseLastResultsFitIntoTheReserveCompletes() {
    assertThat(collect(245, MIB, MIB)).isEmpty();
  }
}
