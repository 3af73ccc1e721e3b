package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.entity.BatchExecution.Encoded;
import io.cusinart.sharding.entity.BatchExecution.Failed;
import io.cusinart.sharding.entity.BatchExecution.Input;
import io.cusinart.sharding.entity.BatchExecution.Result;
import io.cusinart.sharding.entity.BatchExecution.Returned;
import io.cusinart.sharding.entity.BatchExecution.Site;
import io.cusinart.sharding.entity.StoreOperation.BatchInput;
import io.cusinart.sharding.entity.StoreOperation.BatchRequest;
import io.cusinart.sharding.entity.StoreOperation.BatchedCommand;
import io.cusinart.sharding.entity.StoreOperation.ReadForBatch;
import io.cusinart.sharding.entity.StoreOperation.Replies;
import io.cusinart.sharding.entity.StoreReply.Conflict;
import io.cusinart.sharding.entity.StoreReply.Refused;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.entity.StoreReply.Saved;
import io.cusinart.sharding.entity.StoreReply.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * One attempt to execute several commands to a stored entity with one log entry: on the leader or,
 * like a {@link StoredCall}, on this node. It answers the first commands, and leaves the others,
 * which have had no effect, in their queue. Its steps follow each other.
 */
final class StoredBatchCall<S extends Entity<S, C, R>, C, R> {

  private static final CompletionStage<Void> ENDED = CompletableFuture.completedStage(null);

  private final StoredType<S, C, R> type;
  private final EntityDefinition<S, C, R> definition;
  private final String key;
  private final List<QueuedRequest<R>> batch;

  StoredBatchCall(StoredType<S, C, R> type, String key, List<QueuedRequest<R>> batch) {
    this.type = type;
    this.definition = type.definition();
    this.key = key;
    this.batch = batch;
  }

  @SuppressWarnings("unchecked") // Only calls with equivalent definitions share a batch.
  private StoredCall<S, C, R> callAt(int index) {
    return (StoredCall<S, C, R>) batch.get(index).request();
  }

  CompletionStage<Void> start() {
    if (definition.objects().isShipped()) {
      return read().thenCompose(this::execute);
    }
    return type.declined().get()
        ? read().thenCompose(input -> input.hosted() ? askLeader() : execute(input))
        : askLeader();
  }

  private CompletionStage<BatchInput> read() {
    List<String> keys =
        IntStream.range(0, batch.size()).mapToObj(i -> callAt(i).idempotencyKey()).toList();
    return type.catalog()
        .readForBatch(new ReadForBatch(key, type.fingerprint(), keys))
        .thenApply(input -> {
          type.declined().set(!input.hosted());
          return input;
        });
  }

  private CompletionStage<Void> askLeader() {
    List<BatchedCommand> commands = encodeCommands();
    if (commands.isEmpty()) {
      return read().thenCompose(this::execute);
    }
    var request = new BatchRequest(key, commands);
    boolean readOnly = IntStream.range(0, commands.size()).allMatch(i -> callAt(i).isQuery());
    return (readOnly ? type.catalog().query(request) : type.catalog().execute(request))
        .handle((reply, failure) ->
            failure == null
                ? onLeaderReply(reply, commands.size())
                : fail(commands.size(), failure))
        .thenCompose(next -> next);
  }

  /** Encodes the first commands, up to one that cannot travel or does not fit any more. */
  private List<BatchedCommand> encodeCommands() {
    var commands = new ArrayList<BatchedCommand>();
    for (int bytes = 0; commands.size() < batch.size() && bytes < EntityHost.MAX_MESSAGE_BYTES; ) {
      Optional<BatchedCommand> next = callAt(commands.size()).encode();
      if (next.isEmpty()) {
        break;
      }
      commands.add(next.get());
      bytes += next.get().command().length;
    }
    return commands;
  }

  private CompletionStage<Void> onLeaderReply(StoreReply reply, int sent) {
    switch (reply) {
      case Replied(byte[] data) ->
          answer(Replies.decode(data).replies().stream().<Result<R>>map(Encoded::new).toList());
      case State _ -> {
        return read().thenCompose(this::execute);
      }
      case Refused _ -> sendAlone(sent);
      case Conflict _ -> {}
      case Saved _ -> throw StoredCall.savedWithoutReply(key);
    }
    return ENDED;
  }

