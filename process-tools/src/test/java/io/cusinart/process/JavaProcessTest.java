package io.cusinart.process;

import static io.cusinart.process.ChildMain.command;
import static io.cusinart.process.ProcessStates.LONG;
import static io.cusinart.process.ProcessStates.awaitStopped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class JavaProcessTest {

  private final ProcessGroup group = ProcessGroup.open();

  @AfterEach
  void endAll() {
    group.close();
  }

  @Test
  void exitStatusAndAllLinesAreAvailableAfterTheExit() {
    JavaProcess child = group.start(command("say", "3", "one", "two"));

    assertThat(child.awaitExit(LONG)).isEqualTo(3);
    assertThat(child.lines()).containsExactly("one", "two");
    assertThat(child.alive()).isFalse();
    await("exit is known").atMost(LONG).until(() -> child.onExit().isDone());
    assertThat(child.onExit()).isCompletedWithValue(3);
  }

  @Test
  void killedProcessExitsWith137() {
    JavaProcess child = ready(command("stay"));

    child.kill();

    assertThat(child.awaitExit(LONG)).isEqualTo(137);
  }

  @Test
  void exitIsNoticedWhileTheCommonPoolIsBusy() {
    JavaProcess child = ready(command("stay"));
    var gate = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    try {
      for (int i = 0; i < threads; i++) {
        ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
      }
      child.kill();

      assertThat(child.awaitExit(LONG)).isEqualTo(137);
    } finally {
      gate.release(threads);
    }
  }

  @Test
  void terminatedProcessExitsWith143() {
    JavaProcess child = ready(command("stay"));

    child.terminate();

    assertThat(child.awaitExit(LONG)).isEqualTo(143);
  }

  // Fails with Process.destroy, which closes the pipe for the last lines of output.
  @Test
  void timeoutForTheExitNamesTheProcessAndItsLastLines() {
    JavaProcess child = ready(command("unstoppable"));
    child.terminate();
    child.awaitLine("heard SIGTERM"::equals, "that it heard", LONG);

    assertThatThrownBy(() -> child.awaitExit(Duration.ofMillis(50)))
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContainingAll(
            "unstoppable (pid", "did not exit in PT0.05S", "ready", "heard SIGTERM");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void pausedProcessPrintsNothingUntilItIsResumed() {
    JavaProcess clock = group.start(command("tick").withName("clock"));
    JavaProcess child = group.start(command("tick"));
    child.awaitLine("tick 5"::equals, "its fifth tick", LONG);

    child.pause();
    awaitStopped(child.pid());
    awaitTicks(clock, 20); // enough time to read the content of the pipe
    long before = child.lineCount();
    awaitTicks(clock, 50);

    assertThat(child.alive()).isTrue();
    assertThat(child.lineCount()).isEqualTo(before);

    child.resume();
    awaitTicks(child, 1);
  }

  private static void awaitTicks(JavaProcess ticking, int ticks) {
    long enough = ticking.lineCount() + ticks;
    await(ticks + " ticks of " + ticking).atMost(LONG).until(() -> ticking.lineCount() >= enough);
  }

  @Test
  void signalToAnExitedProcessFails() {
    JavaProcess child = group.start(command("say", "0"));
    child.awaitExit(LONG);

    assertThatThrownBy(child::pause)
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContainingAll("SIGSTOP", "say (pid", "exited with 0");
  }

  @Test
  void awaitedLineIsFoundAmongEarlierOutput() {
    JavaProcess child = group.start(command("say", "0", "one", "two"));
    child.awaitExit(LONG);

    assertThat(child.awaitLine(line -> line.startsWith("t"), "a t", LONG)).isEqualTo("two");
  }

  @Test
  void timeoutForALineNamesTheLastLines() {
    JavaProcess child = ready(command("stay"));

    assertThatThrownBy(() -> child.awaitLine("x"::equals, "an x", Duration.ofMillis(50)))
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContainingAll("stay (pid", "did not print an x in PT0.05S", "ready");
  }

  @Test
  void exitBeforeAnAwaitedLineFailsWithTheLastFortyLines() {
    JavaProcess child = group.start(command("flood", "100"));

    assertThatThrownBy(() -> child.awaitLine("x"::equals, "an x", LONG))
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContainingAll("exited with 0 before it printed an x", "line 60", "line 99")
        .message()
        .doesNotContain("line 59");
  }

  @Test
  void exceptionOfALineConditionIsThrownToTheWaitingThread() {
    JavaProcess child = ready(command("stay"));

    assertThatThrownBy(() -> child.awaitLine(_ -> throwException(), "anything", LONG))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("made to throw");
  }

  private static boolean throwException() {
    throw new IllegalStateException("made to throw");
  }

  @Test
  void listenerReceivesAllLinesInOrderEvenIfAddedLate() {
    List<String> early = new CopyOnWriteArrayList<>();
    List<String> late = new CopyOnWriteArrayList<>();
    JavaProcess child = group.start(command("flood", "1000"));
    child.onLine(early::add);
    child.awaitLine("line 500"::equals, "the middle", LONG);
    child.onLine(late::add);
    child.awaitExit(LONG);

    List<String> all = IntStream.range(0, 1_000).mapToObj(i -> "line " + i).toList();
    assertThat(early).isEqualTo(all);
    assertThat(late).isEqualTo(all);
  }

  // Fails if exceptions of listeners are not caught.
  @Test
  void listenerThatThrowsDoesNotStopTheOutput() {
    JavaProcess child = ready(command("tick"), "tick 0");
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    List<Throwable> seen = new CopyOnWriteArrayList<>();
    Thread.setDefaultUncaughtExceptionHandler((_, e) -> seen.add(e));
    try {
      child.onLine(_ -> throwException());
      child.awaitLine("tick 50"::equals, "its fiftieth tick", LONG);
    } finally {
      child.kill();
      child.awaitExit(LONG);
      Thread.setDefaultUncaughtExceptionHandler(before);
    }

    assertThat(seen).isNotEmpty().allMatch(e -> "made to throw".equals(e.getMessage()));
  }

  // Fails if OutputLines does not drop its oldest line.
  @Test
  void lastTwoThousandOfAMillionLinesAreKept() {
    JavaProcess child = group.start(command("flood", "1000000"));

    // The line may be dropped before this thread looks, so the reading thread tests it.
    child.awaitLine("line 400000"::equals, "one in the middle", LONG.multipliedBy(4));
    child.awaitExit(LONG.multipliedBy(4));

    assertThat(child.lineCount()).isEqualTo(1_000_000);
    assertThat(child.lines()).hasSize(2_000).last().isEqualTo("line 999999");
    assertThat(child.awaitLine(_ -> true, "the oldest line", LONG)).isEqualTo("line 998000");
  }

  // Fails if BoundedLineReader does not split lines.
  @Test
  void lineOfTenMillionCharactersIsSplit() {
    JavaProcess child = group.start(command("long-line", "10000000"));
    child.awaitExit(LONG);

    assertThat(child.lineCount()).isEqualTo(611); // 10 000 000 / 16 384, rounded up
    assertThat(child.lines()).allMatch(line -> line.length() <= BoundedLineReader.MAX_CHARS);
  }

  @Test
  void environmentDirectoryAndJvmArgumentsReachTheChild(@TempDir Path directory) throws Exception {
    JavaCommand show =
        JavaCommand.of(ShowMain.class)
            .quickJvm()
            .withDirectory(directory)
            .withEnvironment("SHOWN", "value")
            .plusJvmArgs("-Dshown=property");
    JavaProcess child = group.start(show);
    child.awaitExit(LONG);

    assertThat(child.lines())
        .containsExactly(
            "value",
            "property",
            directory.toRealPath().toString(),
            "" + ProcessHandle.current().pid());
  }

  @Test
  void unwatchedChildDoesNotReceiveTheParentsProcessId() {
    assertThat(command("stay").commandLine()).anyMatch(word -> word.contains("parent.pid"));
    assertThat(command("stay").unwatched().commandLine())
        .noneMatch(word -> word.contains("parent.pid"));
  }

  @Test
  void missingJavaLauncherFailsInOneLine() {
    JavaCommand broken = command("stay").withJava(Path.of("/nowhere/java"));

    assertThatThrownBy(() -> group.start(broken))
        .isInstanceOf(ProcessFailure.class)
        .hasMessageContainingAll("cannot start stay", "/nowhere/java");
  }

  private JavaProcess ready(JavaCommand command) {
    return ready(command, "ready");
  }

  private JavaProcess ready(JavaCommand command, String line) {
    JavaProcess child = group.start(command);
    child.awaitLine(line::equals, "that it is ready", LONG);
    return child;
  }
}
