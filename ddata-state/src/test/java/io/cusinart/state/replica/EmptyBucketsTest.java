package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.PeerId;
import io.cusinart.state.crdt.EntryKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that a starting node fetches only the buckets that some other node has. */
final class EmptyBucketsTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final PeerId STARTING = new PeerId(new NodeId("starting"), 1);

  private final Replica starting = replica(false);
  private final List<Replica> others = List.of(replicaWith("a"), replicaWith("b"));
  private final AtomicInteger requests = new AtomicInteger();

  private static Replica replica(boolean durable) {
    return new Replica(durable, Optional.empty(), "node", InstantSource.system());
  }

  private static Replica replicaWith(String counter) {
    Replica replica = replica(false);
    var _ =
        replica.update(
            new Replica.Location(counter, false),
            Consistency.local(),
            Optional.empty(),
            builder -> {
              builder.increment(new EntryKey(counter, 2), 1);
              return true;
            },
            _ -> {});
    return replica;
  }

  private CompletionStage<Void> askOthers(ReplicaRequest request, Consumer<ReplicaReply> heard) {
    requests.incrementAndGet();
    return CompletableFuture.allOf(
        others.stream()
            .map(each ->
                new PeerService(each, () -> true, () -> false, _ -> Optional.empty())
                    .onRequest(STARTING, request))
            .map(reply -> reply.thenAccept(heard).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> transfer() {
    starting.attachPropagator(
        new ClusterPropagator(
            starting,
            _ -> {},
            (request, _, _, heard) -> askOthers(request, heard),
            () -> new Quorum(3, 3),
            ConcurrentHashMap.newKeySet()));
    return new StateTransfer(starting, Consistency.all(LONG), starting::open, () -> false)
        .start(starting.slots())
        .toCompletableFuture();
  }

  private void assertFetched(CompletableFuture<Void> transfer) {
    assertThat(transfer).succeedsWithin(LONG);
    assertThat(starting.slots()).allMatch(each -> each.opened().isDone());
    assertThat(starting.bucketOf("a", false)).isEqualTo(others.getFirst().bucketOf("a", false));
    assertThat(starting.bucketOf("b", false)).isEqualTo(others.getLast().bucketOf("b", false));
  }

  @Test
  void onlyBucketsWithContentAreFetched() {
    assertFetched(transfer());
    assertThat(requests).hasValue(1 + 2);
  }

  @Test
  void nodeNamesNoEmptyBucketBeforeItHasReadItsDisk() {
    Replica reading = replica(true);

    var reply =
        new PeerService(reading, () -> true, () -> false, _ -> Optional.empty())
            .onRequest(STARTING, BucketDigests.request(starting.slots()))
            .toCompletableFuture();
    assertThat(reply).isNotDone();

    reading.slots().forEach(each -> each.loaded().complete(null));
    assertThat(reply).succeedsWithin(LONG);
  }
}
