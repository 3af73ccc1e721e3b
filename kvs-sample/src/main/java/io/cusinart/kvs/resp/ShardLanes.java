package io.cusinart.kvs.resp;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the operations of one client to the shards: in their order on each shard, and side by side
 * on different ones. Used on one event loop only.
 *
 * <p>Each shard has one batch at a time. Steps that arrive meanwhile go together into the next one,
 * so a client that sends many requests without waiting needs few commands.
 */
final class ShardLanes {

  private static final int MAX_STEPS = 256;
  private static final int MAX_BYTES = 256 * 1_024;

  /** Operations on one shard that end together. Only atomic steps have several. */
  static final class Step {

    final int shard;
    final StoreBatch batch;
    @Nullable BatchReply reply;
    @Nullable Throwable failure;

    Step(int shard, StoreBatch batch) {
      this.shard = shard;
      this.batch = batch;
    }

    boolean ended() {
      return reply != null || failure != null;
    }

    int replyBytes() {
      return reply == null ? 0 : reply.sizeBytes();
    }
  }

  private static final class Lane {
    final ArrayDeque<Step> steps = new ArrayDeque<>();
    boolean busy;
  }

  private final StoreClient store;
  private final Executor eventLoop;
  private final Consumer<Step> onReply;
  private final Runnable onProgress;
  private final Map<Integer, Lane> lanes = new TreeMap<>();

  /**
   * Creates lanes without steps.
   *
   * @param eventLoop runs everything that happens here
   * @param onReply called with each step that has got its reply
   * @param onProgress called after steps have ended
   */
  ShardLanes(StoreClient store, Executor eventLoop, Consumer<Step> onReply, Runnable onProgress) {
    this.onReply = onReply;
    this.store = store;
    this.eventLoop = eventLoop;
    this.onProgress = onProgress;
  }

  /** Adds a step, which starts at the next call of {@link #startBatches}. */
  void add(Step step) {
    lanes.computeIfAbsent(step.shard, _ -> new Lane()).steps.add(step);
  }

  /** Sends the waiting steps of each shard that has no batch under way. */
  void startBatches() {
    lanes.forEach((shard, lane) -> {
      if (!lane.busy && !lane.steps.isEmpty()) {
        lane.busy = true;
        start(shard, lane);
      }
    });
  }

  private void start(int shard, Lane lane) {
    Step first = lane.steps.getFirst();
    int count = first.batch.atomic() ? 1 : countNextSteps(lane);
    StoreBatch batch = first.batch;
    if (count > 1) {
      var operations = new ArrayList<Operation>(count);
      lane.steps.stream().limit(count).forEach(each -> operations.addAll(each.batch.operations()));
      batch = new StoreBatch(operations, List.of(), false, store.limits());
    }
    CompletionStage<BatchReply> sent;
    try {
      sent = store.send(shard, batch);
    } catch (RuntimeException wrong) {
      sent = CompletableFuture.failedStage(wrong);
    }
    sent.whenComplete(
        (reply, failure) -> eventLoop.execute(() -> onEnd(lane, count, reply, failure)));
  }

  private static int countNextSteps(Lane lane) {
    int count = 0;
    int bytes = 0;
    for (Iterator<Step> each = lane.steps.iterator(); each.hasNext() && count < MAX_STEPS; ) {
      Step next = each.next();
      bytes += next.batch.sizeBytes();
      if (next.batch.atomic() || (count > 0 && bytes > MAX_BYTES)) {
        break;
      }
      count++;
    }
    return count;
  }

  private void onEnd(
      Lane lane, int count, @Nullable BatchReply reply, @Nullable Throwable failure) {
    lane.busy = false;
    if (reply == null) {
      for (int i = 0; i < count; i++) {
        lane.steps.removeFirst().failure = failure;
      }
      failWaiting(lane, requireNonNull(failure, "failure"));
    } else if (lane.steps.getFirst().batch.atomic() || reply.results().isEmpty()) {
      for (int i = 0; i < count; i++) {
        endFirst(lane, reply);
      }
    } else {
      // Fewer results than steps if the reply was large. The others stay for the next batch.
      for (OperationResult each : reply.results()) {
        endFirst(lane, new BatchReply(reply.status(), List.of(each)));
      }
    }
    onProgress.run();
  }

  private void endFirst(Lane lane, BatchReply reply) {
    Step step = lane.steps.removeFirst();
    step.reply = reply;
    onReply.accept(step);
  }

  /** Fails the steps behind a batch that had no reply, so that their timeouts do not add up. */
  private static void failWaiting(Lane lane, Throwable thrown) {
    Throwable cause = StoreClient.causeOf(thrown);
    if (!(cause instanceof RuntimeFailure.Invalid)) {
      var notSent =
          new RuntimeFailure.Unavailable(String.valueOf(cause.getMessage()), Duration.ofSeconds(1));
      lane.steps.forEach(each -> each.failure = notSent);
      lane.steps.clear();
    }
  }
}
