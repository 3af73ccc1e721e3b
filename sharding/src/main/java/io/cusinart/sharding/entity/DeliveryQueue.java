package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import io.cusinart.sharding.entity.BatchExecution.Failed;
import io.cusinart.sharding.entity.BatchExecution.Input;
import io.cusinart.sharding.entity.BatchExecution.Result;
import io.cusinart.sharding.entity.BatchExecution.Site;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.Marked;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommit;
import io.cusinart.sharding.entity.StoreReply.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The records that wait for one entity. It runs the first of them on a stored state, and learns
 * whether the shard has taken the result. Not thread-safe.
 */
final class DeliveryQueue<S extends Entity<S, C, R>, C, R> {

  /**
   * The parts that the queues of one delivery share.
   *
   * @param passesRejected false if an entity takes no records after one that it has rejected
   * @param rejections called by several threads, and only when a rejection is final
   */
  record Context<S extends Entity<S, C, R>, C, R>(
      EntityDefinition<S, C, R> definition,
      DeliverySource source,
      boolean passesRejected,
      Consumer<Rejection> rejections) {}

  private static final int MAX_BATCH_RECORDS = 1_000;

  private final Context<S, C, R> context;
  private final List<DeliveredRecord<C>> records = new ArrayList<>();

  /** The results of the first records in the commit that was prepared last. */
  private List<Result<R>> results = List.of();

  DeliveryQueue(Context<S, C, R> context) {
    this.context = context;
  }

  void add(DeliveredRecord<C> record) {
    records.add(record);
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Runs the first records that an entity lacks. Returns empty only if the queue is then empty. */
  Optional<MarkedCommit> prepare(Marked entity, Duration timeSlice) {
    var mark = new DeliveryMark(context.source(), entity.mark());
    records.removeIf(each -> !mustRun(each, mark));
    int count = Math.min(records.size(), MAX_BATCH_RECORDS);
    if (records.stream().anyMatch(each -> each.kind() == Kind.UNROUTED)) {
      count = Math.min(count, Math.max(1, mark.roomForAdopted()));
    }
    while (count > 0) {
      BatchExecution<S, C, R> execution = executionOf(entity, count);
      results = execution.execute(timeSlice);
      count = countRecordable(mark);
      if (count == results.size()) {
        return Optional.of(commitOf(entity, execution, mark));
      }
    }
    if (!records.isEmpty()) {
      block(entity.key());
    }
    return Optional.empty();
  }

  /** Reports a record that is rejected without running. */
  private boolean mustRun(DeliveredRecord<C> record, DeliveryMark mark) {
    boolean awaited = mark.awaits(record);
    if (!awaited && record.kind() == Kind.IN_ORDER && mark.hasRejected(record)) {
      reject(record, "it was rejected in an earlier attempt", !context.passesRejected());
    } else if (awaited && record.kind() == Kind.UNROUTED && mark.roomForAdopted() <= 0) {
      String reason =
          "its entity has taken %s records that had no id at first, the limit"
              .formatted(DeliveryMark.MAX_OFFSETS);
      reject(record, reason, false);
      return false;
    }
    return awaited;
  }

  private BatchExecution<S, C, R> executionOf(Marked entity, int count) {
    List<Input<C>> inputs = records.stream().limit(count).map(DeliveryQueue::inputOf).toList();
    var state = new State(entity.version(), entity.state());
    return new BatchExecution<>(context.definition(), entity.key(), state, inputs, Site.CALLER);
  }

  private static <C> Input<C> inputOf(DeliveredRecord<C> record) {
    return new Input<>(
        () -> requireNonNull(record.command().get(), "the command is null"),
        StoreOperation.NO_KEY,
        new byte[0]);
  }

  /** Returns the number of results before the first rejection that the mark cannot take. */
  private int countRecordable(DeliveryMark mark) {
    int room = context.passesRejected() ? mark.roomForRejected() : 0;
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof Failed<R>(Throwable cause)) {
        EntityDelivery.throwIfTransient(cause);
        if (records.get(i).kind() == Kind.IN_ORDER && --room < 0) {
          return i;
        }
      }
    }
    return results.size();
  }

  private MarkedCommit commitOf(
      Marked entity, BatchExecution<S, C, R> execution, DeliveryMark mark) {
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof Failed) {
        mark.onRejected(records.get(i));
      } else {
        mark.onApplied(records.get(i));
      }
    }
    var commit = (Commit) execution.toCommit(new byte[0], Duration.ZERO);
    return new MarkedCommit(
        entity.key(),
        entity.version(),
        commit.state(),
        commit.deletes(),
        entity.mark(),
        mark.encode());
  }

  /** Gives up at the first record, which has failed. */
  private void block(String key) {
    String reason = ((Failed<R>) results.getFirst()).cause().toString();
    reject(
        records.getFirst(),
        context.passesRejected()
            ? "[%s] has %s dead letters, the limit, and rejects another: %s"
                .formatted(key, DeliveryMark.MAX_OFFSETS, reason)
            : reason,
        true);
    records.clear();
  }

  /** Ends the records of the prepared commit, and returns how many have taken effect. */
  int onCommitted() {
    int applied = results.size();
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof Failed<R>(Throwable cause)) {
        reject(records.get(i), cause.toString(), false);
        applied--;
      }
    }
    records.subList(0, results.size()).clear();
    return applied;
  }

  private void reject(DeliveredRecord<C> record, String reason, boolean blocking) {
    context.rejections().accept(new Rejection(record.offset(), reason, blocking));
  }
}
