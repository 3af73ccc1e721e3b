package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which a starting worker gets the state, and passes on that of its disk. */
final class StartRulesTest extends LargeStateFixture {

  private int polls;

  StartRulesTest(@TempDir Path folder) {
    super(folder);
  }

  private void restart(int worker) {
    replicas.kill(worker);
    pass(5_000);
    replicas.start(worker);
  }

  private boolean isReady(int worker) {
    return replicas.node(worker).healthIssues().isEmpty();
  }

  private CompletableFuture<Void> learned(int worker) {
    return replicas.lifecycle(worker).learned().toCompletableFuture();
  }

  @Test
  void writeThatOnlyTheDiskHasReachesTheOthers() {
    increment(0, ON_DISK);

    restart(0);
    assertThat(counts(2, ON_DISK)).isEmpty();
    pass(2_000);

    assertThat(counts(2, ON_DISK)).containsExactly(1L);
  }

  @Test
  void eachBucketIsReadOnceAndWithoutDelay() {
    var reads = new AtomicInteger();
    replicas.intercept(each -> {
      reads.addAndGet(isRead(each) ? 1 : 0);
      return each.serve();
    });
    cluster.setLatency(Duration.ofMillis(2), Duration.ofMillis(2));

    int added = replicas.add();
    pass(500);

    assertThat(learned(added)).isCompleted();
    assertThat(reads).hasValue(1);
  }

  @Test
  void repairDoesNotWaitLongForOneThatHangs() {
    increment(0, IN_MEMORY);
    pass(1_000);
    replicas.kill(2);
    replicas.eraseSaved(2);
    replicas.node(1).suspect();
    ignore(each -> each.to() == 0 && isRead(each));
    replicas.start(2);
    pass(500);

    replicas.node(1).trust();
    pass(7_000);

    ChangeExchange exchange = replicas.lifecycle(2).exchange().orElseThrow();
    assertThat(exchange.link(replicas.node(1).peer().incarnation()).orElseThrow().repair().rounds())
        .isPositive();
  }

  @Test
  void workerLearnsFromAMajorityButIsNotReadyWhileAnotherHangs() {
    ignore(each -> each.to() == 0);

    restart(2);
    pass(4_000);

    assertThat(learned(2)).isCompleted();
    assertThat(isReady(2)).isFalse();
  }

  @Test
  void bucketThatACallWaitsForIsFetchedFirst() {
    ignore(each -> !isRead(each));
    restart(2);

    CompletionStage<Void> opened = replicas.get(2).opened(IN_MEMORY.name());
    pass(500);

    assertThat(opened).isCompleted();
  }

  @Test
  void workerWithoutAMajorityServesItsOwnStateAfterFiveSeconds() {
    ignore(_ -> true);
    restart(2);

    CompletionStage<Void> opened = replicas.get(2).opened(IN_MEMORY.name());
    pass(4_000);
    assertThat(opened).isNotDone();
    pass(2_000);

    assertThat(opened).isCompleted();
  }

  @Test
  void workerThatRunsNoStateDoesNotPreventReadiness() {
    refuse(each -> each.to() == 1);

    restart(2);
    pass(10_000);

    assertThat(isReady(2)).isTrue();
  }

  @Test
  void workerThatWasSuspectedAtTheStartIsAskedLater() {
    replicas.node(0).suspect();
    replicas.node(1).suspect();
    restart(2);
    pass(1_000);
    assertThat(isReady(2)).isFalse();

    replicas.node(1).trust();
    pass(1_000);

    assertThat(isReady(2)).isTrue();
  }

