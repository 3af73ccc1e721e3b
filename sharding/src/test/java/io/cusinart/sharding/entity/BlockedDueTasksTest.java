package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.DueEntitiesTest.Alarm;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests tasks for due entities that block, on an embedded worker. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class BlockedDueTasksTest {

  private final Cusinart node = Cusinart.start(NodeSettings.defaults().withPort(0));
  private final Entities entities =
      Entities.open(node.services(), ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)));
  private final EntityType<String, String> alarms = entities.stored("alarm", Alarm.initial());
  private final Semaphore started = new Semaphore(0);
  private final Semaphore interrupted = new Semaphore(0);

  @RegisterExtension final LogRecorder log = new LogRecorder(DueWork.class.getName());

  @AfterEach
  void closeNode() {
    node.close();
  }

  private void makeDue(String id) {
    alarms.ask(id, Instant.EPOCH.toString()).join();
  }

  private void block() {
    started.release();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      interrupted.release();
    }
  }

  @Test
  void blockedTasksHoldUpNoOthersAndPassToAnotherCallerOnClose() throws InterruptedException {
    IntStream.range(0, 12).forEach(i -> makeDue("a" + i));
    try (var _ = alarms.runWhenDue(ChronoUnit.FOREVER.getDuration(), _ -> block())) {
      started.acquire(12);
    }
    interrupted.acquire(12);

    alarms.runWhenDue(Duration.ofDays(1), _ -> block());
    started.acquire();
    entities.close();
    interrupted.acquire();
  }

  @Test
  void timeoutRetriesATaskUnlessItsThreadStillRuns() throws InterruptedException {
    makeDue("deaf");
    makeDue("interruptible");
    var threads = new AtomicInteger();
    var released = new CompletableFuture<Boolean>();
    DueTask task =
        due -> {
          if (due.id().equals("deaf")) {
            threads.incrementAndGet();
            released.join();
          } else {
            block();
          }
        };
    try (var _ = alarms.runWhenDue(Duration.ofMillis(500), task)) {
      interrupted.acquire(2);
      assertThat(threads).hasValueLessThanOrEqualTo(1);
    } finally {
      released.complete(true);
    }
  }

  @Test
  void entitiesBeyondTheConcurrencyAreLeftToOtherCallers() throws InterruptedException {
    IntStream.range(0, 12).forEach(i -> makeDue("a" + i));
    var others = new Semaphore(0);
    alarms.runWhenDue(3, Duration.ofDays(1), _ -> block());
    started.acquire(3);
    alarms.runWhenDue(
        1,
        due -> {
          alarms.ask(due.id(), "").join();
          others.release();
        });
    others.acquire(9);

    assertThat(started.availablePermits()).isZero();
    assertThatThrownBy(() -> alarms.runWhenDue(0, _ -> {}))
        .hasMessage("the concurrency of runWhenDue must be at least 1 but is 0");
  }

  @Test
  void exceptionOfATaskIsLogged() {
    makeDue("a");
    alarms.runWhenDue(due -> alarms.ask(due.id(), "noon").join());

    await().forever().until(() -> log.lines().size() >= 2);
    assertThat(log.lines()).anyMatch(line -> line.contains("has thrown an exception"));
  }

  @Test
  void tasksThatFailBecauseTheNodeClosesAreNotLogged() throws InterruptedException {
    IntStream.range(0, 8).forEach(i -> makeDue("a" + i));
    alarms.runWhenDue(due -> {
      started.release();
      while (alarms.exists(due.id()).join()) {
        makeDue(due.id());
      }
    });
    started.acquire(8);
    node.close();

    assertThat(log.lines()).noneMatch(line -> line.contains("has thrown an exception"));
  }

  @Test
  void inMemoryEntitiesAreNeverDue() {
    var inMemory = entities.inMemory("volatile", Alarm.initial());

    assertThatThrownBy(() -> inMemory.runWhenDue(_ -> {}))
        .hasMessageContaining("runWhenDue needs stored entities");
  }
}
