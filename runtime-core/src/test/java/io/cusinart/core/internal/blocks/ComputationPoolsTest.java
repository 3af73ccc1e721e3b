package io.cusinart.core.internal.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.internal.ComputationCopier.Lease;
import io.cusinart.core.LogRecorder;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ComputationPoolsTest {

  @RegisterExtension final LogRecorder warnings = new LogRecorder(ComputationPools.class.getName());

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
  void eachTaskGetsANewCopyOfALargeValue() throws InterruptedException {
    for (int task = 1; task <= 100; task++) {
      try (Lease lease = lease(1 << 20)) {
        assertThat(lease.instance()).isEqualTo(task);
      }
    }
  }

  /** Checks that a further lease waits until the open one is closed, and returns its instance. */
  private static Object leaseAfter(Lease open, Callable<Lease> further) throws Exception {
    var waiting = new FutureTask<>(further);
    try (open) {
      Thread thread = Thread.ofPlatform().start(waiting);
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      assertThat(waiting.isDone()).isFalse();
    }
    return waiting.get().instance();
  }

  @Test
  void copiesTakeAtMostAQuarterOfTheHeap() throws Exception {
    try (var _ = lease(30 << 20)) {
      assertThat(leaseAfter(lease(30 << 20), () -> lease(30 << 20))).isEqualTo(3);
    }
  }

  @Test
  void aFullHeapHasOneCopyAtATime() throws Exception {
    Callable<Lease> withoutRoom =
        () -> pools.lease(shared, _ -> 0, _ -> Optional.empty(), () -> false);

    assertThat(leaseAfter(lease(1 << 20), withoutRoom)).isEqualTo(2);
  }

  @Test
  void tasksTakeTurnsWithAValueThatIsTooLargeToCopy() throws Exception {
    assertThat(leaseAfter(lease(33 << 20), () -> lease(33 << 20))).isSameAs(shared);
    assertThat(copies).hasValue(0);
    assertThat(warnings.lines()).singleElement().asString().contains("33 MiB; the limit is 32 MiB");
  }
}
