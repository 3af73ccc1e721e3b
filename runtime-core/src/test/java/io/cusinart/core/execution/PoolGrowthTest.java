package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.Deflater;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The test makes the sweeps of a cpu pool, in which one more task waits than it has threads. */
@Tag("cluster")
@Timeout(60)
@EnabledOnOs(OS.LINUX)
final class PoolGrowthTest {
  private static final long SWEEP_NANOS = 100_000_000;
  private static final Semaphore STARTED = new Semaphore(0);
  private static final Set<Thread> THREADS = ConcurrentHashMap.newKeySet();
  private static final String COMPUTES = "(echo; while :; do :; done); exit";

  private final List<String> warnings = new ArrayList<>();
  private final CompletableFuture<TaskScope> code = new CompletableFuture<>();
  private final TaskScopes scopes =
      new TaskScopes() {
        @Override
        public TaskScope open(Request.RunTask task, CallingBody body) {
          body.releaseSlot();
          signalStart();
          TaskScope scope = code.join();
          body.reclaimSlot();
          return scope;
        }

        @Override
        public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {}

        @Override
        public void warnProgram(long program, String kind, String text) {
          warnings.add(kind);
        }
      };
  private final ExecutionSettings settings =
      SmallWorkerPools.settings(
          100, new LaneSettings(Duration.ofHours(1), Duration.ofHours(1), 16));
  private final WorkerPools pools =
      new WorkerPools(
          new WorkerPools.NodeContext(
              new NodeId("a"),
              7,
              Orders.CODEC,
              () -> {
                throw new IllegalStateException("these bodies submit nothing");
              },
              type -> type,
              () -> scopes),
          settings);
  private long now = System.nanoTime();

  /** Runs a script, which must print a line when it has started. */
  record RunsScript(String script, boolean shipped)
      implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext task) throws Exception {
      Process child = new ProcessBuilder("sh", "-c", script).start();
      try {
        if (shipped) {
          Objects.requireNonNull(BodyThreads.caller()).addProcess(child);
        }
        var _ = child.getInputStream().read();
        signalStart();
        return child.waitFor();
      } finally {
        child.descendants().forEach(ProcessHandle::destroyForcibly);
        child.destroyForcibly().onExit().join();
      }
    }
  }

  record JoinsItsThread(boolean computes) implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) throws InterruptedException {
      Thread own =
          Thread.ofPlatform()
              .start(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                  if (!computes) {
                    LockSupport.park();
                  }
                }
              });
      try {
        signalStart();
        own.join();
        return input;
      } finally {
        own.interrupt();
      }
    }
  }

  /** Computes in native code, where the JVM sees no difference from a read of a socket. */
  record Compresses() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) {
      var bytes = new byte[1 << 20];
      signalStart();
      while (!task.cancelled()) {
        try (var deflater = new Deflater()) {
          deflater.setInput(bytes);
          var _ = deflater.deflate(new byte[1 << 14]);
        }
      }
      return input;
    }
  }

  private static void signalStart() {
    THREADS.add(Thread.currentThread());
    STARTED.release();
  }

  @AfterEach
  void closePools() {
    code.complete(TaskScope.OWN);
    pools.close();
    await().atMost(Duration.ofSeconds(30)).until(pools::isIdle);
    THREADS.clear();
    STARTED.drainPermits();
  }

  private void fill(int threads, Object computation) throws InterruptedException {
    pools.adapt(settings.withCpuThreads(threads));
    for (int i = 0; i <= threads; i++) {
      assertThat(pools.offer(order(i).computing(computation), _ -> {})).isEmpty();
    }
    STARTED.acquire(threads);
  }

  private void fillUntilParked(int threads, Object computation) throws InterruptedException {
    fill(threads, computation);
    await().until(() -> THREADS.stream().allMatch(Worker::isParked));
  }

  /** Returns the window that the pool reports after some sweeps. */
  private int windowAfter(int sweeps, long intervalNanos) {
    for (int i = 0; i < sweeps; i++) {
      now += intervalNanos;
      pools.sweep(now);
    }
    var replies = new ArrayList<Reply>();
    pools.handleRequest(new Request.Backlog(Orders.key(0), 0), replies::add);
    return ((Reply.Capacity) replies.getFirst()).cpu().threads();
  }

  @Test
  void poolOfSixteenNeverGrowsForKnownChildrenWhoseDescendantsCompute() throws Exception {
    fillUntilParked(16, new RunsScript(COMPUTES, true));
    assertThat(windowAfter(3, 200 * SWEEP_NANOS)).isEqualTo(16);
  }

  @Test
  void poolDoesNotGrowForComputingChildrenOfCodeThatIsNotShipped() throws Exception {
    fillUntilParked(2, new RunsScript(COMPUTES, false));
    assertThat(windowAfter(5, SWEEP_NANOS)).isEqualTo(2);
  }

  @Test
  void poolGrowsForComputingThreadsOnlyWhenNoTaskEndsAndAtMostTwofold() throws Exception {
    fillUntilParked(2, new JoinsItsThread(true));
    assertThat(windowAfter(5, SWEEP_NANOS)).isEqualTo(2);
    assertThat(windowAfter(1, 100 * SWEEP_NANOS)).isEqualTo(3);
    assertThat(windowAfter(1, 1_000 * SWEEP_NANOS)).isEqualTo(4);
  }

  @Test
  void poolGrowsForChildrenThatWait() throws Exception {
    fillUntilParked(2, new RunsScript("echo; read line", true));
    await().until(() -> windowAfter(1, SWEEP_NANOS) > 4);
  }

  @Test
  void poolGrowsForThreadsThatWait() throws Exception {
    fillUntilParked(2, new JoinsItsThread(false));
    await().until(() -> windowAfter(1, SWEEP_NANOS) > 4);
  }

  @Test
  void windowDoesNotGrowForTasksThatWaitForTheirCode() throws Exception {
    Request.RunTask plain = order(1).computing(new Orders.Size());
    var shipped =
        new Request.RunTask(
            plain.key(),
            plain.remainingNanos(),
            1,
            false,
            plain.priority(),
            plain.computation(),
            plain.input(),
            null,
            0,
            new Origin(0, 5, false, null));
    assertThat(pools.offer(shipped, _ -> {})).isEmpty();
    STARTED.acquire();

    assertThat(windowAfter(3, SWEEP_NANOS)).isOne();
  }

  /** The clock of the sweeps races, so the tasks seem to get almost no CPU time. */
  @Test
  void tasksThatComputeOnABusyMachineGetNoHint() throws Exception {
    fill(1, new Compresses());
    var _ = windowAfter(20, SWEEP_NANOS);
    pools.cancel(Orders.key(0));
    STARTED.acquire();
    var _ = windowAfter(50, SWEEP_NANOS);

    assertThat(warnings).isEmpty();
  }
}
