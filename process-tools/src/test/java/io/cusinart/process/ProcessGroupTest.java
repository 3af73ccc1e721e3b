package io.cusinart.process;

import static io.cusinart.process.ChildMain.command;
import static io.cusinart.process.ProcessStates.LONG;
import static io.cusinart.process.ProcessStates.awaitEnded;
import static io.cusinart.process.ProcessStates.awaitStopped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ProcessGroupTest {

  @Test
  void closedGroupEndsRunningUnstoppableAndPausedProcesses() {
    ProcessGroup group = ProcessGroup.open();
    JavaProcess running = ready(group, command("stay"));
    JavaProcess unstoppable = ready(group, command("unstoppable"));
    JavaProcess paused = ready(group, command("stay").withName("paused"));
    paused.pause();
    awaitStopped(paused.pid());

    group.close();

    assertThat(List.of(running, unstoppable, paused)).noneMatch(JavaProcess::alive);
    assertThat(paused.awaitExit(LONG)).isEqualTo(137);
  }

  @Test
  void closedGroupStartsNoProcess() {
    ProcessGroup group = ProcessGroup.open();
    group.close();

    assertThatThrownBy(() -> group.start(command("stay")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("cannot start stay: the process group is closed");
  }

  @Test
  void exitedProcessIsRemovedFromItsGroup() {
    try (ProcessGroup group = ProcessGroup.open()) {
      group.start(command("say", "0")).awaitExit(LONG);

      await("it is forgotten").atMost(LONG).until(() -> group.processes().isEmpty());
    }
  }

  @Test
  void gracefulGroupTerminatesRunningAndPausedProcesses() {
    ProcessGroup group = ProcessGroup.graceful(LONG);
    JavaProcess running = ready(group, command("stay"));
    JavaProcess paused = ready(group, command("stay"));
    paused.pause();
    awaitStopped(paused.pid());

    group.close();

    assertThat(running.awaitExit(LONG)).isEqualTo(143);
    assertThat(paused.awaitExit(LONG)).isEqualTo(143);
  }

  @Test
  void gracefulGroupKillsUnstoppableProcessesAfterTheGracePeriod() {
    ProcessGroup group = ProcessGroup.graceful(Duration.ofMillis(200));
    JavaProcess unstoppable = ready(group, command("unstoppable"));

    group.close();

    assertThat(unstoppable.awaitExit(LONG)).isEqualTo(137);
  }

  // Fails if an interrupt ends the wait in close.
  @Test
  void interruptedCloseStillEndsAllProcesses() {
    ProcessGroup group = ProcessGroup.open();
    JavaProcess child = ready(group, command("stay"));
    Thread.currentThread().interrupt();

    group.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(child.alive()).isFalse();
  }

  // Fails if close does not list the descendants of its processes.
  @Test
  void closedGroupEndsTheChildrenOfItsProcesses() {
    ProcessGroup group = ProcessGroup.open();
    JavaProcess parent = group.start(command("parent", "unwatched"));
    long grandchild = grandchildOf(parent);

    group.close();

    awaitEnded(grandchild);
  }

  // Fails if ProcessGroup.open registers no shutdown hook, because the grandchild does not watch
  // its parent.
  @Test
  void noProcessOutlivesATerminatedParent() {
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess parent = group.start(command("parent", "unwatched"));
      long grandchild = grandchildOf(parent);

      parent.terminate();

      assertThat(parent.awaitExit(LONG)).isEqualTo(143);
      awaitEnded(grandchild);
    }
  }

  // Fails if the child does not receive its parent's process id.
  @Test
  void noProcessOutlivesAKilledParent() {
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess parent = group.start(command("parent", "watched"));
      long grandchild = grandchildOf(parent);

      parent.kill();

      assertThat(parent.awaitExit(LONG)).isEqualTo(137);
      awaitEnded(grandchild);
    }
  }

  private static long grandchildOf(JavaProcess parent) {
    String line = parent.awaitLine(said -> said.endsWith(" ready"), "its child's pid", LONG);
    long pid = Long.parseLong(line.split(" ", -1)[1]);
    assertThat(ProcessStates.ended(pid)).isFalse();
    return pid;
  }

  private static JavaProcess ready(ProcessGroup group, JavaCommand command) {
    JavaProcess child = group.start(command);
    child.awaitLine("ready"::equals, "that it is ready", LONG);
    return child;
  }
}
