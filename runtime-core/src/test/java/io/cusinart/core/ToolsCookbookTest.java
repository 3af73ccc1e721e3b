package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The cookbook's recipes for programs and devices; its regions stand there word for word. */
@Tag("cluster")
@Timeout(60)
final class ToolsCookbookTest {

  @AutoClose
  private static final Cusinart NODE =
      Cusinart.start(NodeSettings.defaults().withLabels(Set.of("gpu")));

  private static final AtomicInteger RENDERING = new AtomicInteger();
  private static final CountDownLatch MAY_END = new CountDownLatch(1);

  private final ExecutionEngine engine = NODE.engine();

  // tag::program
  record RunProgram() implements DistributedComputation<List<String>, String> {
    @Override
    public String execute(List<String> command, TaskContext task) throws Exception {
      Path output = Files.createTempFile("output", ".txt");
      try {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        int status = waitOrKill(builder.redirectOutput(output.toFile()).start());
        if (status != 0) {
          throw new IOException("exit status " + status + ": " + Files.readString(output));
        }
        return Files.readString(output);
      } finally {
        Files.delete(output);
      }
    }

    private static int waitOrKill(Process child) throws InterruptedException {
      try {
        return child.waitFor();
      } finally {
        // The descendants can be found only while the child lives.
        List<ProcessHandle> descendants = child.descendants().toList();
        child.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  // end::program

  @Test
  @EnabledOnOs(OS.LINUX)
  void programReturnsItsOutputOrFails() {
    assertThat(engine.submit(new RunProgram(), List.of("echo", "hi")).join()).isEqualTo("hi\n");
    assertThatThrownBy(
            engine.submit(new RunProgram(), List.of("sh", "-c", "echo no; exit 3"))::join)
        .hasMessageContaining("exit status 3: no");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void cancellationStopsTheProgramAndItsDescendants() {
    Set<ProcessHandle> before = ProcessHandle.current().descendants().collect(Collectors.toSet());
    var task = engine.submit(new RunProgram(), List.of("sh", "-c", "sleep 100; exit"));
    List<ProcessHandle> started =
        await()
            .until(
                () ->
                    ProcessHandle.current()
                        .descendants()
                        .filter(each -> !before.contains(each))
                        .toList(),
                all -> all.size() == 2);

    task.cancel();

    // A process that nobody has reaped is still alive, but has no command.
    await().until(() -> started.stream().allMatch(each -> each.info().command().isEmpty()));
  }

  /** Returns how many calls run at once. */
  private static int renderOnGpu(int unused) throws InterruptedException {
    int concurrent = RENDERING.incrementAndGet();
    MAY_END.await();
    RENDERING.decrementAndGet();
    return concurrent;
  }

  @Test
  void twoTasksAtATimeUseTheDevices() {
    // tag::devices
    PerWorker<Semaphore> gpus = PerWorker.of(() -> new Semaphore(2, true));
    DistributedComputation<Integer, Integer> render =
        (frame, task) -> {
          Semaphore free = gpus.get(task);
          free.acquire();
          try {
            return renderOnGpu(frame);
          } finally {
            free.release();
          }
        };
    Options onGpuNodes = Options.DEFAULT.withTarget(Target.label("gpu"));
    // end::devices

    var tasks = IntStream.range(0, 4).mapToObj(i -> engine.submit(render, i, onGpuNodes)).toList();
    await()
        .atMost(Duration.ofSeconds(40))
        .until(() ->
            RENDERING.get() == 2
                && engine.submit((_, task) -> gpus.get(task).hasQueuedThreads(), 0).join());
    MAY_END.countDown();

    assertThat(tasks).allMatch(each -> each.join() <= 2);
  }
}
