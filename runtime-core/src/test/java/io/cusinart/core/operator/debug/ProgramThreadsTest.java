package io.cusinart.core.operator.debug;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.operator.debug.ProgramThreads.Shown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProgramThreadsTest {
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();
  private final List<Thread> started = new ArrayList<>();
  private final Object monitor = new Object();
  private final ReentrantLock lock = new ReentrantLock();

  @AfterEach
  void endThreads() throws InterruptedException {
    release.complete(true);
    for (Thread each : started) {
      each.join();
    }
  }

  private Thread start(Thread.Builder builder, Thread.State awaited, Runnable action) {
    Thread thread = builder.start(action);
    started.add(thread);
    await().atMost(Duration.ofMinutes(1)).until(() -> thread.getState() == awaited);
    return thread;
  }

  private void withMonitor() {
    synchronized (monitor) {
      release.join();
    }
  }

  private void withLock() {
    lock.lock();
    try {
      release.join();
    } finally {
      lock.unlock();
    }
  }

  private static List<Shown> inspect(Thread task) {
    var threads =
        new ProgramThreads(
            Map.of(task.threadId(), "t-1-1"),
            LockOwners.find(task.isVirtual() ? List.of(task) : List.of()));
    ThreadDump.forEach(threads::add);
    return threads.toList();
  }

  private static void assertThatTaskWaitsFor(Thread task, Thread holder, String method) {
    String name = "virtual thread #%s \"holder\"".formatted(holder.threadId());
    List<Shown> shown = inspect(task);
    assertThat(shown).extracting(Shown::name, Shown::holder).contains(tuple("t-1-1", name));
    assertThat(shown)
        .filteredOn(each -> each.name().equals(name))
        .flatMap(Shown::frames)
        .anyMatch(frame -> frame.contains(method));
  }

  @Test
  void theVirtualThreadThatHoldsAMonitorIsNamed() {
    Thread holder =
        start(Thread.ofVirtual().name("holder"), Thread.State.WAITING, this::withMonitor);
    Thread task = start(Thread.ofPlatform(), Thread.State.BLOCKED, this::withMonitor);

    assertThatTaskWaitsFor(task, holder, "withMonitor");
  }

  @Test
  void theOwnerOfALockIsNamedAlthoughBothThreadsAreVirtual() {
    Thread holder = start(Thread.ofVirtual().name("holder"), Thread.State.WAITING, this::withLock);
    Thread task = start(Thread.ofVirtual(), Thread.State.WAITING, this::withLock);

    assertThatTaskWaitsFor(task, holder, "withLock");
    assertThat(lock.getQueueLength()).isOne();
  }

  @Test
  void alikeThreadsOfAProgramAreShownOnceAndThoseOfTheRuntimeNotAtAll() {
    var threads = new ProgramThreads(Map.of(), Map.of());
    for (int id = 1; id <= 5_000; id++) {
      List<String> frames =
          List.of(id % 2 == 0 ? "App.poll(App.java:3)" : "io.netty.Loop.run(Loop.java:1)");
      threads.add(new ThreadDump.Entry(id, "", true, "WAITING", "Future@" + id, List.of(), frames));
    }

    assertThat(threads.toList())
        .containsExactly(
            new Shown(
                "virtual thread #2", 2_500, "waiting", "", "", List.of("App.poll(App.java:3)")));
  }
}
