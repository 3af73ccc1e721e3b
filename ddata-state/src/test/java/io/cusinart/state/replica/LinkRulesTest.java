package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.EncodedValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each rule by which worker 0 handles the refusals, failures and listings of one peer. */
final class LinkRulesTest extends LargeStateFixture {
  private static final CompletionStage<ReplicaReply> REFUSED =
      CompletableFuture.completedStage(ReplicaReply.refused("its disk is full"));

  private final Replica replica = replicas.get(0);
  private final TransferTurns transfers = new TransferTurns(replica);
  private final List<PeerRequest> requests = new ArrayList<>();

  LinkRulesTest(@TempDir Path folder) {
    super(folder);
  }

  private PeerReplica peer(Function<PeerRequest, CompletionStage<ReplicaReply>> answer) {
    return new PeerReplica(
        replicas.node(1).peer(),
        request -> {
          requests.add(request);
          return answer.apply(request);
        });
  }

  private ReplicaRepair repairFrom(PeerReplica peer) {
    return new ReplicaRepair(replica, peer, transfers);
  }

  private boolean succeeds(CompletionStage<?> stage) {
    return cluster.await(stage.handle((_, failed) -> failed == null));
  }

  /** Returns a listing that calls the first buckets empty, and omits the others. */
  private CompletionStage<ReplicaReply> listingWithout(int omitted) {
    var empty = new BitSet();
    empty.set(0, replica.slots().size() - omitted);
    return CompletableFuture.completedStage(ReplicaReply.listing(empty, EncodedValue.EMPTY, 0));
  }

  @Test
  void refusalFailsTheSendingAndTheReadOfADurableBucket() {
    increment(0, ON_DISK);
    replica.log().seal();
    PeerReplica peer = peer(_ -> REFUSED);

    assertThat(succeeds(new ChangeSender(replica, 1, peer, () -> 0, _ -> {}).send())).isFalse();
    assertThat(succeeds(repairFrom(peer).read(replica.slotOf(ON_DISK.name(), true)))).isFalse();
  }

  @Test
  void bucketsWithoutADigestAreNotRead() {
    cluster.await(repairFrom(peer(_ -> listingWithout(2))).repair());

    assertThat(requests).hasSize(1);
  }

  @Test
  void repairThatFindsNoDifferenceDoesNotWaitForAnotherTransfer() {
    var _ = transfers.run(CompletableFuture::new);

    CompletionStage<Boolean> repaired = repairFrom(peer(_ -> listingWithout(0))).repair();
    pass(100);

    assertThat(repaired).isCompleted();
  }

  @Test
  void lostRepliesDoNotShowThatAWorkerHasNoState() {
    ReplicaRepair repair =
        repairFrom(
            peer(_ -> CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("lost"))));

    repair.closeGap();
    pass(20_000);

    assertThat(requests).hasSizeGreaterThan(10);
    assertThat(repair.hasFetched()).isFalse();
  }

  @Test
  void gapDoesNotRepeatARunningRepair() {
    var listed = new CompletableFuture<Void>();
    ReplicaRepair repair = repairFrom(peer(_ -> listed.thenCompose(_ -> listingWithout(0))));
    repair.closeGap();
    pass(100);

    repair.closeGap();
    listed.complete(null);
    pass(100);

    assertThat(requests).hasSize(1);
  }

  @Test
  void gapEndsThePauseAfterAFailedRepair() {
    ReplicaRepair repair = repairFrom(peer(_ -> REFUSED));
    repair.closeGap();
    pass(1_500);
    requests.clear();

    repair.closeGap();
    pass(10);

    assertThat(requests).hasSize(1);
  }
}
