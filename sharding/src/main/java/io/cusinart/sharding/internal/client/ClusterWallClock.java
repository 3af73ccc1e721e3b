package io.cusinart.sharding.internal.client;

import io.cusinart.core.services.KernelServices;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The wall clock for expiry times. A clock that is ahead of most other servers is set back, so that
 * it does not delete data. One that is behind is not advanced: the measured difference may be out
 * of date, and expiry cannot be undone. Thread-safe.
 *
 * <p>This needs three or more servers, and a lead of more than 1 s. Detection takes a few seconds,
 * during which a clock that has jumped ahead expires keys early.
 */
public final class ClusterWallClock implements LongSupplier {

  private static final Duration TOLERANCE = Duration.ofSeconds(1);

  private final KernelServices node;

  public ClusterWallClock(KernelServices node) {
    this.node = node;
  }

  @Override
  public long getAsLong() {
    Duration behind =
        node.scheduler()
            .clockSkew(TOLERANCE)
            .filter(skew -> skew.isNegative() && node.membership().now().others().size() > 1)
            .orElse(Duration.ZERO);
    return node.scheduler().currentTimeMillis() + behind.toMillis();
  }
}
