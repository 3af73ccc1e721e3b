package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotValue.Count;
import io.cusinart.state.crdt.EntryKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no worker has a count twice while it moves to another dot. */
final class MovedCountsTest {
  private static final String NAME = "stock";
  private static final Optional<Duration> MINUTE = Optional.of(Duration.ofMinutes(1));

  @TempDir private Path folder;
  private long nowMillis = 1_800_000_000_000L;
  private long incarnations;
  private final TestWorker peer = start(Optional.empty());

  private TestWorker start(Optional<Path> data) {
    nowMillis++;
    return new TestWorker(++incarnations, data, () -> Instant.ofEpochMilli(nowMillis));
  }

  private TestWorker restart() {
    TestWorker worker = start(Optional.of(folder));
    worker.repairFrom(peer);
    worker.replica.slotsOfEarlierRuns().forEach(worker.replica::adoptEarlierRuns);
    worker.replica.retired().fold();
    return worker;
  }

  private static BucketSlot slotOf(TestWorker worker) {
    return worker.replica.slotOf(NAME, false);
  }

  /** Gives the peer the delta of one change, and none of the worker's earlier ones. */
  private void overtake(TestWorker worker, Runnable change) {
    slotOf(worker).takeUnsent();
    change.run();
    slotOf(peer).join(slotOf(worker).takeUnsent());
  }

  private void countAndLeave(long by, TestWorker heir) {
    TestWorker leaving = start(Optional.empty());
    leaving.increment(NAME, by);
    peer.repairFrom(leaving);
    leaving.replica.retired().includeOwn();
    leaving.passCountsTo(heir);
  }

  @Test
  void workerThatIsKilledAfterTheFirstIncrementOfEachRunCountsExactly() {
    for (int run = 1; run <= 5; run++) {
      TestWorker worker = restart();
      overtake(worker, () -> worker.increment(NAME, 1));
      assertThat(peer.sum(NAME)).isEqualTo(run);
    }

    peer.repairFrom(restart());
    assertThat(peer.sum(NAME)).isEqualTo(5);
    assertThat(peer.counts(NAME)).hasSize(1);
  }

  @Test
  void countsOfEarlierRunsArePassedOnOnlyByTheLastRun() {
    for (int run = 1; run <= 3; run++) {
      TestWorker worker = restart();
      worker.increment(NAME, 1);
      peer.repairFrom(worker);
      assertThat(worker.replica.retired().release().replicas()).isZero();
    }
    TestWorker drained = restart();
    drained.increment(NAME, 1);
    drained.replica.retired().includeOwn();
    drained.passCountsTo(peer);
    peer.replica.retired().fold();

    assertThat(peer.sum(NAME)).isEqualTo(4);
    assertThat(peer.counts(NAME)).hasSize(1);
  }

  @Test
  void incrementOfARestoredCountRemovesItsFormerDot() {
    TestWorker worker = start(Optional.empty());
    worker.increment(NAME, 100, MINUTE);
    peer.repairFrom(worker);
    slotOf(worker).join(Bucket.EMPTY.withContext(worker.bucket(NAME).context()));

    overtake(worker, () -> worker.increment(NAME, 1, MINUTE));

    assertThat(peer.sum(NAME)).isEqualTo(101);
  }

  @Test
  void correctedSumRemovesThePartsOfEarlierFolds() {
    TestWorker heir = start(Optional.empty());
    countAndLeave(100, heir);
    countAndLeave(100, heir);
    heir.replica.retired().fold();
    TestWorker last = start(Optional.empty());
    last.increment(NAME, 1);
    TestWorker deleter = start(Optional.empty());
    deleter.repairFrom(last);
    deleter.delete(NAME);
    last.replica.retired().includeOwn();
    last.passCountsTo(heir);
    heir.replica.retired().fold();

    overtake(heir, () -> deleter.sendTo(heir));

    assertThat(peer.sum(NAME)).isEqualTo(200);
  }

  @Test
  void durableCopyOfASumReplacesTheCopiesOfItsParts() {
    var key = new EntryKey(NAME, 2);
    var durable = new Replica(true, Optional.empty(), "d", () -> Instant.ofEpochMilli(nowMillis));
    countAndLeave(1, peer);
    countAndLeave(10, peer);
    for (int round = 0; round < 2; round++) {
      durable.slotOf(NAME, false).join(peer.bucket(NAME));
      durable.mergeFromMemory(key);
      peer.replica.retired().fold();
    }

    assertThat(durable.bucketOf(NAME, true).get(key).orElseThrow().writes())
        .extracting(each -> ((Count) each.content()).value())
        .containsExactly(11L);
  }
}
