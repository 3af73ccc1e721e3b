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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  private PeerReplica peer(
      boolean upgraded, Function<PeerRequest, CompletionStage<ReplicaReply>> answer) {
    return new PeerReplica(
        replicas.node(1).peer(),
        upgraded,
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

  @ParameterizedTest
  @CsvSource({"false, true, true", "false, false, false", "true, true, false"})
  void refusalIsIgnoredOnlyForADurableBucketOfAnEarlierRelease(
      boolean upgraded, boolean durable, boolean ignored) {
    Replica.Location name = durable ? ON_DISK : IN_MEMORY;
    increment(0, name);
    replica.log().seal();
    BucketSlot slot = replica.slotOf(name.name(), durable);
    PeerReplica peer =
        peer(
            upgraded,
            request ->
                request instanceof ReplicaRequest bucket && bucket.ordinal() != slot.id().ordinal()
                    ? CompletableFuture.completedStage(ReplicaReply.DONE)
                    : REFUSED);

    assertThat(succeeds(new ChangeSender(replica, 1, peer, () -> 0, _ -> {}).send()))
        .isEqualTo(ignored);
    assertThat(succeeds(repairFrom(peer).read(slot))).isEqualTo(ignored);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 2"})
  void bucketsWithoutADigestAreReadOnlyFromAnEarlierRelease(boolean upgraded, int reads) {
    cluster.await(repairFrom(peer(upgraded, _ -> listingWithout(2))).repair());

    assertThat(requests).hasSize(1 + reads);
  }

  @Test
  void repairThatFindsNoDifferenceDoesNotWaitForAnotherTransfer() {
    var _ = transfers.run(CompletableFuture::new);

    CompletionStage<Boolean> repaired = repairFrom(peer(true, _ -> listingWithout(0))).repair();
    pass(100);

    assertThat(repaired).isCompleted();
  }

  @Test
  void lostRepliesDoNotShowThatAWorkerHasNoState() {
    ReplicaRepair repair =
        repairFrom(
            peer(
                true,
                _ -> CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("lost"))));

    repair.closeGap();
    pass(20_000);

    assertThat(requests).hasSizeGreaterThan(10);
    assertThat(repair.hasFetched()).isFalse();
  }

  @Test
  void gapDoesNotRepeatARunningRepair() {
    var listed = new CompletableFuture<Void>();
    ReplicaRepair repair = repairFrom(peer(true, _ -> listed.thenCompose(_ -> listingWithout(0))));
    repair.closeGap();
    pass(100);

    repair.closeGap();
    listed.complete(null);
    pass(100);

    assertThat(requests).hasSize(1);
  }

  @Test
  void gapEndsThePauseAfterAFailedRepair() {
    ReplicaRepair repair = repairFrom(peer(true, _ -> REFUSED));
    repair.closeGap();
    pass(1_500);
    requests.clear();

    repair.closeGap();
    pass(10);

    assertThat(requests).hasSize(1);
  }
}
