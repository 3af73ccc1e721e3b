package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Stages;
import io.cusinart.state.BranchCounts;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which work stays on the thread of the test, which stands for an event loop. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EventLoopRulesTest {
  private static final String NAME = "map";
  private static final int MANY = 600;

  private final TestWorker writer = newWorker(1);
  private final TestWorker reader = newWorker(2);
  private final CompletableFuture<Void> updateEnds = new CompletableFuture<>();
  private final BlockingQueue<Thread> merging = new LinkedBlockingQueue<>();
  private final BlockingQueue<Thread> sending = new LinkedBlockingQueue<>();

  EventLoopRulesTest() {
    var _ =
        reader.replica.listen(
            new Replica.Location(NAME, false),
            new Replica.Listener() {
              @Override
              public void onChanged() {
                merging.add(Thread.currentThread());
              }

              @Override
              public void onClosed() {}
            });
  }

  @AfterEach
  void endUpdate() {
    updateEnds.complete(null);
  }

  private static TestWorker newWorker(long incarnation) {
    return new TestWorker(incarnation, Optional.empty(), InstantSource.system());
  }

  private static void put(TestWorker worker, int count) {
    worker.update(
        NAME,
        Optional.empty(),
        builder -> IntStream.range(0, count).forEach(i -> builder.put(key(i), EncodedValue.EMPTY)));
  }

  private static EntryKey key(int number) {
    return new EntryKey(NAME, 4, new EncodedValue(("e" + number).getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns while the function of an update holds the bucket. */
  private void startSlowUpdate(TestWorker worker) {
    var started = new CompletableFuture<Void>();
    Thread.startVirtualThread(() ->
        worker.update(
            NAME,
            Optional.empty(),
            _ -> {
              started.complete(null);
              updateEnds.join();
            }));
    started.join();
  }

  /** Gives the reader the unsent changes, as a write at {@code local} or above would. */
  private CompletionStage<ReplicaReply> deliver(boolean numbered) {
    ChangeLog log = writer.replica.log();
    long number = log.seal();
    List<ReplicaRequest> deltas =
        log.since(number - 1).deltas().stream().map(LoggedDelta::encode).toList();
    return reader.serve(
        numbered ? new PeerRequest.Changes(1, number - 1, number, 0, deltas) : deltas.getFirst());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void smallChangeIsMergedAtOnce(boolean numbered) {
    put(writer, 1);

    assertThat(deliver(numbered)).isCompleted();
    assertThat(merging).containsExactly(Thread.currentThread());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void largeChangeAndLargeRemovalAreMergedOnOtherThreads(boolean numbered) {
    put(writer, MANY);
    Stages.join(deliver(numbered));
    writer.delete(NAME);
    reader.bytes.set(0);
    Stages.join(deliver(numbered));

    assertThat(reader.bytes).as("the removal").hasValueLessThan(SmallChanges.MAX_BYTES);
    assertThat(reader.bucket(NAME)).isEqualTo(writer.bucket(NAME));
    assertThat(merging).hasSize(2).doesNotContain(Thread.currentThread());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void changeToALockedBucketIsConfirmedOnlyAfterTheUpdate(boolean numbered) {
    put(writer, 1);
    writer.increment("visits", 1);
    startSlowUpdate(reader);

    CompletionStage<ReplicaReply> reply = deliver(numbered);
    assertThat(reply).isNotDone();
    updateEnds.complete(null);
    Stages.join(reply);

    assertThat(reader.bucket(NAME)).isEqualTo(writer.bucket(NAME));
    assertThat(reader.sum("visits")).isEqualTo(numbered ? 1 : 0);
  }

  /** Returns a sender whose requests are answered when a stage completes. */
  private ChangeSender sender(CompletionStage<Void> answered, Runnable onConfirmed) {
    reader.repairFrom(writer);
    var peer =
        new PeerReplica(
            reader.id,
            request -> {
              sending.add(Thread.currentThread());
              return answered.thenCompose(_ -> reader.serve(request));
            });
    return new ChangeSender(writer.replica, 1, peer, () -> 0, _ -> onConfirmed.run());
  }

  @Test
  void smallChangeIsSentAtOnceAlthoughAnUpdateHoldsItsBucket() {
    ChangeSender sender = sender(CompletableFuture.completedStage(null), () -> {});
    put(writer, 1);
    startSlowUpdate(writer);

    sender.flush();

    assertThat(sending).containsExactly(Thread.currentThread());
    assertThat(sender.merged()).isEqualTo(writer.replica.log().lastChange());
  }

  @Test
  void largeChangeIsSentOnAnotherThread() throws InterruptedException {
    var confirmed = new CompletableFuture<Void>();
    ChangeSender sender =
        sender(CompletableFuture.completedStage(null), () -> confirmed.complete(null));
    put(writer, MANY);

    sender.flush();
    confirmed.join();

    assertThat(sending.take()).isNotEqualTo(Thread.currentThread());
    assertThat(reader.bucket(NAME)).isEqualTo(writer.bucket(NAME));
  }

  @Test
  void writerThatLearnsOfItsConfirmationFindsTheSenderIdle() {
    var answered = new CompletableFuture<Void>();
    var confirmed = new CompletableFuture<Void>();
    ChangeSender sender = sender(answered, () -> confirmed.complete(null));
    CompletableFuture<Boolean> idle = confirmed.thenApply(_ -> sender.loop().isIdle());
    put(writer, 1);
    sender.flush();

    answered.complete(null);

    assertThat(idle).isCompletedWithValue(true);
  }

  @Test
  void callbackOfARequestedRunLeavesTheThreadOfTheReply() throws InterruptedException {
    var reply = new CompletableFuture<Boolean>();
    var loop =
        new RetryLoop(
            writer.replica.scheduler(),
            () -> {
              var _ = reply.whenComplete((_, _) -> {});
              return reply;
            });
    var _ = loop.request().thenRun(() -> sending.add(Thread.currentThread()));
    await().until(() -> reply.getNumberOfDependents() > 1);

    reply.complete(true);

    assertThat(sending.take()).isNotEqualTo(Thread.currentThread());
  }

  /** An event loop may wait for any thread that is in one of these calls. */
  @Test
  void logDoesNotReadALargeDeltaUnderItsLock() throws ReflectiveOperationException {
    Map<String, Long> branches = BranchCounts.measure(LogCalls.class, MANY);

    assertThat(branches.get("2 seal")).isBetween(1L, MANY / 3L);
    assertThat(branches.get("4 add a gap")).isBetween(1L, MANY / 3L);
  }

  static final class LogCalls implements IntFunction<Map<String, IntConsumer>> {
    @Override
    public Map<String, IntConsumer> apply(int size) {
      TestWorker worker = newWorker(1);
      ChangeLog log = worker.replica.log();
      return Map.of(
          "1 write", _ -> put(worker, size),
          "2 seal", _ -> log.since(log.seal() - 1),
          "3 write twice", _ -> List.of(size, size).forEach(each -> put(worker, each)),
          "4 add a gap", _ -> log.trim(log.addGap()));
    }
  }
}
