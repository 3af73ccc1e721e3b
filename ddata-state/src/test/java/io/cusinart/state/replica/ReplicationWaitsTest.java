package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.internal.ChangeTracker;
import io.cusinart.state.internal.worker.SimulatedSessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, in simulated time, when a write counts as replicated. */
final class ReplicationWaitsTest extends LargeStateFixture {
  private final ChangeTracker writer = replicas.get(0).changes();

  ReplicationWaitsTest(@TempDir Path folder) {
    super(folder);
  }

  private CompletableFuture<Void> incrementAndReplicate() {
    increment(0, IN_MEMORY);
    return writer.replicate();
  }

  private long sum(int worker) {
    return counts(worker, IN_MEMORY).stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void writesThatWaitTogetherTakeOneRequestToOneWorker() {
    var requests = new ArrayList<PeerRequest>();
    replicas.intercept(each -> {
      requests.add(each.request());
      return each.serve();
    });
    increment(0, IN_MEMORY);
    CompletableFuture<Void> first = incrementAndReplicate();
    CompletableFuture<Void> second = writer.replicate();
    assertThat(first).isNotDone();

    pass(20);

    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertThat(sum(1) + sum(2)).isEqualTo(2);
    assertThat(requests).hasSize(1);
  }

  @Test
  void passiveWaitEndsWithTheRegularBatch() {
    increment(0, IN_MEMORY);
    CompletableFuture<Void> replicated = writer.whenReplicated();
    pass(20);
    assertThat(replicated).isNotDone();
    pass(50);
    assertThat(replicated).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void hangingWorkerDelaysAtMostOneWait(int hanging) {
    ignore(each -> each.to() == hanging);
    CompletableFuture<Void> first = incrementAndReplicate();
    pass(70);
    assertThat(first).isCompleted();

    for (int i = 2; i < 20; i++) {
      CompletableFuture<Void> next = incrementAndReplicate();
      pass(15);
      assertThat(next).isCompleted();
      assertThat(sum(3 - hanging)).isEqualTo(i);
    }
  }

  @Test
  void workerThatIsCutOffStaysWritable() {
    ignore(_ -> true);
    CompletableFuture<Void> before = incrementAndReplicate();
    replicas.node(1).suspect();
    pass(100);
    assertThat(before).isNotDone();

    replicas.node(2).suspect();
    pass(100);

    assertThat(before).isCompleted();
    assertThat(incrementAndReplicate()).isCompleted();
  }

  @Test
  void trustedWorkersThatNeverConfirmDelayWritesOnlyOnceUntilTheyDo() {
    refuse(_ -> true);
    CompletableFuture<Void> first = incrementAndReplicate();
    pass(1_000L * ReplicationWaits.MAX_SILENT_SECONDS - 100);
    assertThat(first).isNotDone();
    pass(200);
    assertThat(first).isCompleted();
    assertThat(incrementAndReplicate()).isCompleted();

    refuse(_ -> false);
    pass(2_000);
    assertThat(incrementAndReplicate()).isNotDone();
  }

  @Test
  void endOfTheIncarnationEndsTheWaits() {
    ignore(_ -> true);
    CompletableFuture<Void> replicated = incrementAndReplicate();
    replicas.lifecycle(0).stopReplication();
    pass(10);
    assertThat(replicated).isCompleted();
  }

  @Test
  void writeAtMajorityNeedsNoFurtherWait() {
    put(IN_MEMORY, 10, Consistency.majority(Duration.ofSeconds(1)));
    assertThat(writer.replicate()).isCompleted();
  }

  @Test
  void changeThatIsTooLargeForTheLogIsAwaitedUntilAWorkerHasFetchedIt() {
    SimulatedReplicas.writeOversized(replicas.get(0));
    cluster.await(incrementAndReplicate());
    assertThat(sum(1) + sum(2)).isPositive();
  }

  @Test
  void writesBeforeAndAfterAGapDoNotWaitForItsRepair() {
    ignore(each -> each.request() instanceof ReplicaRequest);
    CompletableFuture<Void> before = incrementAndReplicate();
    replicas.get(0).log().addGap();
    pass(20);
    assertThat(before).isCompleted();
    assertThat(sum(1) + sum(2)).isOne();

    CompletableFuture<Void> after = incrementAndReplicate();
    pass(20);

    assertThat(after).isCompleted();
    assertThat(Math.max(sum(1), sum(2))).isEqualTo(2);
  }

  @Test
  void readerFetchesTheWritesOfASilentWorkerFromTheOneThatHasConfirmedThem() {
    incrementUnseenByWorker2();
    StateToken token = SimulatedSessions.of(replicas, 0, _ -> {}).writes();
    replicas.node(0).suspect();

    cluster.await(SimulatedSessions.of(replicas, 2, _ -> {}).catchUp(token));

    assertThat(sum(2)).isOne();
  }
}
