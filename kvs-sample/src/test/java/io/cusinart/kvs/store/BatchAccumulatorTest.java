package io.cusinart.kvs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BatchAccumulatorTest {
  private record Request(StoreBatch batch, CompletableFuture<BatchReply> reply) {
    void answer(long... numbers) {
      reply.complete(
          new BatchReply(
              BatchReply.Status.DONE,
              LongStream.of(numbers).mapToObj(OperationResult::number).toList()));
    }
  }

  private final List<Request> sent = new ArrayList<>();
  private final BatchAccumulator queue =
      new BatchAccumulator(batch -> {
        sent.add(new Request(batch, new CompletableFuture<>()));
        return sent.getLast().reply();
      });

  private CompletableFuture<List<Long>> send(int operations) {
    var batch =
        new StoreBatch(
            Collections.nCopies(operations, new Operation.Increment(Bytes.EMPTY, 1)),
            List.of(),
            false,
            StoreBatch.Limits.NONE);
    return queue
        .send(batch)
        .thenApply(reply -> reply.results().stream().map(OperationResult::number).toList())
        .toCompletableFuture();
  }

  @Test
  void waitingCallsShareARequestAndOnlyThoseNotBegunAreSentAgain() {
    var calls = List.of(send(1), send(1), send(2), send(1));
    sent.get(0).answer(1);
    sent.get(1).answer(2, 3);
    sent.get(2).answer(4);

    assertThat(sent).map(each -> each.batch().operations().size()).containsExactly(1, 4, 1);
    assertThat(calls)
        .map(CompletableFuture::resultNow)
        .isEqualTo(List.of(List.of(1L), List.of(2L), List.of(3L), List.of(4L)));
  }

  @Test
  void callBehindALostReplyFailsAsCertainlyNotDone() {
    var first = send(1);
    var second = send(1);
    sent.getFirst().reply().completeExceptionally(new RuntimeFailure.Indeterminate("lost"));

    assertThat(first.exceptionNow()).isInstanceOf(RuntimeFailure.Indeterminate.class);
    assertThat(second.exceptionNow()).isInstanceOf(RuntimeFailure.Unavailable.class);
    assertThat(sent).hasSize(1);
  }

  @Test
  void fullQueueRefusesTheNextCall() {
    assertThat(
            IntStream.rangeClosed(0, 100_000)
                .mapToObj(_ -> send(1))
                .noneMatch(CompletableFuture::isDone))
        .isTrue();
    assertThat(send(1).exceptionNow()).hasMessageContaining("send fewer at once");
  }
}