  @Test
  void countsOfEarlierRunsAreFoldedOnlyWhenAllWorkersHaveReplied() {
    increment(1, IN_MEMORY);
    pass(1_000);
    restart(1);
    pass(1_000);
    increment(1, IN_MEMORY);
    pass(1_000);

    refuse(each -> each.to() == 0);
    restart(1);
    pass(3_000);
    assertThat(counts(1, IN_MEMORY)).containsExactly(1L, 1L);
    refuse(_ -> false);
    pass(10_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(2L);
  }

  /** Leaves a write on worker 0 alone, as if worker 1 had confirmed it and then lost its copy. */
  private void restartWorkerThatHadTheSecondCopy() {
    ignore(each -> !isRead(each));
    increment(0, IN_MEMORY);
    restart(1);
    Duration slow = Duration.ofMillis(50);
    cluster.setLatency(replicas.node(0), replicas.node(1), slow, slow);
    cluster.setLatency(replicas.node(0), replicas.node(2), slow, slow);
    pass(300);
  }

  @Test
  void startingWorkerReadsFromMoreThanAMajority() {
    restartWorkerThatHadTheSecondCopy();

    cluster.await(replicas.get(1).opened(IN_MEMORY.name()));

    assertThat(counts(1, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void readThatReachesAStartingWorkerAlsoAsksTheOthers() {
    restartWorkerThatHadTheSecondCopy();
    Replica replica = replicas.get(2);

    cluster.await(
        replica.reader().fetch(replica.slotOf(IN_MEMORY.name(), false), StateTransfer.MAJORITY));

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  /** Starts a further fetch on worker 2, which the test can observe. */
  private InitialFetch fetch(Consistency enough) {
    Optional<ChangeExchange> exchange = replicas.lifecycle(2).exchange();
    var fetch =
        new InitialFetch(
            replicas.get(2),
            replicas.services(2).membership(),
            () -> {
              polls++;
              return exchange;
            });
    fetch.start(exchange.orElseThrow(), enough);
    return fetch;
  }

  private void assertPollingHasEnded() {
    polls = 0;
    pass(1_000);
    assertThat(polls).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tasksWaitForArrivingBucketsOnlyUntilEachWorkerWasReadOnce(boolean wasRead) {
    openSlowGap();
    if (!wasRead) {
      restart(2);
    }
    InitialFetch fetch = fetch(StateTransfer.MAJORITY);

    pass(3_000);

    assertThat(fetch.transferred().toCompletableFuture().isDone()).isEqualTo(wasRead);
  }

  @Test
  void workerWithAnEmptyDiskAnnouncesNoChangeAndStopsPolling() {
    fetch(StateTransfer.MAJORITY);
    pass(500);

    assertThat(replicas.get(2).log().lastChange()).isZero();
    assertPollingHasEnded();
  }

  @Test
  void startIsOverOnceAMajorityHasRepliedAndPollingEndsWithTheReplica() {
    ignore(each -> each.to() == 0);
    restart(2);
    InitialFetch fetch = fetch(StateTransfer.MAJORITY);
    pass(4_000);
    assertThat(fetch.isDone()).isFalse();
    assertThat(fetch.isStarting()).isFalse();

    replicas.get(2).close();
    pass(100);
    assertPollingHasEnded();
  }

  @Test
  void onlyWorkerOfThreeHasNothingToFetchAndServesItsOwnState() {
    replicas.kill(0);
    replicas.kill(1);
    restart(2);
    InitialFetch fetch = fetch(StateTransfer.MAJORITY);
    CompletionStage<Void> opened = replicas.get(2).opened(IN_MEMORY.name());

    pass(6_000);

    assertThat(fetch.isStarting()).isFalse();
    assertThat(opened).isCompleted();
    assertPollingHasEnded();
  }

  @Test
  void countsOfEarlierRunsAreFoldedAtOnceButOnlyIfTheSizeOfTheClusterIsKnown() {
    increment(2, IN_MEMORY);
    pass(1_000);
    restart(2);
    pass(1_000);
    increment(2, IN_MEMORY);
    pass(1_000);
    refuse(each -> each.to() == 0);
    restart(2);
    // The worker's own fetch now pauses for several seconds.
    pass(20_100);
    refuse(_ -> false);

    fetch(StateTransfer.ALL);
    pass(1_000);
    assertThat(counts(2, IN_MEMORY)).containsExactly(1L, 1L);

    fetch(StateTransfer.MAJORITY);
    pass(50);
    assertThat(counts(2, IN_MEMORY)).containsExactly(2L);
  }
}
