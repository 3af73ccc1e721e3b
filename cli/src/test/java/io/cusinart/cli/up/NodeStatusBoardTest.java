package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.cli.up.NodeStatus.State;
import io.cusinart.process.ProcessFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeStatusBoardTest {

  @ParameterizedTest
  @CsvSource({
    "STARTING, 1, after 0.001 s (node-1 starting)",
    "STARTING, 3, after 0.003 s (node-1 starting)",
    "FAILED, 3, (node-1 failed)"
  })
  void startingNodesGetMoreTimeOnAnOverloadedMachine(State state, int slowdown, String reason) {
    var node =
        new NodeStatus("node-1", null, Map.of("node", "127.0.0.1:1"), state, null, 0, Map.of());
    var board = new NodeStatusBoard(List.of(node));

    assertThatThrownBy(
            () -> board.awaitAllUp(Duration.ofMillis(1), () -> slowdown, Path.of("logs")))
        .isInstanceOf(ProcessFailure.class)
        .hasMessage("not every node is up " + reason + ": see logs");
  }
}
