package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.LogRecorder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule by which a worker that stops passes on its state and its counts. */
final class HandoverRulesTest extends LargeStateFixture {

  @RegisterExtension final LogRecorder log = new LogRecorder(ReplicationLifecycle.class.getName());

  HandoverRulesTest(@TempDir Path folder) {
    super(folder);
  }

  private void assertLeavesWithin(int worker, long millis) {
    CompletableFuture<Void> left = replicas.stop(worker);
    pass(millis);
    assertThat(left).isCompleted();
  }

  private void countAndDrain(int worker) {
    increment(worker, IN_MEMORY);
    cluster.await(replicas.node(worker).handOver());
    cluster.await(replicas.stop(worker));
  }

  /** Returns the workers that are offered the counts of worker 0. */
  private List<Integer> heirsWith(
      Function<SimulatedReplicas.Arrival, CompletionStage<ReplicaReply>> answer) {
    var heirs = new ArrayList<Integer>();
    replicas.intercept(each -> {
      if (isOffer(each)) {
        heirs.add(each.to());
      }
      return answer.apply(each);
    });
    countAndDrain(0);
    pass(100);
    return heirs;
  }

  private static boolean isOffer(SimulatedReplicas.Arrival arrival) {
    return arrival.request() instanceof PeerRequest.Retire;
  }

  /** Makes worker 1 the youngest. Worker 0 does not know its number until it writes. */
  private void restartWorker1() {
    replicas.kill(1);
    replicas.start(1);
    pass(1_000);
  }

