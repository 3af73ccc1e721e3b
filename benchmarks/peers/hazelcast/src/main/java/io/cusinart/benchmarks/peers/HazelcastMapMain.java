package io.cusinart.benchmarks.peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.map.IMap;
import io.cusinart.benchmarks.harness.KvsLoad;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** A member with Hazelcast's map of one synchronous backup, or the client that measures it. */
public final class HazelcastMapMain {
  private static final int WARM_UPS = 18;

  private HazelcastMapMain() {}

  /** Takes the index of the process, 0 for the client, and the ports of all four. */
  public static void main(String[] args) {
    ProcessHandle.current()
        .parent()
        .ifPresent(parent -> {
          var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
    var address =
        new MemberAddress(
            Integer.parseInt(args[0]),
            Stream.of(args).skip(1).map(Integer::valueOf).toList(),
            Path.of(""));
    if (address.driver()) {
      measure(address);
    } else {
      System.out.println(
          "ready with " + HazelcastPeer.start(address).getCluster().getMembers().size());
    }
  }

  private static void measure(MemberAddress address) {
    var config = new ClientConfig().setClusterName("peers");
    config
        .getNetworkConfig()
        .setAddresses(address.addresses())
        .getAutoDetectionConfig()
        .setEnabled(false);
    var client = HazelcastClient.newHazelcastClient(config);
    try {
      IMap<String, byte[]> map = client.getMap(HazelcastPeer.COUNTERS);
      new KvsLoad(map::setAsync, key -> map.getAsync(key).thenApply(Objects::nonNull))
          .run(WARM_UPS);
    } finally {
      client.shutdown();
    }
  }
}
