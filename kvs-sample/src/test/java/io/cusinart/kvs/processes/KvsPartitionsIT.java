package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.resp.RawClient;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store of five processes under partitions, pauses and kills, with a checked history. */
@Tag("long")
@Timeout(600)
final class KvsPartitionsIT {
  @RegisterExtension static final ProcessClusterExtension CLUSTER = InspectedKvs.cluster(5);

  @Test
  void keysStayLinearizableThroughPartitionsAPauseAndAKill() throws IOException {
    List<String> all = CLUSTER.workers();
    try (var workload = new RegisterWorkload(CLUSTER)) {
      workload.awaitProgress(all);
      CLUSTER.pause("worker-5");
      workload.awaitProgress(all.subList(0, 4));
      CLUSTER.resume("worker-5");
      awaitAll(workload);

      workload.crash("worker-1");
      workload.awaitProgress(all.subList(1, 5));
      CLUSTER.restart("worker-1");
      workload.findPort("worker-1");
      awaitAll(workload);

      all.subList(0, 4).forEach(each -> CLUSTER.cutOneWay(each, "worker-5"));
      workload.awaitProgress(all.subList(0, 4));
      CLUSTER.heal();
      awaitAll(workload);

      partition(all.subList(0, 3), all.subList(3, 5));
      CLUSTER.heal();
      awaitAll(workload);
    }
  }

  private static void awaitAll(RegisterWorkload workload) {
    CLUSTER.awaitMembers(5);
    workload.awaitProgress(CLUSTER.workers());
  }

  /** Lasts until the majority has written and the minority has refused to read that, for 30 s. */
  private static void partition(List<String> majority, List<String> minority) throws IOException {
    try (var large = connect(majority.getFirst());
        var small = connect(minority.getFirst())) {
      for (String each : minority) {
        majority.forEach(other -> CLUSTER.cut(each, other));
        CLUSTER.cut(each, ProcessClusterExtension.CLIENT);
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

  private static RawClient connect(String worker) throws IOException {
    return new RawClient(InspectedKvs.addressesOf(CLUSTER, worker).respPort());
  }
}
