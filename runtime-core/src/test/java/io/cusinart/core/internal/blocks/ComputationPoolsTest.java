package io.cusinart.core.internal.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.internal.ComputationCopier.Lease;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ComputationPoolsTest {

  private final ComputationPools pools = new ComputationPools(256 << 20);
  private final Object shared = new Object();
  private final AtomicInteger copies = new AtomicInteger();

  private Lease lease(long bytes) throws InterruptedException {
    return lease(bytes, bytes);
  }

  private Lease lease(long estimate, long encodedBytes) throws InterruptedException {
    var encoded = new ComputationPools.Encoded(encodedBytes, copies::incrementAndGet);
    return pools.lease(shared, _ -> estimate, _ -> Optional.of(encoded), () -> true);
  }

  @Test
  void theEncodedSizeCountsIfTheEstimateMissesTheContent() throws InterruptedException {
    try (Lease lease = lease(100, 5 << 20)) {
      assertThat(lease.instance()).isSameAs(shared);
    }
    assertThat(copies).hasValue(0);
  }

  @Test
  void aLargeValueIsCopiedForEachThreadAndNotForEachTask() throws InterruptedException {
    try (Lease first = lease(1 << 20)) {
      for (int task = 0; task < 100; task++) {
        try (Lease second = lease(1 << 20)) {
          assertThat(second.instance()).isNotSameAs(first.instance());
        }
      }
    }
    assertThat(copies).hasValue(2);
  }

  @Test
  void tasksTakeTurnsWithAValueThatIsTooLargeToCopy() throws Exception {
    var second = new FutureTask<>(() -> lease(33 << 20).instance());
    try (var _ = lease(33 << 20)) {
      Thread thread = Thread.ofPlatform().start(second);
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      assertThat(second.isDone()).isFalse();
    }
    assertThat(second.get()).isSameAs(shared);
    assertThat(copies).hasValue(0);
  }
}