  private CompletionStage<Void> execute(BatchInput stored) {
    var inputs = new ArrayList<Input<C>>();
    for (byte[] receipt : stored.receipts()) {
      StoredCall<S, C, R> call = callAt(inputs.size());
      inputs.add(new Input<>(call::copyCommand, call.idempotencyKey(), receipt));
    }
    return execute(new State(stored.version(), stored.state()), inputs);
  }

  private CompletionStage<Void> execute(State stored, List<Input<C>> inputs) {
    var execution = new BatchExecution<>(definition, key, stored, inputs, Site.CALLER);
    long startNanos = definition.clock().nanoTime();
    List<Result<R>> results = executeBeforeTimeout(execution);
    int unaffected = Math.min(results.size(), execution.countResultsBeforeChange());
    answer(results.subList(0, unaffected));
    if (unaffected == results.size()) {
      return ENDED;
    }
    // All other time of this attempt is spent on the state's encoding and on the round trip.
    long commandNanos =
        Math.min(definition.clock().nanoTime() - startNanos, callAt(0).timeSlice().toNanos());
    return type.catalog()
        .execute(execution.toCommit(new byte[0], type.keyRetention()))
        .handle((reply, failure) -> {
          switch (reply) {
            case null -> fail(results.size(), failure);
            case Saved _, Replied _ -> answer(results);
            case Refused _ -> sendAlone(results.size());
            case State _, Conflict _ -> {
              long totalNanos = definition.clock().nanoTime() - startNanos;
              shortenBatches(Duration.ofNanos(totalNanos - commandNanos));
              if (reply instanceof State newer && unaffected == 0 && canRepeatWithoutRead(inputs)) {
                return execute(newer, inputs);
              }
            }
          }
          return ENDED;
        })
        .thenCompose(next -> next);
  }

  /** Returns no results if a command has blocked until the whole batch has failed. */
  private List<Result<R>> executeBeforeTimeout(BatchExecution<S, C, R> execution) {
    var ended = new AtomicBoolean();
    Runnable giveUp =
        () -> {
          if (ended.compareAndSet(false, true)) {
            var _ = fail(batch.size(), StoredCall.busy(key));
          }
        };
    Registration timer = definition.clock().after(batch.getFirst().timeout(), giveUp);
    List<Result<R>> results = execution.execute(callAt(0).timeSlice());
    timer.close();
    return ended.compareAndSet(false, true) ? results : List.of();
  }

  /** A batch that takes much longer than a single command would always lose against those. */
  private void shortenBatches(Duration overhead) {
    IntStream.range(0, batch.size()).forEach(i -> callAt(i).limitTimeSlice(overhead.dividedBy(2)));
  }

  /** Saving a read keeps a caller that has lost a conflict from losing the next one too. */
  private boolean canRepeatWithoutRead(List<Input<C>> inputs) {
    return definition.clock().nanoTime() - batch.getFirst().deadlineNanos() < 0
        && inputs.stream().allMatch(each -> each.idempotencyKey().isEmpty());
  }

  private void answer(List<Result<R>> results) {
    for (int i = 0; i < results.size(); i++) {
      CompletableFuture<R> reply = batch.get(i).reply();
      try {
        switch (results.get(i)) {
          case Returned<R>(R value) -> reply.complete(value);
          case Encoded<R>(byte[] value) -> reply.complete(callAt(i).decodeReply(value));
          case Failed<R>(Throwable cause) -> reply.completeExceptionally(cause);
        }
      } catch (RuntimeException | Error unreadable) {
        reply.completeExceptionally(unreadable);
      }
    }
  }

  /** A full shard may still accept some of the commands, such as those that free memory. */
  private void sendAlone(int count) {
    batch.subList(0, count).forEach(QueuedRequest::sendAlone);
  }

  /** Fails the first commands. A query among them has certainly had no effect. */
  private CompletionStage<Void> fail(int count, Throwable failure) {
    Throwable cause = PeerClient.causeOf(failure);
    for (int i = 0; i < count; i++) {
      batch
          .get(i)
          .reply()
          .completeExceptionally(
              cause instanceof RuntimeFailure.Indeterminate && callAt(i).isQuery()
                  ? EntityClient.unavailable(String.valueOf(cause.getMessage()))
                  : cause);
    }
    return ENDED;
  }
}
