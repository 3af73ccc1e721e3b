package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The blocking calls of a task after its cancellation. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CancelledTasksTest {

  /** The events of tasks, which run in this JVM. */
  private static final BlockingQueue<String> EVENTS = new LinkedBlockingQueue<>();

  private final LocalCluster cluster = Cusinart.local(1);
  private final KvsMap map = cluster.service(KvsClient.class).asMap();

  @BeforeAll
  void awaitStore() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(map::isEmpty);
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  /** Cancels a task when it has started, and returns how it has ended. */
  private String cancel(DistributedComputation<String, Boolean> task, String key)
      throws InterruptedException {
    var handle = cluster.engine().submit(task, key);
    assertThat(EVENTS.take()).isEqualTo("started");
    handle.cancel();
    return EVENTS.take();
  }

  private static boolean withLock(String lock, TaskContext task, Consumer<KvsMap> work) {
    KvsMap locks = task.service(KvsClient.class).asMap();
    locks.put(lock, "mine");
    String end = "returned";
    try {
      EVENTS.add("started");
      work.accept(locks);
    } catch (CancellationException _) {
      end = "cancelled";
    } finally {
      try {
        locks.computeIfPresent(lock, (_, owner) -> owner.equals("mine") ? null : owner);
      } finally {
        EVENTS.add(end);
      }
    }
    return true;
  }

  @Test
  void taskThatWaitsForAStageReleasesItsLock() throws InterruptedException {
    String end =
        cancel(
            (lock, task) -> withLock(lock, task, _ -> Stages.join(new CompletableFuture<>())), "a");

    assertThat(end).isEqualTo("cancelled");
    assertThat(map.get("a")).isNull();
  }

  @Test
  void taskThatPollsItsInterruptStatusReleasesItsLock() throws InterruptedException {
    String end = cancel((lock, task) -> withLock(lock, task, _ -> spinUntilInterrupted()), "b");

    assertThat(end).isEqualTo("returned");
    assertThat(map.get("b")).isNull();
  }

  private static void spinUntilInterrupted() {
    while (!Thread.currentThread().isInterrupted()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void loopOfCallsIsEndedAndReleasesItsLock() throws InterruptedException {
    String end =
        cancel((lock, task) -> withLock(lock, task, locks -> readWhileHeld(locks, lock)), "c");

    assertThat(end).isEqualTo("cancelled");
    assertThat(map.get("c")).isNull();
  }

  private static void readWhileHeld(KvsMap locks, String lock) {
    while (locks.containsKey(lock)) {
      Thread.onSpinWait();
    }
  }

  @Test
  void callWithoutAReplyIsEnded() throws InterruptedException {
    String end =
        cancel(
            (lock, task) ->
                withLock(lock, task, _ -> BlockingKvsClient.await(new CompletableFuture<>())),
            "d");

    assertThat(end).isEqualTo("cancelled");
    assertThat(map.get("d")).isNull();
  }
}
