package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.internal.ChangeTracker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which a running worker gets the changes that it has missed. */
final class RepairRulesTest extends LargeStateFixture {

  RepairRulesTest(@TempDir Path folder) {
    super(folder);
  }

  @Test
  void workersRepairFromEachOtherWhenOneIsRemoved() {
    incrementUnseenByWorker2();

    replicas.kill(0);
    pass(5_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void periodicComparisonBypassesABrokenLink() {
    replicas.node(0).suspect();
    incrementUnseenByWorker2();

    pass(60_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void workerThatRejoinsPassesOnWhatOnlyItHas() {
    receiveFromAKilledWorker(1, IN_MEMORY);
    replicas.node(1).remove();
    pass(1_000);

    replicas.node(1).rejoin();
    pass(2_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void workerThatRejoinsFetchesWhatItHasMissedFromEachWorker() {
    int added = replicas.add();
    pass(1_000);
    receiveFromAKilledWorker(1, IN_MEMORY);
    receiveFromAKilledWorker(added, ON_DISK);
    refuse(_ -> true);
    replicas.node(2).remove();
    pass(1_000);

    refuse(each -> each.from() != 2);
    replicas.node(2).rejoin();
    pass(2_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
    assertThat(counts(2, ON_DISK)).containsExactly(1L);
  }

  private void receiveFromAKilledWorker(int worker, Replica.Location name) {
    var builder = new DeltaBuilder(Bucket.EMPTY, new DeltaBuilder.Author(7, 0, "killed", 0, 0));
    builder.increment(counter(name), 1);
    replicas.get(worker).slotOf(name.name(), name.durable()).join(builder.delta());
  }

  @Test
  void refusedChangesAreSentAgain() {
    incrementUnseenByWorker2();

    refuse(_ -> false);
    pass(2_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void gapIsClosedAndThenAnnouncedAsStable() {
    ChangeTracker writer = replicas.get(0).changes();
    increment(0, IN_MEMORY);

    replicas.get(0).log().discard();
    replicas.get(0).log().addGap();
    pass(2_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
    assertThat(replicas.get(2).changes().stable(writer.writer())).isEqualTo(writer.lastChange());
  }

  @Test
  void gapThatOpensDuringARepairIsClosedWithoutAnotherMessage() {
    var slowRead = new CompletableFuture<Void>();
    replicas.intercept(
        each -> isRead(each) ? slowRead.thenCompose(_ -> each.serve()) : each.serve());
    for (Replica.Location name : List.of(ON_DISK, IN_MEMORY)) {
      increment(0, name);
      replicas.get(0).log().discard();
      replicas.get(0).log().addGap();
      pass(500);
    }

    replicas.withholdChanges((_, _) -> true);
    slowRead.complete(null);
    pass(1_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 40_000})
  void durableWriteIsConfirmedOnlyWhenItIsStored(int bytes) {
    replicas.setDelays(Duration.ZERO, Duration.ofMillis(500));
    for (int i = 0; i < 5; i++) {
      put(ON_DISK, bytes, Consistency.all(Duration.ofSeconds(5)));

      assertStoredByWorker2();
    }
  }

  @Test
  void receivedChangeIsStored() {
    increment(0, ON_DISK);
    pass(1_000);

    assertStoredByWorker2();
  }

  private void assertStoredByWorker2() {
    assertThat(replicas.disk(2))
        .containsEntry(BucketId.of(ON_DISK.name(), true), replicas.get(0).bucketOf(ON_DISK));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void majorityIsReachedWithoutAWorkerThatHangs(int hanging) {
    ignore(each -> each.to() == hanging);

    put(IN_MEMORY, 1, Consistency.majority(Duration.ofSeconds(1)));

    assertThat(replicas.get(3 - hanging).bucketOf(IN_MEMORY).size()).isOne();
  }

  private CompletableFuture<Boolean> catchUpWith(ChangeTracker writer) {
    return replicas
        .get(2)
        .changes()
        .catchUp(writer.writer(), writer.lastChange())
        .toCompletableFuture();
  }

  @Test
  void catchUpDoesNotWaitForTheNextBatch() {
    increment(0, IN_MEMORY);

    CompletableFuture<Boolean> arrived = catchUpWith(replicas.get(0).changes());
    pass(20);

    assertThat(arrived).isCompletedWithValue(true);
  }

  @Test
  void catchUpEndsWhenTheWriterIsSilent() {
    incrementUnseenByWorker2();

    CompletableFuture<Boolean> arrived = catchUpWith(replicas.get(0).changes());
    pass(2_000);

    assertThat(arrived).isCompletedWithValue(false);
  }

  @Test
  void catchUpWithAWriterThatIsNoMemberAsksTheOthers() {
    incrementUnseenByWorker2();

    cluster.await(replicas.get(2).changes().catchUp(-1, 1));

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void workerReadsFromAMajorityBeforeTheClusterIsResized() {
    incrementUnseenByWorker2();

    CompletionStage<Void> read = replicas.lifecycle(2).catchUp();
    pass(1_000);

    assertThat(read).isCompleted();
    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void expiredCountOfAKilledWorkerIsDroppedAfterAComparison() {
    update(
        0,
        IN_MEMORY,
        Consistency.local(),
        Optional.of(Duration.ofSeconds(2)),
        builder -> builder.increment(counter(IN_MEMORY), 1));
    pass(1_000);
    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);

    replicas.kill(0);
    pass(20_000);

    assertThat(counts(2, IN_MEMORY)).isEmpty();
  }

  @Test
  void changeThatIsTooLargeForTheLogArrivesBehindASmallOne() {
    increment(0, ON_DISK);
    replicas.get(0).log().seal();
    put(IN_MEMORY, PeerWire.PART_BYTES + 1, Consistency.local());
    pass(2_000);

    assertThat(replicas.get(2).bucketOf(IN_MEMORY).size()).isOne();
  }

  @Test
  void changeIsNotStableWhileAWorkerRepairsItsGap() {
    ignore(each -> each.from() == 2 && isRead(each));
    ChangeTracker writer = replicas.get(0).changes();
    increment(0, IN_MEMORY);
    replicas.get(0).log().discard();
    replicas.get(0).log().addGap();
    pass(1_000);

    assertThat(counts(2, IN_MEMORY)).isEmpty();
    assertThat(writer.stable(writer.writer())).isLessThan(writer.lastChange());
  }

  @Test
  void majorityGrowsWithWorkersBeyondTheConfiguredSize() {
    replicas.add();
    replicas.add();
    pass(2_000);
    ignore(each -> each.to() > 1);

    assertThatThrownBy(() -> put(IN_MEMORY, 1, Consistency.majority(Duration.ofSeconds(1))))
        .hasStackTraceContaining("Indeterminate");
  }
}
