package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands of operators see a thin client that no worker can connect to. */
@Tag("cluster")
@Timeout(180)
final class ThinClientOperatorTest {
  record Echo() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      return input;
    }
  }

  @Test
  void statusListsTheClientAndWhyReachesIt() {
    NodeSettings defaults = NodeSettings.defaults();
    try (LocalCluster cluster = LocalCluster.start(1, defaults)) {
      String worker = cluster.nodes().getFirst().self().address();
      // As behind NAT, the address that the client announces belongs to another process.
      TransportSettings hidden =
          defaults.kernel().transport().withAdvertisedPort(HostPort.of(worker).port());
      NodeSettings settings =
          defaults.withSeeds(List.of(worker)).withKernel(defaults.kernel().withTransport(hidden));
      try (Cusinart client = Cusinart.connect(settings);
          OperatorClient operator = OperatorClient.of(worker, defaults)) {
        TaskHandle<Integer> task = client.engine().submit(new Echo(), 1, Options.DEFAULT);
        var _ = task.outcome().toCompletableFuture().join();

        assertThat(operator.status().nodes())
            .extracting(OperatorReply.NodeLine::node)
            .contains(client.self());
        assertThat(operator.why(task.id()).submitter()).isEqualTo(client.self().id().value());
      }
    }
  }
}
