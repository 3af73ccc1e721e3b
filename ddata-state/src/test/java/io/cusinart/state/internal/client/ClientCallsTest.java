package io.cusinart.state.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.ReplyFuture;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the batches and the completion of a client's calls. The test plays the worker. */
@Timeout(60)
final class ClientCallsTest {

  private static final Descriptor COUNTER =
      new Descriptor("counter", StateKind.G_COUNTER, StateOptions.DEFAULT, Level.LOCAL);

  private record Sent(List<ClientOperation> batch, Runnable done) {}

  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
  private final ClientCalls calls =
      new ClientCalls((batch, done) -> sent.add(new Sent(batch, done)));
  private long count;

  /** Answers the next batch, and returns its amounts. */
  private List<Long> answer() throws InterruptedException {
    Sent next = sent.take();
    List<Long> amounts = next.batch().stream().map(each -> each.toMessage().by()).toList();
    for (ClientOperation each : next.batch()) {
      count += each.toMessage().by();
      each.end(Outcome.of(count, StateOperations.NO_BYTES));
    }
    next.done().run();
    return amounts;
  }

  private CompletableFuture<Long> increment(long by) {
    return calls.increment(COUNTER, by).toCompletableFuture();
  }

  private CompletionStage<Long> read(Descriptor handle) {
    return calls.submit(
        new ClientOperation(handle, Operation.READ, ClientOperation.NO_ELEMENT, EncodedValue.EMPTY),
        Outcome::number);
  }

  @Test
  void waitingIncrementsAreAddedUpButKeepTheirResultsAndTheirOrderWithReads()
      throws InterruptedException {
    List<CompletionStage<Long>> results =
        List.of(increment(1), increment(2), increment(3), read(COUNTER), increment(4));

    assertThat(answer()).containsExactly(1L);
    assertThat(answer()).containsExactly(5L, 0L, 4L);
    assertThat(results.stream().map(Stages::join)).containsExactly(1L, 3L, 6L, 6L, 10L);
  }

  @Test
  void amountsThatMayBeRefusedAreSentByThemselves() throws InterruptedException {
    for (long by : List.of(1L, 2L, -1L, 3L, Long.MAX_VALUE, 4L)) {
      var _ = increment(by);
    }
    answer();

    assertThat(answer()).containsExactly(2L, -1L, 3L, Long.MAX_VALUE, 4L);
  }

  @Test
  void callbackMayWaitForALaterCallOfTheSameReply() throws InterruptedException {
    var _ = increment(1);
    CompletableFuture<Long> second = increment(1);
    CompletableFuture<Long> third = increment(1);
    CompletableFuture<Long> sum = second.thenApply(value -> value + third.copy().join());
    answer();
    answer();

    assertThat(sum.join()).isEqualTo(5);
  }

  @Test
  void waitingThreadDecodesItsOwnResult() throws Exception {
    CompletionStage<Thread> decoder =
        calls.submit(
            new ClientOperation(
                COUNTER, Operation.READ, ClientOperation.NO_ELEMENT, EncodedValue.EMPTY),
            _ -> Thread.currentThread());
    Thread waiter = startWaiter(decoder.toCompletableFuture());
    answer();

    assertThat(Stages.join(decoder)).isSameAs(waiter);
  }

  @Test
  void interruptionAndCancellationEndTheWaitButNotTheQueue() throws InterruptedException {
    CompletableFuture<Long> first = increment(1);
    CompletableFuture<Long> second = increment(1);
    Thread interrupted = startWaiter(first);
    Thread cancelled = startWaiter(second);

    interrupted.interrupt();
    second.cancel(false);
    interrupted.join();
    cancelled.join();
    answer();
    answer();

    assertThat(first.join()).isOne();
    assertThat(calls.close(Duration.ofMinutes(1))).isZero();
  }

  private static Thread startWaiter(CompletableFuture<?> future) {
    Thread waiter = Thread.startVirtualThread(new FutureTask<>(future::get));
    await().until(() -> LockSupport.getBlocker(waiter) instanceof ReplyFuture);
    return waiter;
  }

  @Test
  void closingCountsTheCallsThatFailWhileItWaits() throws Exception {
    var _ = increment(1);
    var closing = new FutureTask<>(() -> calls.close(Duration.ofMinutes(1)));
    Thread closer = Thread.startVirtualThread(closing);
    await().until(() -> LockSupport.getBlocker(closer) instanceof ForkJoinPool.ManagedBlocker);

    Sent next = sent.take();
    next.batch()
        .getFirst()
        .end(new Outcome(0, StateOperations.NO_BYTES, Outcome.UNAVAILABLE, "no worker"));
    next.done().run();

    assertThat(closing.get()).isOne();
  }

  @Test
  void callBeyondTheLimitIsRefused() {
    IntStream.range(0, ClientCalls.MAX_OPEN).forEach(_ -> read(COUNTER));

    assertThatThrownBy(() -> Stages.join(read(COUNTER)))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("10000 calls are open");
    assertThat(calls.close(Duration.ZERO)).isEqualTo(ClientCalls.MAX_OPEN);
  }
}
