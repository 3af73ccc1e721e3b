package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.resp.RawClient;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store of five processes under partitions, pauses and kills, with a checked history. */
@Tag("long")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
final class KvsPartitionsIT {
  @Nested
  final class ThreeReplicas {

    @RegisterExtension static final ProcessClusterExtension CLUSTER = InspectedKvs.cluster(5);

    @Test
    void keysStayLinearizableThroughPartitionsAPauseAndAKill() throws IOException {
      injectFaults(CLUSTER, _ -> {});
    }
  }

  @Nested
  final class FiveReplicas {

    @RegisterExtension
    static final ProcessClusterExtension CLUSTER =
        InspectedKvs.cluster(5).withJvmArgs("-Dkvs.replicas=5");

    @Test
    void majorityOfAPartitionServesEveryShardAndKeysStayLinearizable() throws IOException {
      injectFaults(CLUSTER, majority -> assertThat(majority.call("DBSIZE")).startsWith(":"));
    }
  }

  private static void injectFaults(
      ProcessClusterExtension cluster, ThrowingConsumer<RawClient> checkMajority)
      throws IOException {
    List<String> all = cluster.workers();
    try (var workload = new RegisterWorkload(cluster)) {
      workload.awaitProgress(all);
      cluster.pause("worker-5");
      workload.awaitProgress(all.subList(0, 4));
      cluster.resume("worker-5");
      awaitAll(cluster, workload);

      workload.crash("worker-1");
      workload.awaitProgress(all.subList(1, 5));
      cluster.restart("worker-1");
      workload.findPort("worker-1");
      awaitAll(cluster, workload);

      all.subList(0, 4).forEach(each -> cluster.cutOneWay(each, "worker-5"));
      workload.awaitProgress(all.subList(0, 4));
      cluster.heal();
      awaitAll(cluster, workload);

      partition(cluster, all.subList(0, 3), all.subList(3, 5));
      try (RawClient majority = connect(cluster, all.getFirst())) {
        checkMajority.accept(majority);
      }
      cluster.heal();
      awaitAll(cluster, workload);
    }
  }

  private static void awaitAll(ProcessClusterExtension cluster, RegisterWorkload workload) {
    cluster.awaitMembers(5);
    workload.awaitProgress(cluster.workers());
  }

  /** Lasts until the majority has written and the minority has refused to read that, for 30 s. */
  private static void partition(
      ProcessClusterExtension cluster, List<String> majority, List<String> minority)
      throws IOException {
    try (var large = connect(cluster, majority.getFirst());
        var small = connect(cluster, minority.getFirst())) {
      for (String each : minority) {
        majority.forEach(other -> cluster.cut(each, other));
        cluster.cut(each, ProcessClusterExtension.CLIENT);
      }
      // A shard with two replicas in the minority cannot be written by the majority.
      var key = new AtomicInteger();
      InspectedKvs.patiently()
          .until(() -> large.call("SET", "k" + key.incrementAndGet(), "new").equals("+OK|"));
      for (int i = 0; i < 6; i++) {
        assertThat(small.call("GET", "k" + key)).startsWith("-CLUSTERDOWN");
      }
      assertThat(large.call("GET", "k" + key)).isEqualTo("$3|new|");
    }
  }

  private static RawClient connect(ProcessClusterExtension cluster, String worker)
      throws IOException {
    return new RawClient(InspectedKvs.addressesOf(cluster, worker).respPort());
  }
}
