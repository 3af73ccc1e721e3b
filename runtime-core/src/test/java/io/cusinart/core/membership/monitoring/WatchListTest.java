package io.cusinart.core.membership.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WatchListTest {
  private final AtomicLong nanos = new AtomicLong(-5);
  private final WatchList list = new WatchList(nanos::get);

  @Test
  void leaseEndsUnlessItIsRenewed() {
    list.add(1);
    list.add(2);
    nanos.addAndGet(WatchList.LEASE.toNanos() - 1);
    list.add(2);
    nanos.incrementAndGet();

    assertThat(list.contains(1)).isFalse();
    assertThat(list.contains(2)).isTrue();
    assertThat(list.contains(3)).isFalse();
  }

  @Test
  void listenerIsCalledForAdditionsButNotForRenewals() {
    var calls = new AtomicInteger();
    var _ = list.onAdded(calls::incrementAndGet);

    list.addAll();
    list.addAll();
    assertThat(calls).hasValue(1);
    assertThat(list.contains(3)).isTrue();

    nanos.addAndGet(WatchList.LEASE.toNanos());
    assertThat(list.contains(3)).isFalse();
    list.addAll();
    assertThat(calls).hasValue(2);
  }
}
