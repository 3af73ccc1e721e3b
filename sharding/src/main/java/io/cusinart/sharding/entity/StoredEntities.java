package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreCommand.Save;
import io.cusinart.sharding.entity.StoreReply.Conflict;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.entity.StoreReply.Saved;
import io.cusinart.sharding.entity.StoreReply.State;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The way to the stored entities of one type. Thread-safe.
 *
 * <p>A command goes to the leader of its shard, whose sessions suppress duplicates. If the leader
 * cannot execute it, this node does, with optimistic concurrency control: it reads the state, and
 * saves the result with the version that it builds on.
 */
final class StoredEntities<S extends Entity<S, C, R>, C, R> implements EntityClient.Sender<C, R> {

  private final EntityDefinition<S, C, R> definition;
  private final int fingerprint;
  private final ReplicatedShards shards;
  private final Scheduler scheduler;

  StoredEntities(
      EntityDefinition<S, C, R> definition, ReplicatedShards shards, Scheduler scheduler) {
    this.definition = definition;
    this.fingerprint = definition.fingerprint();
    this.shards = shards;
    this.scheduler = scheduler;
  }

  @Override
  public CompletionStage<R> send(String id, C command, long deadlineNanos) {
    var call = new Call(id, command, deadlineNanos);
    return encode(command).map(call::sendToLeader).orElseGet(call::readAndExecute);
  }

  private Optional<byte[]> encode(C command) {
    try {
      return Optional.of(definition.objects().encode(command))
          .filter(bytes -> bytes.length <= EntityHost.MAX_MESSAGE_BYTES);
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  /**
   * One command. A further step follows only when the shard has said that the last one had no
   * effect.
   */
  private final class Call {

    private final int shard;
    private final String key;
    private final C command;
    private final long deadlineNanos;

    Call(String id, C command, long deadlineNanos) {
      this.shard = shards.shardOf(id.getBytes(StandardCharsets.UTF_8));
      this.key = definition.keyOf(id);
      this.command = command;
      this.deadlineNanos = deadlineNanos;
    }

    CompletionStage<R> sendToLeader(byte[] encoded) {
      checkDeadline();
      byte[] request = new Request(key, fingerprint, encoded).encode();
      return onReply(
          command instanceof Query ? shards.query(shard, request) : shards.execute(shard, request),
          reply ->
              switch (reply) {
                case Replied(byte[] value) ->
                    CompletableFuture.completedStage(
                        EntityClient.<R>decodeReply(definition.objects(), value));
                case Conflict _ -> sendToLeader(encoded);
                case State _ -> readAndExecute();
                case Saved _ ->
                    throw new RuntimeFailure.Indeterminate(
                        "[%s] was saved, but its new leader has an older version and lacks the reply"
                            .formatted(key));
              });
    }

    CompletionStage<R> readAndExecute() {
      return onReply(
          shards.query(shard, key.getBytes(StandardCharsets.UTF_8)),
          state -> execute((State) state));
    }

    private CompletionStage<R> execute(State stored) {
      checkDeadline();
      Next<S, R> next = definition.run(definition.decodeState(key, stored), command);
      CompletionStage<R> done = CompletableFuture.completedStage(next.reply());
      S state = next.state();
      if (state == null) {
        return done;
      }
      var save = new Save(key, stored.version(), definition.encodeState(key, state));
      return onReply(
          shards.execute(shard, save.encode()),
          reply -> reply instanceof State newer ? execute(newer) : done);
    }

    /** Continues on a virtual thread, since the next step runs the user's code. */
    private CompletionStage<R> onReply(
        CompletionStage<byte[]> reply, Function<StoreReply, CompletionStage<R>> next) {
      return reply.thenApply(StoreReply::decode).thenComposeAsync(next, scheduler::execute);
    }

    private void checkDeadline() {
      if (scheduler.nanoTime() - deadlineNanos >= 0) {
        throw EntityClient.unavailable(
            "[%s] was busy until the timeout; nothing was changed".formatted(key));
      }
    }
  }
}
