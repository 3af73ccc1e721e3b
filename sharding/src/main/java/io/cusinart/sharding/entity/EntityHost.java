package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.BatchExecution.Encoded;
import io.cusinart.sharding.entity.BatchExecution.Failed;
import io.cusinart.sharding.entity.BatchExecution.Input;
import io.cusinart.sharding.entity.BatchExecution.Result;
import io.cusinart.sharding.entity.BatchExecution.Site;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreOperation.BatchRequest;
import io.cusinart.sharding.entity.StoreOperation.BatchedCommand;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.Replies;
import io.cusinart.sharding.entity.StoreReply.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The types of stored entities that this node can run for the shards that it leads. Thread-safe.
 */
final class EntityHost {

  /** Maximum size of an encoded command or reply. */
  static final int MAX_MESSAGE_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(EntityHost.class);

  private record Hosted(EntityDefinition<?, ?, ?> definition, int fingerprint) {}

  private final Map<String, Hosted> definitions = new ConcurrentHashMap<>();

  void add(EntityDefinition<?, ?, ?> definition) {
    definitions.put(definition.type(), new Hosted(definition, definition.fingerprint()));
  }

  /** Returns true if the type of an entity is declared here with this fingerprint. */
  boolean hosts(String key, int fingerprint) {
    Hosted hosted = definitions.get(EntityDefinition.typeOf(key));
    return hosted != null && hosted.fingerprint() == fingerprint;
  }

  /**
   * Executes a command. Returns empty, which leaves the command to its caller, if the type is
   * unknown or different here, command or reply cannot travel, or the entity throws.
   */
  Optional<Commit> execute(Request request, State state) {
    try {
      return Optional.ofNullable(definitions.get(EntityDefinition.typeOf(request.key())))
          .flatMap(hosted -> hosted.definition().execute(request, hosted.fingerprint(), state))
          .filter(commit -> commit.reply().length <= MAX_MESSAGE_BYTES);
    } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError thrown) {
      LOG.debug("A command to [{}] is left to its caller", request.key(), thrown);
      return Optional.empty();
    }
  }

  /**
   * Executes the first commands of a batch, up to one that is left to its caller. Returns their
   * commit, whose reply has their {@link Replies}; empty if there are none.
   *
   * @param receipts returns the stored reply for an idempotency key, or an empty array
   */
  Optional<StoreOperation> execute(
      BatchRequest batch, State state, Function<String, byte[]> receipts, Duration keyRetention) {
    Hosted hosted = definitions.get(EntityDefinition.typeOf(batch.key()));
    if (hosted == null || batch.commands().isEmpty()) {
      return Optional.empty();
    }
    BatchExecution<?, ?, ?> execution =
        prepare(hosted.definition(), hosted.fingerprint(), batch, state, receipts);
    var replies = new ArrayList<byte[]>();
    for (Result<?> each : execution.execute(BatchExecution.TIME_SLICE)) {
      if (each instanceof Encoded<?>(byte[] reply)) {
        replies.add(reply);
      } else if (each instanceof Failed<?>(Throwable cause)) {
        LOG.debug("A command to [{}] is left to its caller", batch.key(), cause);
      }
    }
    return replies.isEmpty()
        ? Optional.empty()
        : Optional.of(execution.toCommit(new Replies(replies).encode(), keyRetention));
  }

  private static <S extends Entity<S, C, R>, C, R> BatchExecution<S, C, R> prepare(
      EntityDefinition<S, C, R> definition,
      int fingerprint,
      BatchRequest batch,
      State state,
      Function<String, byte[]> receipts) {
    var inputs = new ArrayList<Input<C>>();
    for (BatchedCommand each : batch.commands()) {
      Supplier<C> command =
          () ->
              definition
                  .decodeIfSameCode(each.command(), each.fingerprint(), fingerprint)
                  .orElseThrow(() -> new IllegalStateException("the caller has other code"));
      inputs.add(
          new Input<>(command, each.idempotencyKey(), receipts.apply(each.idempotencyKey())));
    }
    return new BatchExecution<>(definition, batch.key(), state, inputs, Site.LEADER);
  }
}
