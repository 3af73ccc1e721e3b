package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Cusinart;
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
  void inMemoryEntitiesAreNeverDue() {
    var inMemory = entities.inMemory("volatile", Alarm.initial());

    assertThatThrownBy(() -> inMemory.runWhenDue(_ -> {}))
        .hasMessageContaining("runWhenDue needs stored entities");
  }
}