  @Test
  void lastChangesArriveAlthoughNoComparisonEnds() {
    ignore(each -> each.request() instanceof ReplicaRequest);
    increment(0, IN_MEMORY);

    assertLeavesWithin(0, 4_600);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void changesOfOtherWorkersArePassedOnToo() {
    incrementUnseenByWorker2();

    cluster.await(replicas.stop(1));

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void confirmedChangesAreNotSentAgain() {
    long confirmed = replicas.get(0).log().lastChange();
    var numbers = new ArrayList<Long>();
    replicas.intercept(each -> {
      if (each.from() == 0 && each.request() instanceof PeerRequest.Changes changes) {
        numbers.add(changes.upTo());
      }
      return each.serve();
    });

    cluster.await(replicas.stop(0));

    assertThat(numbers).isNotEmpty().doesNotContain(confirmed);
  }

  @Test
  void slowWorkerIsAwaitedAlthoughAnotherHasConfirmed() {
    cluster.setLatency(
        replicas.node(0), replicas.node(2), Duration.ofMillis(200), Duration.ofMillis(200));
    increment(0, IN_MEMORY);

    cluster.await(replicas.stop(0));

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void workerThatHangsDoesNotUseUpTheTime() {
    ignore(each -> each.to() == 2);
    increment(0, IN_MEMORY);

    assertLeavesWithin(0, 3_500);
  }

  @Test
  void workersThatRefuseAreNotAwaited() {
    refuse(_ -> true);
    increment(0, IN_MEMORY);

    assertLeavesWithin(0, 100);
  }

  @Test
  void workerThatIsStartingIsAwaitedIfNoOtherConfirms() {
    refuse(_ -> true);
    int added = replicas.add();
    pass(200);
    increment(0, IN_MEMORY);

    CompletableFuture<Void> left = replicas.stop(0);
    pass(1_000);
    refuse(_ -> false);
    cluster.await(left);

    assertThat(counts(added, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void countsGoToTheOldestWorker() {
    restartWorker1();
    increment(1, ON_DISK);
    pass(1_000);

    assertThat(heirsWith(SimulatedReplicas.Arrival::serve)).containsExactly(2);
  }

  @Test
  void countsGoToTheNextWorkerAfterARefusal() {
    assertThat(heirsWith(each -> each.refuseIf(isOffer(each)))).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void countsGoToNoSecondWorkerIfTheReplyIsLost() {
    restartWorker1();

    List<Integer> heirs =
        heirsWith(each -> {
          if (isOffer(each)) {
            cluster.disconnect(replicas.node(0), replicas.node(each.to()));
          }
          return each.serve();
        });

    assertThat(heirs).containsExactly(2);
  }

  @Test
  void countsGoOnlyToAWorkerThatHasTheirFinalValues() {
    restartWorker1();

    assertThat(heirsWith(each -> each.refuseIf(each.to() == 2 && !isOffer(each))))
        .containsExactly(1);
  }

  @Test
  void workerThatIsStoppingTooRefusesCounts() {
    restartWorker1();
    replicas.get(2).close();

    assertThat(heirsWith(SimulatedReplicas.Arrival::serve)).containsExactly(2, 1);
  }

  @Test
  void countsOfDrainedWorkersBecomeOneOnAllWorkers() {
    for (int i = 0; i < 2; i++) {
      countAndDrain(1);
      pass(1_000);
      replicas.start(1);
      pass(2_000);
    }

    replicas.running().forEach(each -> assertThat(counts(each, IN_MEMORY)).containsExactly(2L));
  }

  @Test
  void drainedWorkerReturnsAsAnotherReplica() {
    countAndDrain(1);

    replicas.start(1);
    pass(1_000);

    assertThat(replicas.get(1).slotsOfEarlierRuns()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"serve, false, 0", "refuse, false, 1", "refuse, true, 0", "hang, true, 1"})
  void warningIsLoggedOnlyIfChangesMayBeLost(String others, boolean confirmedBefore, int warnings) {
    increment(0, IN_MEMORY);
    pass(confirmedBefore ? 1_000 : 0);
    if (others.equals("hang")) {
      ignore(_ -> true);
    } else {
      refuse(_ -> others.equals("refuse"));
    }

    cluster.await(replicas.stop(0));

    assertThat(log.lines()).filteredOn(line -> line.contains("may be lost")).hasSize(warnings);
  }

  @Test
  void confirmationJustBeforeTheDeadlineNeedsNoWarning() {
    ignore(each -> each.to() == 2);
    Duration slow = Duration.ofMillis(400);
    cluster.setLatency(replicas.node(0), replicas.node(1), slow, slow);
    increment(0, IN_MEMORY);

    CompletableFuture<Void> left = replicas.stop(0);
    pass(4_400);
    assertThat(left).isNotDone();
    cluster.await(left);

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void onlyWorkerLeavesAtOnce() {
    replicas.kill(1);
    replicas.kill(2);
    pass(5_000);

    assertLeavesWithin(0, 100);
  }

  @Test
  void workerWithoutStateLeavesAtOnce() {
    ignore(_ -> true);
    replicas.eraseSaved(1);
    restartWorker1();

    assertLeavesWithin(1, 100);
  }

  @Test
  void workerWhoseChangesAreConfirmedAndThatHasNoCountsOffersNone() {
    ignore(HandoverRulesTest::isOffer);

    assertLeavesWithin(0, 200);
  }

  @Test
  void workerThatIsStartingIsNotAwaitedIfAnotherConfirms() {
    refuse(each -> each.to() == 3);
    replicas.add();
    pass(200);
    increment(0, IN_MEMORY);

    assertLeavesWithin(0, 500);
  }

  @Test
  void workerWhoseNumberIsUnknownCountsAsTheYoungest() {
    increment(2, ON_DISK);
    pass(1_000);
    refuse(each -> each.from() == 0 && each.request() instanceof ReplicaRequest);
    restartWorker1();
    assertThat(replicas.get(0).numbers().from(replicas.node(1).peer().incarnation()).complete())
        .isZero();

    assertThat(
            heirsWith(each ->
                each.refuseIf(each.from() == 0 && each.request() instanceof ReplicaRequest)))
        .containsExactly(2);
  }

  @Test
  void handoverStopsAskingAfterItsDeadline() {
    refuse(_ -> true);
    increment(0, IN_MEMORY);
    List<ReplicaLink> links = replicas.lifecycle(0).exchange().orElseThrow().trusted();
    cluster.await(new StateHandover(replicas.get(0), links, _ -> true).start());
    var requests = new ArrayList<PeerRequest>();
    refuse(each -> requests.add(each.request()));

    pass(1_000);

    assertThat(requests).as("the links' own retries").hasSizeLessThan(10);
  }
}
