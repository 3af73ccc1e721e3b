package io.cusinart.core.leases;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.membership.ClusterMembership;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets a task wait for what it needs from a thin client, such as its code, for as long as the
 * client may be suspended. Stateless.
 */
public final class ThinClients {
  private static final long RETRY_DELAY_MILLIS = 200;

  private ThinClients() {}

  /** Returns the length of a node's lease; zero unless it is a thin client that is still listed. */
  public static Duration leaseOf(Membership membership, long incarnation) {
    return membership instanceof ClusterMembership known
        ? known.leaseOf(incarnation).orElse(Duration.ZERO)
        : Duration.ZERO;
  }

  /**
   * Makes an idempotent call to a node. If that is a thin client, a call without an answer is
   * repeated until the lease has ended, or for its length. Blocks.
   */
  public static <R> R callPatiently(KernelServices kernel, long incarnation, Supplier<R> call) {
    return callPatiently(
        () -> leaseOf(kernel.membership(), incarnation), kernel.scheduler()::nanoTime, call);
  }

  static <R> R callPatiently(Supplier<Duration> lease, LongSupplier nanoTime, Supplier<R> call) {
    long startNanos = nanoTime.getAsLong();
    while (true) {
      try {
        return call.get();
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate unanswered) {
        if (nanoTime.getAsLong() - startNanos >= lease.get().toNanos()) {
          throw unanswered;
        }
        Stages.join(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS));
      }
    }
  }
}
