package io.cusinart.kvs.resp;

import static java.util.Objects.requireNonNull;

import io.cusinart.kvs.resp.ShardLanes.Step;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request that was started, until its reply is written. Used on one event loop only. */
final class PendingReply {

  /** The version of the protocol in which the reply is written. */
  final int version;

  /** True if the connection is closed after this reply. */
  final boolean closes;

  private final List<Step> steps;
  private final Function<List<BatchReply>, RespReply> toReply;
  private @Nullable RespReply reply;
  private int endedSteps;

  private PendingReply(
      int version,
      boolean closes,
      List<Step> steps,
      Function<List<BatchReply>, RespReply> toReply,
      @Nullable RespReply reply) {
    this.version = version;
    this.closes = closes;
    this.steps = steps;
    this.toReply = toReply;
    this.reply = reply;
  }

  static PendingReply of(int version, RespReply reply, boolean closes) {
    return new PendingReply(version, closes, List.of(), _ -> reply, reply);
  }

  /** Returns a pending reply that {@link #complete} will complete. */
  static PendingReply later(int version) {
    return new PendingReply(version, false, List.of(), _ -> RespReply.NIL, null);
  }

  /** Returns a pending reply that is made when all steps have ended. */
  static PendingReply of(
      int version,
      StoreClient store,
      List<Step> steps,
      Function<List<BatchReply>, RespReply> toReply) {
    return new PendingReply(
        version,
        false,
        steps,
        replies -> {
          RespReply refusal = firstRefusal(store, steps);
          return refusal == null ? toReply.apply(replies) : refusal;
        },
        null);
  }

  private static @Nullable RespReply firstRefusal(StoreClient store, List<Step> steps) {
    for (Step each : steps) {
      RespReply error = ReplyErrors.errorOf(store, each.shard, replyOf(each).status());
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  /** Returns a pending reply for steps of one operation each. */
  static PendingReply ofResults(
      int version,
      StoreClient store,
      List<Step> steps,
      Function<List<OperationResult>, RespReply> toReply) {
    return of(
        version,
        store,
        steps,
        replies -> {
          var operations = new ArrayList<Operation>(steps.size());
          var results = new ArrayList<OperationResult>(steps.size());
          for (int i = 0; i < steps.size(); i++) {
            operations.add(steps.get(i).batch.operations().getFirst());
            results.add(replies.get(i).results().getFirst());
          }
          return ReplyErrors.toReply(store, operations, results, toReply);
        });
  }

  void complete(RespReply newReply) {
    reply = newReply;
  }

  /** Returns the reply, or null if it is not complete. */
  @Nullable RespReply reply() {
    while (endedSteps < steps.size() && steps.get(endedSteps).ended()) {
      endedSteps++;
    }
    if (reply == null && !steps.isEmpty() && endedSteps == steps.size()) {
      reply = makeReply();
    }
    return reply;
  }

  /** Returns the size of the replies of all steps. */
  long sizeBytes() {
    long bytes = 0;
    for (Step each : steps) {
      bytes += each.replyBytes();
    }
    return bytes;
  }

  private RespReply makeReply() {
    for (Step each : steps) {
      if (each.failure != null) {
        return ReplyErrors.of(each.failure, mayHaveChanged());
      }
    }
    var replies = new ArrayList<BatchReply>(steps.size());
    steps.forEach(each -> replies.add(replyOf(each)));
    return toReply.apply(replies);
  }

  private static BatchReply replyOf(Step ended) {
    return requireNonNull(ended.reply, "reply");
  }

  /** Returns whether a step that changes something was carried out, or may have been. */
  private boolean mayHaveChanged() {
    return steps.stream()
        .filter(each -> !each.batch.readOnly())
        .anyMatch(each -> each.failure == null || ReplyErrors.isIndeterminate(each.failure));
  }

  /** Returns a step of one operation. */
  static Step step(int shard, Operation operation, StoreBatch.Limits limits) {
    // An atomic step is sent alone, so its refusal affects no other step.
    boolean atomic = operation instanceof Operation.OnSeveralKeys;
    return new Step(shard, new StoreBatch(List.of(operation), List.of(), atomic, limits));
  }
}
