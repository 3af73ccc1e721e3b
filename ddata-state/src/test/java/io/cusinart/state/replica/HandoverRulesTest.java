package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each rule by which a worker that stops passes on its state and its counts. */
final class HandoverRulesTest extends LargeStateFixture {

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
}
