package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreOperation.BatchedCommand;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.KeyedRequest;
import io.cusinart.sharding.entity.StoreOperation.Refusal;
import io.cusinart.sharding.entity.StoreReply.Conflict;
import io.cusinart.sharding.entity.StoreReply.Refused;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.entity.StoreReply.Saved;
import io.cusinart.sharding.entity.StoreReply.State;
import io.cusinart.sharding.internal.objects.ObjectSnapshot;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One command to a stored entity. Its steps follow each other, and a further one follows only when
 * the shard has said that the last one had no effect.
 *
 * <p>The command goes to the leader of its shard, whose sessions suppress duplicates. If the leader
 * cannot execute it, this node does, with optimistic concurrency control: it reads the state, and
 * saves the result with the version that it builds on.
 */
final class StoredCall<S extends Entity<S, C, R>, C, R> implements EntityRequest<R> {

  private final StoredType<S, C, R> type;
  private final EntityDefinition<S, C, R> definition;
  private final EntityCatalog catalog;
  private final String key;
  private final C command;
  private final String idempotencyKey;
  private long deadlineNanos;
  private Duration timeSlice = BatchExecution.TIME_SLICE;

  /** Copies the command at once, because the caller may reuse its objects while the copy waits. */
  StoredCall(StoredType<S, C, R> type, String id, C command, String idempotencyKey) {
    this.type = type;
    this.definition = type.definition();
    this.catalog = type.catalog();
    this.key = EntityDefinition.keyOf(definition.type(), id);
    this.command = copyOf(command);
    this.idempotencyKey = idempotencyKey;
  }

  private static <C> C copyOf(C command) {
    return ObjectSnapshot.of(command).copy().orElse(command);
  }

  /** Returns a copy for one execution, which may change it, and may be repeated. */
  C copyCommand() {
    return copyOf(command);
  }

  String idempotencyKey() {
    return idempotencyKey;
  }

  /** Returns the time slice of a batch that begins with this command and runs on this node. */
  Duration timeSlice() {
    return timeSlice;
  }

  void limitTimeSlice(Duration limit) {
    timeSlice = Collections.min(List.of(limit, BatchExecution.TIME_SLICE));
  }

  boolean isQuery() {
    return command instanceof Query;
  }

  /** Returns the command for the leader; empty if it cannot travel. */
  Optional<BatchedCommand> encode() {
    try {
      return Optional.of(definition.objects().encode(command))
          .filter(bytes -> bytes.length <= EntityHost.MAX_MESSAGE_BYTES)
          .map(bytes ->
              new BatchedCommand(
                  idempotencyKey, type.fingerprint() ^ definition.fingerprintOf(command), bytes));
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  @Override
  public boolean canBatchWith(EntityRequest<?> later) {
    return catalog.supportsBatches()
        && later instanceof StoredCall<?, ?, ?> call
        && definition.isEquivalentTo(call.definition);
  }

  @Override
  public CompletionStage<?> send(List<QueuedRequest<R>> batch) {
    if (batch.size() > 1) {
      return new StoredBatchCall<>(type, key, batch).start();
    }
    deadlineNanos = batch.getFirst().deadlineNanos();
    return start().thenAccept(batch.getFirst().reply()::complete);
  }

  private CompletionStage<R> start() {
    checkDeadline();
    if (idempotencyKey.isEmpty() && definition.objects().isShipped()) {
      return readAndExecute();
    }
    if (idempotencyKey.isEmpty() && type.declined().get()) {
      return catalog
          .readUnlessHosted(key, type.fingerprint())
          .thenCompose(state -> {
            type.declined().set(state.isPresent());
            return state.map(this::execute).orElseGet(this::askLeader);
          });
    }
    return askLeader();
  }

  private CompletionStage<R> askLeader() {
    Optional<BatchedCommand> encoded = encode();
    int code = encoded.map(BatchedCommand::fingerprint).orElse(0);
    byte[] bytes = encoded.map(BatchedCommand::command).orElse(new byte[0]);
    if (!idempotencyKey.isEmpty()) {
      return catalog
          .execute(new KeyedRequest(key, idempotencyKey, code, bytes))
          .thenCompose(this::onLeaderReply);
    }
    if (encoded.isEmpty()) {
      return readAndExecute();
    }
    var request = new Request(key, code, bytes);
    return (isQuery() ? catalog.query(request) : catalog.execute(request))
        .thenCompose(this::onLeaderReply);
  }

  private CompletionStage<R> onLeaderReply(StoreReply reply) {
    return switch (reply) {
      case Replied(byte[] value) -> CompletableFuture.completedStage(decodeReply(value));
      case Conflict _ -> start();
      case State _ -> {
        type.declined().set(true);
        yield readAndExecute();
      }
      case Refused(Refusal refusal) -> throw refusal.toFailure();
      case Saved _ -> throw savedWithoutReply(key);
    };
  }

  static RuntimeFailure savedWithoutReply(String key) {
    return new RuntimeFailure.Indeterminate(
        "[%s] was saved, but its leader has sent no reply".formatted(key));
  }

  /** Callers repeat a keyed command after Indeterminate, and would get the same bytes again. */
  R decodeReply(byte[] reply) {
    try {
      return EntityClient.<R>decodeReply(definition.objects(), reply);
    } catch (RuntimeFailure.Indeterminate unreadable) {
      if (idempotencyKey.isEmpty()) {
        throw unreadable;
      }
      var failure =
          new RuntimeFailure.Invalid(
              "the command to [%s] with the idempotency key [%s] was already applied, but this version of the application cannot read its stored reply; do not repeat it, and read the entity's state instead"
                  .formatted(key, idempotencyKey));
      failure.addSuppressed(unreadable);
      throw failure;
    }
  }

  private CompletionStage<R> readAndExecute() {
    return catalog.read(key).thenCompose(this::execute);
  }

  private CompletionStage<R> execute(State stored) {
    checkDeadline();
    EntityDefinition.Outcome<R> outcome = definition.execute(key, copyCommand(), stored);
    CompletionStage<R> done = CompletableFuture.completedStage(outcome.reply());
    boolean keyed = !idempotencyKey.isEmpty();
    if (outcome.state().length == 0 && !outcome.deletes() && !keyed) {
      return done;
    }
    Commit commit =
        outcome
            .toCommit(keyed ? definition.encodeReceipt(key, outcome.reply()) : new byte[0])
            .withKey(idempotencyKey, type.keyRetention());
    return catalog
        .execute(commit)
        .thenCompose(reply ->
            switch (reply) {
              case Saved _, Replied _ when !keyed -> done;
              case State newer -> execute(newer);
              default -> onLeaderReply(reply);
            });
  }

  private void checkDeadline() {
    if (definition.clock().nanoTime() - deadlineNanos >= 0) {
      throw busy(key);
    }
  }

  static RuntimeFailure busy(String key) {
    return EntityClient.unavailable(
        "[%s] was busy until the timeout; nothing was changed".formatted(key));
  }
}
