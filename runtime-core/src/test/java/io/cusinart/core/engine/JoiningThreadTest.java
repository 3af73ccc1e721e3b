package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests which threads complete a task that is joined, and that the application cannot tell. */
@Tag("cluster")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JoiningThreadTest {

  private static final String COMPLETION_THREAD = "cusinart-completion";
  private static final Map<String, CountDownLatch> GATES = new ConcurrentHashMap<>();

  /** Lists the threads that have called its constructor. */
  record Decoded(String thread, boolean interrupted) {
    Decoded {
      thread += " " + Thread.currentThread().getName();
      interrupted |= Thread.currentThread().isInterrupted();
    }
  }

  /** Returns its input once the gate is open. */
  record Gated<T>(String name) implements DistributedComputation<T, T> {
    @Override
    public T execute(T input, TaskContext task) throws InterruptedException {
      gate(name).await();
      return input;
    }
  }

  private final Cusinart node = Cusinart.start(NodeSettings.defaults());
  private final Cusinart client = Cusinart.connect(node.self().address());

  @AfterAll
  void stop() {
    client.close();
    node.close();
  }

  private static CountDownLatch gate(String name) {
    return GATES.computeIfAbsent(name, _ -> new CountDownLatch(1));
  }

  private <T> TaskHandle<T> submit(String gate, T input) {
    return client.engine().submit(new Gated<T>(gate), input);
  }

  /** Returns when another thread waits in the call. */
  private static <T> Future<T> startWaiting(Callable<T> call) {
    var result = new FutureTask<>(call);
    Thread thread = Thread.ofPlatform().daemon().start(result);
    await().atMost(Duration.ofMinutes(1)).until(() -> thread.getState() == Thread.State.WAITING);
    return result;
  }

  private <T> T joinInterruptedWithAnotherLoader(String gate, T input) throws Exception {
    TaskHandle<T> task = submit(gate, input);
    Future<T> joined =
        startWaiting(() -> {
          Thread self = Thread.currentThread();
          self.setContextClassLoader(ClassLoader.getPlatformClassLoader());
          self.interrupt();
          T value = task.join();
          assertThat(Thread.interrupted()).isTrue();
          assertThat(self.getContextClassLoader()).isSameAs(ClassLoader.getPlatformClassLoader());
          return value;
        });
    gate(gate).countDown();
    return joined.get();
  }

  @Test
  void joinKeepsTheInterruptStatusAndTheClassLoader() throws Exception {
    assertThat(joinInterruptedWithAnotherLoader("number", 7L)).isEqualTo(7L);
    assertThat(joinInterruptedWithAnotherLoader("text", "x".repeat(5_000))).hasSize(5_000);
  }

  @Test
  void constructorsOfResultsRunOnACompletionThread() throws Exception {
    var input = new Decoded("", false);

    assertThat(
            List.of(
                joinInterruptedWithAnotherLoader("record", input),
                joinInterruptedWithAnotherLoader("list", List.of(input)).getFirst()))
        .allMatch(each -> each.thread().endsWith(COMPLETION_THREAD) && !each.interrupted());
  }

  @Test
  void aCallbackThatIsAddedDuringAJoinMayBlock() throws Exception {
    TaskHandle<Integer> task = submit("callback", 1);
    Future<Integer> joined = startWaiting(task::join);
    var thread = new CompletableFuture<String>();
    var resume = new CompletableFuture<Boolean>();
    var _ =
        task.result()
            .thenRun(() -> {
              thread.complete(Thread.currentThread().getName());
              resume.join();
            });
    gate("callback").countDown();

    try {
      assertThat(thread.get()).isEqualTo(COMPLETION_THREAD);
      assertThat(joined.get()).isEqualTo(1);
      assertThat(submit("callback", 2).result().toCompletableFuture().get()).isEqualTo(2);
    } finally {
      resume.complete(true);
    }
  }

  @Test
  void allJoiningThreadsAndLaterStagesGetTheValue() throws Exception {
    TaskHandle<Integer> task = submit("several", 1);
    Future<Integer> first = startWaiting(task::join);
    Future<Integer> second = startWaiting(task::join);
    gate("several").countDown();

    assertThat(List.of(first.get(), second.get())).containsOnly(1);
    assertThat(task.result()).isCompletedWithValue(1);
    assertThat(task.outcome()).isCompleted();
  }

  @Test
  void aTimeoutAndACancellationEndAJoin() {
    Options brief = Options.DEFAULT.withTimeout(Duration.ofMillis(50));
    assertThatThrownBy(client.engine().submit(new Gated<Integer>("closed"), 1, brief)::join)
        .hasMessageContaining("DEADLINE");

    TaskHandle<Integer> task = submit("closed", 1);
    Future<Integer> joined = startWaiting(task::join);
    assertThat(task.cancel()).isTrue();
    assertThatThrownBy(joined::get).hasCauseInstanceOf(CancellationException.class);
  }
}
