package io.cusinart.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command whose first worker has opened its port, but still refuses requests. */
@Timeout(60)
final class StartingWorkerTest {
  private final NodeSettings settings = NodeSettings.defaults();
  private final StreamManager starting = openPort();
  private final StreamManager member = openPort();

  StartingWorkerTest() {
    var _ = OperatorService.create(starting);
    var introduction = new Introduction("cusinart", "bo", 1, "", true, false, null, false);
    OperatorService.create(member).setHandler(_ -> CompletableFuture.completedStage(introduction));
  }

  private StreamManager openPort() {
    return StreamManager.start(settings.kernel().transport(), "127.0.0.1");
  }

  private static String addressOf(StreamManager port) {
    return "127.0.0.1:" + port.address().getPort();
  }

  private ClusterAccess access() {
    return ClusterAccess.of(List.of(addressOf(starting), addressOf(member)), settings);
  }

  @AfterEach
  void closePorts() {
    starting.close();
    member.close();
  }

  @Test
  void commandUsesTheNextWorker() {
    try (ClusterAccess access = access()) {
      assertThat(access.connect()).isEqualTo(addressOf(member));
    }
  }

  @Test
  void refusalIsReportedIfNoOtherWorkerReplies() {
    try (ClusterAccess access = access()) {
      member.close();

      assertThatThrownBy(access::connect)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("the node is starting");
    }
  }
}
