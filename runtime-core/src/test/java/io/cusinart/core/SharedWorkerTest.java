package io.cusinart.core;

import static io.cusinart.api.DistributedComputation.blocking;
import static io.cusinart.api.DistributedComputation.withCost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Two programs with thin clients use a worker of 16 threads. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class SharedWorkerTest {
  private static final int THREADS = 16;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @AutoClose private static final Cusinart WORKER = startWorker();
  @AutoClose private final Cusinart program = Cusinart.connect(WORKER.self().address());

  @RegisterExtension
  final LogRecorder warnings = new LogRecorder("io.cusinart.core.node.programs.ReceivedWarnings");

  /** Holds its thread, without making the pool grow, until a {@link Server} ends it. */
  record Calls(int port) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws IOException {
      try (var channel =
          SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
        return channel.read(ByteBuffer.allocate(1));
      }
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.HEAVY;
    }
  }

  /** The server that the tasks of one job call. */
  private static final class Server implements AutoCloseable {
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final List<SocketChannel> calls = new ArrayList<>();
    private final Thread job;

    Server(Cusinart program) throws IOException {
      listener
          .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200)
          .configureBlocking(false);
      var work = new Calls(listener.socket().getLocalPort());
      // With retries, no inputs are batched.
      job =
          Thread.ofVirtual()
              .uncaughtExceptionHandler((_, _) -> {})
              .start(() ->
                  program
                      .engine()
                      .mapAll(
                          work,
                          Collections.nCopies(500, 0),
                          Options.DEFAULT.withRetryOfFailures()));
    }

    int running() throws IOException {
      for (SocketChannel next = listener.accept(); next != null; next = listener.accept()) {
        calls.add(next);
      }
      return calls.size();
    }

    void endOldest(int count) throws IOException {
      for (int i = 0; i < count && !calls.isEmpty(); i++) {
        calls.removeFirst().close();
      }
    }

    @Override
    public void close() throws IOException {
      job.interrupt();
      listener.close();
      endOldest(calls.size());
    }
  }

  private static Cusinart startWorker() {
    NodeSettings settings = NodeSettings.defaults();
    var kernel = settings.kernel();
    return Cusinart.start(
        settings.withKernel(kernel.withExecution(kernel.execution().withCpuThreads(THREADS))),
        TestBuild.withCode("shipping = on"));
  }

  /** Four short tasks end for each long one, so turns would leave them two threads at most. */
  private void assertGetsItsShare(Cusinart second) throws IOException {
    try (var slow = new Server(program)) {
      await().atMost(PATIENCE).until(() -> slow.running() >= THREADS);
      try (var quick = new Server(second)) {
        for (int i = 0; i < 400 && quick.running() < THREADS / 2 - 1; i++) {
          (i % 5 == 0 ? slow : quick).endOldest(1);
          await()
              .atMost(PATIENCE)
              .pollInterval(Duration.ofMillis(5))
              .until(() -> slow.running() + quick.running() >= THREADS);
        }
        assertThat(quick.running()).isGreaterThanOrEqualTo(THREADS / 2 - 1);
      }
    }
  }

  @Test
  void secondProgramGetsItsShareOfTheThreads() throws IOException {
    try (Cusinart second = Cusinart.connect(WORKER.self().address())) {
      assertGetsItsShare(second);
    }
  }

  @Test
  void secondJobGetsItsShareOfTheThreads() throws IOException {
    assertGetsItsShare(program);
  }

  @Test
  void programWhoseTasksWaitForSocketsGetsAHint() throws IOException {
    assertGetsAHint(program);
  }

  @Test
  void programInsideTheWorkerGetsTheHintToo() throws IOException {
    assertGetsAHint(WORKER);
  }

  private void assertGetsAHint(Cusinart caller) throws IOException {
    try (var server = new Server(caller)) {
      await()
          .atMost(PATIENCE)
          .until(() -> {
            server.endOldest(server.running() / THREADS);
            return !warnings.lines().isEmpty();
          });
    }

    assertThat(warnings.lines())
        .singleElement()
        .asString()
        .contains("$Calls", "DistributedComputation.blocking(");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void programIsToldOfTheChildOfACancelledTaskButNotOfSharedOnes(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("pid");
    String source =
        """
        class Tool {
          static final Process SHARED = start();
          static Process start() {
            try { return new ProcessBuilder("cat").start(); }
            catch (java.io.IOException e) { throw new IllegalStateException(e); }
          }
        }
        Tool.SHARED.pid();
        PerWorker.of(() -> Tool.start()).get(task);
        Process own = Tool.start();
        java.nio.file.Files.writeString((java.nio.file.Path) input, "[" + own.pid() + "]");
        return own.waitFor();
        """;
    var task =
        program
            .engine()
            .submit(blocking(TestBuild.compile(directory, 0, source).useOn(program)), file);
    await().atMost(PATIENCE).until(() -> file.toFile().length() > 0);
    task.cancel();

    await().atMost(PATIENCE).until(() -> !warnings.lines().isEmpty());
    assertThat(warnings.lines())
        .singleElement()
        .asString()
        .contains("child process " + Files.readString(file));
  }

  @Test
  void lambdaDeclaresItsCostAndOnlyItsBodyIsSent() {
    DistributedComputation<Integer, Boolean> body =
        (_, _) ->
            Thread.currentThread().isVirtual()
                && StackWalker.getInstance()
                    .walk(frames ->
                        frames.noneMatch(
                            each -> each.getClassName().endsWith("CostedComputation")));
    var declared = blocking(withCost(ComputationCost.HEAVY, body));
    var task = program.engine().submit(declared, 0);

    assertThat(task.join()).isTrue();
    assertThat(task.explain().declaredCpu()).isEqualTo(Duration.ofSeconds(10));
    assertThat(program.engine().mapAll(declared, List.of(1, 2))).containsExactly(true, true);
    try (var shared = program.engine().submitShared(declared, 0)) {
      assertThat(shared.get()).isTrue();
    }
    assertThat(
            program
                .engine()
                .submit((_, parent) -> parent.engine().submit(declared, 0).join(), 0)
                .join())
        .isTrue();
  }
}
