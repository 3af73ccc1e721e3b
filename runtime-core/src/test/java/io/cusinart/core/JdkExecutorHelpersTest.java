package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import java.io.Serializable;
import java.security.PrivilegedAction;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses the cluster's executor with the JDK's wrappers and helpers for executors. */
@Tag("cluster")
@Timeout(60)
final class JdkExecutorHelpersTest {

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  private static final AtomicInteger RAN = new AtomicInteger();
  private static final CountDownLatch GATE = new CountDownLatch(1);

  private final ExecutorService executor = cluster.engine().asExecutorService();

  record Square(int of) implements Callable<Integer> {
    @Override
    public Integer call() {
      return of * of;
    }
  }

  record AtTheGate() implements Callable<Integer> {
    @Override
    public Integer call() throws InterruptedException {
      GATE.await();
      return -1;
    }
  }

  record Idle() implements Runnable {
    @Override
    public void run() {}
  }

  record ThreadName() implements PrivilegedAction<String>, PrivilegedExceptionAction<String> {
    @Override
    public String run() {
      return Thread.currentThread().getName();
    }
  }

  record Fails() implements Callable<Integer> {
    @Override
    public Integer call() {
      throw new IllegalStateException("no luck");
    }
  }

  record Lines() implements DistributedComputation<String, Stream<String>> {
    @Override
    public Stream<String> execute(String text, TaskContext task) {
      RAN.incrementAndGet();
      return text.lines();
    }
  }

  /** Not serializable here: neither a record nor allowed by name. */
  static final class Counted {}

  record Counts() implements DistributedComputation<String, Counted> {
    @Override
    public Counted execute(String text, TaskContext task) {
      RAN.incrementAndGet();
      return new Counted();
    }
  }

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(1);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void endExecutor() {
    executor.close();
  }

  @Test
  void completionServiceReturnsResultsInTheOrderOfCompletion() throws Exception {
    var service = new ExecutorCompletionService<Integer>(executor);
    var ended = new ArrayList<Integer>();
    service.submit(new AtTheGate());
    service.submit(new Square(3));
    ended.add(service.take().get());
    GATE.countDown();
    ended.add(service.take().get());

    assertThat(ended).containsExactly(9, -1);
    assertThat(service.poll()).isNull();
  }

  @Test
  void adaptersOfExecutorsRunTheirTasksOnTheCluster() throws Exception {
    var unsendable = new Counted();

    assertThat(executor.submit(Executors.callable(new Idle(), unsendable)).get())
        .isSameAs(unsendable);
    assertThat(
            executor.invokeAll(
                List.of(
                    Executors.callable(new Idle()),
                    Executors.callable((PrivilegedAction<?>) new ThreadName()),
                    Executors.callable((PrivilegedExceptionAction<?>) new ThreadName()))))
        .extracting(each -> String.valueOf(each.get()).replaceAll("-local.*", ""))
        .containsExactly("null", "cusinart-cpu", "cusinart-cpu");
  }

  @Test
  void completionServiceReturnsFailedTasks() throws Exception {
    var service = new ExecutorCompletionService<Integer>(executor);
    service.submit(new Fails());

    var failed = service.take();

    assertThatThrownBy(failed::get)
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(RuntimeFailure.ComputationFailed.class);
  }

  @Test
  void completionServiceRejectsTasksThatAreNotSerializable() {
    var service = new ExecutorCompletionService<Integer>(executor);

    assertThatThrownBy(() -> service.submit(() -> 5))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("is not Serializable");
  }

  @Test
  void lambdaWithASerializableCastIsExecuted() throws Exception {
    assertThat(executor.submit((Callable<Integer> & Serializable) () -> 5).get()).isEqualTo(5);
  }

  @Test
  void unconfigurableExecutorWrapperWorks() throws Exception {
    ExecutorService wrapped = Executors.unconfigurableExecutorService(executor);

    assertThat(wrapped.submit(new Square(4)).get()).isEqualTo(16);
    assertThat(wrapped.invokeAll(List.of(new Square(1), new Square(2)))).hasSize(2);
    assertThat(wrapped.invokeAny(List.of(new Square(5)))).isEqualTo(25);
  }

  @Test
  void localScheduledExecutorCanSubmitTasks() throws Exception {
    try (var timer = Executors.newSingleThreadScheduledExecutor()) {
      var later =
          timer.schedule(() -> executor.submit(new Square(6)).get(), 1, TimeUnit.MILLISECONDS);

      assertThat(later.get()).isEqualTo(36);
    }
  }

  /** Turns red when the task silently runs on this node, or is rejected without a cure. */
  @Test
  void tasksWrappedInLocalFuturesAreRejectedWithACure() {
    assertThatThrownBy(() -> CompletableFuture.supplyAsync(RAN::incrementAndGet, executor))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("TaskHandle.result()");
    assertThatThrownBy(() -> executor.execute(new FutureTask<>(RAN::incrementAndGet)))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("pass its Callable or Runnable to submit");
    assertThat(RAN).hasValue(0);
  }

  @Test
  void taskWithANonSerializableResultTypeIsRejectedBeforeItRuns() {
    assertThatThrownBy(() -> cluster.engine().submit(new Lines(), "a", Options.DEFAULT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("Lines is not serializable: class java.util.stream.Stream")
        .hasMessageEndingWith("send a list, made by its toList()");
    assertThatThrownBy(() -> cluster.engine().submit(new Counts(), "a", Options.DEFAULT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("Counted may not travel: it is not serializable; make it a record");
    assertThat(RAN).hasValue(0);
  }
}
