package io.cusinart.benchmarks.peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.crdt.pncounter.PNCounter;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.Partition;
import io.cusinart.benchmarks.harness.AckLevel;
import io.cusinart.benchmarks.harness.CounterMember;
import io.cusinart.benchmarks.harness.CounterPeer;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Counters of Hazelcast OSS: its CRDT counter, and a map entry with one backup. */
public final class HazelcastCounters implements CounterPeer {

  @Override
  public String version() {
    return new HazelcastPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        String.format(
                Locale.ROOT,
                "here: PNCounter.incrementAndGet(), replicated every %d ms to both others (it comes with",
                HazelcastPeer.REPLICATION_MILLIS)
            + " 1 s and one other); it promises less than Cusinart's default write, because an acknowledged"
            + " increment is on one member only, and is lost if that member dies",
        "majority: its PNCounter has no such level, and IAtomicLong is no part of the community"
            + " edition any more; nearest is IMap.executeOnKey with an EntryProcessor that adds 1,"
            + " and one synchronous backup; the key is one whose partition the member owns that"
            + " counts, which saves it a way",
        "puts: IMap.set with one synchronous backup, which promises the same as Cusinart's default write");
  }

  @Override
  public CounterMember join(MemberAddress address) {
    HazelcastInstance instance = HazelcastPeer.start(address);
    IMap<Integer, Long> map = instance.getMap(HazelcastPeer.COUNTERS);
    // Partitions are assigned when they are first used.
    var _ = map.size();
    return new Member(instance, address.ports().get(1), instance.getPNCounter("here"), map);
  }

  @Override
  public Client connect(MemberAddress address) {
    var config = new ClientConfig().setClusterName(HazelcastPeer.config(address).getClusterName());
    config.getNetworkConfig().setAddresses(address.addresses());
    config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
    HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
    IMap<String, String> map = client.getMap("map");
    return new Client(
        client.getPNCounter("client")::incrementAndGet,
        map::set,
        key -> Objects.requireNonNullElse(map.get(key), ""));
  }

  private record Member(
      HazelcastInstance instance, int counting, PNCounter here, IMap<Integer, Long> majority)
      implements CounterMember {

    @Override
    public int members() {
      // Until the cluster is safe, partitions still move between members.
      return instance.getPartitionService().isClusterSafe()
          ? instance.getCluster().getMembers().size()
          : 0;
    }

    /** Returns the first key whose partition this member owns. */
    private int key() {
      int key = 0;
      while (!isKept(instance.getPartitionService().getPartition(key))) {
        key++;
      }
      return key;
    }

    private boolean isKept(Partition partition) {
      var owner = partition.getOwner();
      return owner != null && owner.getAddress().getPort() == counting;
    }

    @Override
    public void increment(AckLevel level) {
      switch (level) {
        case HERE -> here.incrementAndGet();
        case MAJORITY -> majority.executeOnKey(key(), new HazelcastTasks.Increment());
      }
    }

    @Override
    public Optional<BiConsumer<String, String>> mapPut() {
      return Optional.of(instance.<String, String>getMap("map")::set);
    }

    @Override
    public long value(AckLevel level) {
      return switch (level) {
        case HERE -> here.get();
        case MAJORITY -> majority.getOrDefault(key(), 0L);
      };
    }
  }
}
