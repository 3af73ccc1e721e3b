package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.state.Consistency;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BucketFetcherTest {

  private static final Consistency LEVEL = Consistency.majority(Duration.ofSeconds(2));

  private final Queue<CompletableFuture<Void>> requests = new ConcurrentLinkedQueue<>();
  private final BucketFetcher fetches =
      new BucketFetcher(
          Thread::startVirtualThread,
          _ -> {
            var reply = new CompletableFuture<Void>();
            requests.add(reply);
            return reply;
          });

  private final List<BucketSlot> slots =
      new Replica(true, Optional.empty(), "a", InstantSource.system()).slots().subList(0, 2);

  private CompletableFuture<Void> fetch(int ordinal) {
    return fetches.fetch(new BatchKey(slots.get(ordinal), LEVEL)).toCompletableFuture();
  }

  /** Turns red when the number of fetches is not limited. */
  @Test
  void fetchesAboveTheLimitWaitAndShareOneRequest() {
    List<CompletableFuture<Void>> inFlight =
        Stream.generate(() -> fetch(0)).limit(BucketFetcher.MAX_IN_FLIGHT).toList();
    List<CompletableFuture<Void>> waiting = List.of(fetch(1), fetch(1), fetch(1));
    assertThat(requests).hasSize(BucketFetcher.MAX_IN_FLIGHT);

    requests.remove().complete(null);
    await().until(() -> requests.size() == BucketFetcher.MAX_IN_FLIGHT);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    requests.forEach(each -> each.complete(null));

    assertThat(waiting).allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ofSeconds(20)));
    assertThat(inFlight).allMatch(CompletableFuture::isDone);
  }
}
