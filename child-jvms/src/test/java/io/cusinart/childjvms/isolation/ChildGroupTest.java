package io.cusinart.childjvms.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("cluster")
@EnabledOnOs({OS.LINUX, OS.MAC})
final class ChildGroupTest {

  /** Runs a tool that gets the signals with which a terminal stops a background group. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws IOException, InterruptedException {
      ChildGroup.create();
      var tool = new ProcessBuilder("sh", "-c", "kill -TTIN $$; kill -TTOU $$; echo running");
      System.exit(tool.inheritIO().start().waitFor());
    }
  }

  @Test
  void terminalDoesNotStopTheGroup() throws IOException {
    JavaCommand command =
        JavaCommand.of(Child.class).quickJvm().plusJvmArgs("--enable-native-access=ALL-UNNAMED");
    JavaProcess child = JavaProcess.start(command);
    try {
      assertThat(child.awaitExit(Duration.ofMinutes(1))).isZero();
      assertThat(child.lines()).contains("running");
    } finally {
      child.kill();
    }
  }
}
