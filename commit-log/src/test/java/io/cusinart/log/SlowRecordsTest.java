package io.cusinart.log;

import static io.cusinart.api.DistributedComputation.blocking;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A processor on a real node, whose tasks share the test's static fields. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SlowRecordsTest {

  private static final int RECORDS = 1_200;
  private static final int KEYS = 50;
  private static final CountDownLatch OTHER_KEYS = new CountDownLatch(RECORDS - RECORDS / KEYS);
  private static final Queue<Long> ENDED = new ConcurrentLinkedQueue<>();
  private static final Semaphore EVENTS = new Semaphore(0);

  private final LocalCluster cluster = Cusinart.local(1);
  private final CommitLogs logs = cluster.service(CommitLogs.class);

  @BeforeAll
  void awaitService() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> !logs.list().isEmpty());
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private ConsumerGroup groupOf(String name, int records) {
    CommitLog log = logs.create(name);
    Stages.join(
        log.append(
            IntStream.range(0, records)
                .mapToObj(i -> CommitLogRecord.of(("key" + i % KEYS).getBytes(UTF_8), null))
                .toList()));
    return log.group("g").inKeyOrder();
  }

  /** The first record ends only after all records of the other keys. */
  private record AwaitOtherKeys() implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord record, TaskContext task) throws InterruptedException {
      if (record.offset() == 0) {
        OTHER_KEYS.await();
      }
      ENDED.add(record.offset());
      OTHER_KEYS.countDown();
      return "";
    }
  }

  @Test
  void slowRecordHoldsBackOnlyItsKeyAlsoBeyondItsPage() {
    try (var processor =
        groupOf("slow", RECORDS).process(cluster.engine(), blocking(new AwaitOtherKeys()))) {
      processor.awaitEnd();
    }

    assertThat(ENDED).hasSize(RECORDS);
    for (int key : IntStream.range(0, KEYS).toArray()) {
      assertThat(ENDED.stream().filter(each -> each % KEYS == key).toList()).isSorted();
    }
  }

  /** Reports its start and its cancellation. */
  private record Hang() implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord record, TaskContext task) throws InterruptedException {
      EVENTS.release();
      try {
        new CountDownLatch(1).await();
        return "";
      } finally {
        EVENTS.release();
      }
    }
  }

  @Test
  void closeCancelsTheRunningRecordsAndCommitsNoneOfThem() throws InterruptedException {
    ConsumerGroup group = groupOf("hanging", 2);

    try (var _ = group.process(cluster.engine(), blocking(new Hang()))) {
      EVENTS.acquire(2);
    }

    EVENTS.acquire(2);
    assertThat(Stages.join(group.position()).offset()).isZero();
  }

  @Test
  void computationThatNoJobTakesStopsTheProcessor() {
    var random = new Random(1);

    try (var processor =
        groupOf("refused", 1).process(cluster.engine(), (_, _) -> random.nextInt())) {
      assertThatThrownBy(processor::awaitEnd)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("Random");
    }
  }
}
