package io.cusinart.sharding.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RequestAccumulatorTest {

  private final CompletableFuture<Boolean> firstReply = new CompletableFuture<>();
  private final RequestAccumulator<Integer, Integer> queue =
      new RequestAccumulator<>(
          calls -> firstReply.thenApply(_ -> calls), 1_000, 1_000, new BatchCompleter());

  /** The first call is in flight, and the others form the next batch, whose reply comes at once. */
  private final List<CompletionStage<Integer>> calls =
      IntStream.range(0, 100).mapToObj(i -> queue.send(i, 1)).toList();

  @Test
  void callbackMayWaitForALaterCallOfItsBatchAndForTheBatchBefore() {
    var sum =
        calls.get(1).thenApply(_ -> Stages.join(calls.getLast()) + Stages.join(calls.getFirst()));

    firstReply.complete(true);

    assertThat(Stages.join(sum)).isEqualTo(99);
  }

  @Test
  void callbackOfAFailedCallMayWaitForALaterOne() {
    var fallback =
        calls.getFirst().exceptionally(_ -> Stages.join(calls.getLast().exceptionally(_ -> -1)));

    firstReply.completeExceptionally(new RuntimeFailure.Indeterminate("the reply was lost"));

    assertThat(Stages.join(fallback)).isEqualTo(-1);
  }
}
