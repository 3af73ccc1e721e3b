package io.cusinart.log;

import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.sharding.internal.client.RequestAccumulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the appends of a {@link LogProducer}, as Kafka's idempotent producer does (KIP-98). One
 * numbered batch is in flight, and is repeated unchanged while the log is unavailable. Nothing is
 * sent after a batch has failed. Thread-safe; never blocks.
 */
final class IdempotentSender {

  private static final Logger LOG = LoggerFactory.getLogger(LogProducer.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int FULL_BATCH_BYTES = 1 << 20;

  private final LogClient client;
  private final Duration retryFor;
  private final String producer = UUID.randomUUID().toString();

  /** Its size is limited by the {@link AppendWindow}. */
  private final RequestAccumulator<Operation, Result> queue;

  /** Written only for the batch in flight, which the queue orders after the previous one. */
  private long sequence;

  private volatile @Nullable LogFailure failure;

  IdempotentSender(LogClient client, Duration retryFor) {
    this.client = client;
    this.retryFor = retryFor;
    this.queue = new RequestAccumulator<>(this::sendBatch, FULL_BATCH_BYTES, Long.MAX_VALUE);
  }

  /** Returns the failure of an append that was not sent because an earlier one has failed. */
  static LogFailure stoppedBy(LogFailure earlier) {
    return (earlier.isTransient() ? Code.UNAVAILABLE : Code.FAILED_PRECONDITION)
        .failure("the producer has stopped at an earlier append: %s", earlier.getMessage());
  }

  /** Sends an append after all earlier ones, which must be for the same log. */
  CompletionStage<Result> send(Operation append) {
    return queue.send(append, append.getSerializedSize()).thenApply(LogFailure::check);
  }

  /** Returns the failure of the batch at which this sender has stopped, if it has. */
  @Nullable LogFailure failure() {
    return failure;
  }

  private CompletionStage<List<Result>> sendBatch(List<Operation> appends) {
    var batch = new Batch(appends);
    LogFailure earlier = failure;
    if (earlier == null) {
      batch.attempt();
    } else {
      batch.failAll(stoppedBy(earlier));
    }
    return batch.results;
  }

  /** Appends that are sent as one request. Used by one attempt at a time. */
  private final class Batch {

    private final List<Operation> appends;
    private final Operation request;
    private final long startNanos = client.scheduler().nanoTime();
    private final CompletableFuture<List<Result>> results = new CompletableFuture<>();
    private int attempts;
    private boolean mayBeAppended;

    Batch(List<Operation> appends) {
      this.appends = appends;
      Append.Builder all = Append.newBuilder().setProducer(producer).setSequence(sequence);
      appends.forEach(each -> all.addAllChunks(each.getAppend().getChunksList()));
      this.request = appends.getFirst().toBuilder().setAppend(all).build();
    }

    void attempt() {
      attempts++;
      var _ =
          client
              .execute(request)
              .whenComplete((result, failed) -> {
                if (failed == null) {
                  onAppended(result.getOffset());
                } else {
                  onFailed(LogFailure.of(failed));
                }
              });
    }

    private void onAppended(long first) {
      var offsets = new ArrayList<Result>(appends.size());
      long count = 0;
      for (Operation each : appends) {
        offsets.add(Result.newBuilder().setOffset(first + count).build());
        for (Chunk chunk : each.getAppend().getChunksList()) {
          count += chunk.getCount();
        }
      }
      sequence += count;
      results.complete(offsets);
    }

    private void onFailed(LogFailure failed) {
      mayBeAppended |= failed.code() == Code.UNKNOWN;
      var waited = Duration.ofNanos(client.scheduler().nanoTime() - startNanos);
      if (failed.isTransient() && waited.compareTo(retryFor) < 0) {
        if (attempts == 1) {
          LOG.warn(
              "A producer waits up to {} s for [{}]: {}",
              retryFor.toSeconds(),
              request.getLog(),
              failed.getMessage());
        }
        var _ = client.scheduler().after(RETRY_DELAY, this::attempt);
        return;
      }
      LogFailure last = mayBeAppended ? Code.UNKNOWN.failure("%s", failed.getMessage()) : failed;
      failure = last;
      failAll(last);
    }

    void failAll(LogFailure cause) {
      results.complete(Collections.nCopies(appends.size(), cause.toResult()));
    }
  }
}
