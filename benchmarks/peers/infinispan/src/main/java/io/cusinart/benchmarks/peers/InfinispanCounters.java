package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.AckLevel;
import io.cusinart.benchmarks.harness.CounterMember;
import io.cusinart.benchmarks.harness.CounterPeer;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.util.List;
import org.infinispan.counter.EmbeddedCounterManagerFactory;
import org.infinispan.counter.api.CounterConfiguration;
import org.infinispan.counter.api.CounterManager;
import org.infinispan.counter.api.CounterType;
import org.infinispan.counter.api.SyncWeakCounter;
import org.infinispan.manager.EmbeddedCacheManager;

/** Counters of embedded Infinispan: its weak counter. */
public final class InfinispanCounters implements CounterPeer {

  @Override
  public String version() {
    return new InfinispanPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "here and majority: SyncWeakCounter.increment(), the faster of its two kinds, in memory with"
            + " the default of two owners; it is acknowledged when both have it, which is two of three"
            + " members, and it has no way to wait for less");
  }

  @Override
  public CounterMember join(MemberAddress address) {
    EmbeddedCacheManager manager = InfinispanPeer.start(address);
    CounterManager counters = EmbeddedCounterManagerFactory.asCounterManager(manager);
    return new Member(
        manager, counter(counters, AckLevel.HERE), counter(counters, AckLevel.MAJORITY));
  }

  private static SyncWeakCounter counter(CounterManager counters, AckLevel level) {
    var _ =
        counters.defineCounter(
            level.name(), CounterConfiguration.builder(CounterType.WEAK).build());
    return counters.getWeakCounter(level.name()).sync();
  }

  private record Member(
      EmbeddedCacheManager manager, SyncWeakCounter here, SyncWeakCounter majority)
      implements CounterMember {

    @Override
    public int members() {
      return manager.getMembers().size();
    }

    private SyncWeakCounter counter(AckLevel level) {
      return switch (level) {
        case HERE -> here;
        case MAJORITY -> majority;
      };
    }

    @Override
    public void increment(AckLevel level) {
      counter(level).increment();
    }

    @Override
    public long value(AckLevel level) {
      return counter(level).getValue();
    }
  }
}
