package io.cusinart.kvs.resp;

import io.cusinart.kvs.resp.ShardLanes.Step;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The requests between {@code MULTI} and {@code EXEC} as one atomic batch. A request that is wrong
 * gets its error among the replies, as in Redis. One that this store does not support discards the
 * whole transaction. Not thread-safe.
 */
final class TransactionPlan {

  private final CommandContext context;
  private final RespSession session;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Function<List<OperationResult>, RespReply>> replies = new ArrayList<>();
  private final TreeSet<Integer> shards = new TreeSet<>();

  TransactionPlan(CommandContext context, RespSession session) {
    this.context = context;
    this.session = session;
  }

  void add(RespRequest request) {
    try {
      add(request, CommandTable.find(request).planner().plan(context, session, request));
    } catch (CommandException wrong) {
      if (wrong.isUnsupported()) {
        throw new CommandException("EXECABORT Transaction discarded because of: " + wrong.text());
      }
      replies.add(_ -> new RespReply.Failure(wrong.text()));
    }
  }

  private void add(RespRequest request, CommandPlan plan) {
    switch (plan) {
      case CommandPlan.Answer(RespReply reply) -> replies.add(_ -> reply);
      case CommandPlan.OnKeys(var onKeys, var toReply) -> {
        onKeys.forEach(this::addShards);
        add(onKeys, toReply);
      }
      case CommandPlan.IfAllAbsent(var puts) ->
          add(
              request,
              CommandPlan.onKey(
                  new Operation.PutIfAllAbsent(puts), result -> RespReply.flag(result.done())));
      case CommandPlan.OnAllShards(Operation operation, var toReply) -> {
        for (int i = 0; i < context.store().count(); i++) {
          shards.add(i);
        }
        add(List.of(operation), toReply);
      }
      default ->
          throw CommandException.unsupported(
              "ERR '%s' cannot be part of a transaction here".formatted(request.name()));
    }
  }

  private void add(
      List<? extends Operation> added, Function<List<OperationResult>, RespReply> toReply) {
    int from = operations.size();
    int to = from + added.size();
    operations.addAll(added);
    replies.add(
        results -> ReplyErrors.toReply(context.store(), added, results.subList(from, to), toReply));
  }

  private void addShards(Operation.OnKey operation) {
    List<Bytes> keys =
        operation instanceof Operation.OnSeveralKeys several
            ? several.keys()
            : List.of(operation.key());
    keys.forEach(key -> shards.add(context.shardOf(key)));
  }

  /**
   * Returns the transaction as a step.
   *
   * @param watched versions that keys must still have
   * @throws CommandException if its keys are on several shards
   */
  Step toStep(List<StoreBatch.Watched> watched) {
    watched.forEach(each -> shards.add(context.store().shardOf(each.key())));
    if (shards.size() > 1) {
      throw crossSlot();
    }

    int shard = shards.isEmpty() ? 0 : shards.getFirst();
    return new Step(shard, new StoreBatch(operations, watched, true, context.store().limits()));
  }

  static CommandException crossSlot() {
    return new CommandException(
        "CROSSSLOT Keys in request don't hash to the same slot: give them a common tag in braces,"
            + " as in {user:7}:name");
  }

  boolean isEmpty() {
    return operations.isEmpty();
  }

  /** Returns the replies of all requests, or none if a watched key has changed. */
  RespReply toReply(BatchReply reply) {
    return reply.status() == BatchReply.Status.CONFLICT
        ? new RespReply.NoItems()
        : new RespReply.Items(replies.stream().map(each -> each.apply(reply.results())).toList());
  }
}
