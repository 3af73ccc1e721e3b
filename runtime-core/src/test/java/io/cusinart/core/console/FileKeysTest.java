package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.node.LiveNames;
import org.junit.jupiter.api.Test;

final class FileKeysTest {

  @Test
  void everyLiveSettingOfTheKernelCanBeNamedByItsKey() {
    assertThat(LiveNames.byKey())
        .isNotEmpty()
        .allSatisfy((key, name) -> assertThat(FileKeys.resolve(key)).hasToString(name));
  }

  @Test
  void commandMeansTheSameWithEitherName() {
    assertThat(ConsoleCommand.parse("set execution.queue-bound 7 --all-nodes"))
        .isEqualTo(ConsoleCommand.parse("set cusinart.execution.queue-bound 7 --all-nodes"))
        .isEqualTo(ConsoleCommand.parse("set Execution::QueueBound 7 --all-nodes"));
  }

  @Test
  void keyThatNeedsARestartIsRefused() {
    assertThatThrownBy(() -> ConsoleCommand.parse("set node.port 7"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("[node.port]", "restart");
  }
}
