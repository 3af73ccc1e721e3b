package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.StoreOperation.ForgetMarks;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommit;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommits;
import io.cusinart.sharding.entity.StoreOperation.MarkedStates;
import io.cusinart.sharding.entity.StoreOperation.ReadMarked;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Delivers the records of a source to stored entities, each once. It serves the commit log, and is
 * not API. Not thread-safe. Methods block, throw {@link RuntimeFailure}, and can then be repeated.
 *
 * <p>A caller sends the records that its {@link DeliveryProgress} has ids for, and advances that
 * when all of them are finished. Any number of callers may do so at once.
 */
public final class EntityDelivery<C> {

  private static final int MAX_CAUSES = 20;

  private final StoredType<?, C, ?> type;
  private final EntityClient client;
  private final DeliverySource source;
  private final String markKey;
  private final String progressKey;

  /** The progress as this object has last read or written it. */
  private byte[] storedProgress = new byte[0];

  /** Creates the delivery to entities that {@link #typeNameOf} accepts. Does not block. */
  public EntityDelivery(EntityType<C, ?> entities, DeliverySource source) {
    this.type = requireStored(entities).type();
    this.client = requireStored(entities).client();
    this.source = source;
    this.markKey = DeliveryReceipts.markKeyOf(source);
    this.progressKey = DeliveryReceipts.progressKeyOf(typeNameOf(entities), source.name());
  }

  /**
   * Returns the name of a type of entities.
   *
   * @throws RuntimeFailure.Invalid if they are not stored
   */
  public static String typeNameOf(EntityType<?, ?> entities) {
    return requireStored(entities).type().definition().type();
  }

  private static <C> StoredEntities<?, C, ?> requireStored(EntityType<C, ?> entities) {
    if (entities instanceof StoredEntities<?, C, ?> stored) {
      return stored;
    }
    throw new RuntimeFailure.Invalid(
        "a log is delivered to stored entities only; pass the result of Entities.stored");
  }

  /** Throws {@link RuntimeFailure.Unavailable} if a failure says nothing about its record. */
  public static void throwIfTransient(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (cause instanceof RuntimeFailure.Unavailable
          || cause instanceof RuntimeFailure.Indeterminate
          || cause instanceof InterruptedException
          || cause instanceof CancellationException
          || cause instanceof OutOfMemoryError) {
        throw EntityClient.unavailable("a record has failed with " + cause);
      }
      cause = cause.getCause();
    }
  }

  /**
   * Reads the progress, and returns the one with which to continue.
   *
   * @param groupOffset the position that the source has for its consumer
   * @param first the offset of the source's oldest record
   * @param warnings takes a sentence for each way in which the source and the entities differ
   */
  public DeliveryProgress resume(long groupOffset, long first, Consumer<String> warnings) {
    storedProgress =
        call(new ReadMarked(markKey, List.of(progressKey))).entities().getFirst().mark();
    return DeliveryProgress.resume(storedProgress, source, groupOffset, first, warnings);
  }

  /**
   * Stores a progress. Returns false if another caller has stored one since this one did.
   *
   * @throws RuntimeFailure.Invalid if the entities were restored meanwhile
   */
  public boolean save(DeliveryProgress progress) {
    byte[] wanted = progress.encode();
    var commit = new MarkedCommit(progressKey, 0, new byte[0], false, storedProgress, wanted);
    MarkedStates reply = call(new MarkedCommits(markKey, List.of(commit)));
    byte[] found = reply.conflicts().isEmpty() ? wanted : reply.entities().getFirst().mark();
    if (found.length > 0 && found[0] != DeliveryProgress.LIVE) {
      throw new RuntimeFailure.Invalid(
          "the entities [%s] were restored during the delivery; start it again when the restore has ended"
              .formatted(type.definition().type()));
    }
    // An earlier attempt, whose reply was lost, may have stored it.
    boolean saved = Arrays.equals(found, wanted);
    if (saved) {
      storedProgress = wanted;
    }
    return saved;
  }

  /**
   * Removes the marks of deleted entities, if the retention of idempotency keys has passed since
   * the last time. Only the marks of records that were finished then go, because a paused caller or
   * a backup that is being taken may still need the others. Returns the progress to store.
   */
  public DeliveryProgress sweepIfDue(DeliveryProgress progress) {
    long now = type.definition().clock().currentTimeMillis();
    if (now - progress.sweptMillis() < type.keyRetention().toMillis()) {
      return progress;
    }
    if (progress.sweptOffset() > 0) {
      var request = new ForgetMarks(type.definition().type(), markKey, progress.sweptOffset());
      var _ = Stages.join(client.track(() -> type.catalog().forget(request)));
    }
    return progress.sweptAt(now);
  }

  /**
   * Runs the records that their entities lack, and returns how many of them have taken effect.
   *
   * @param records with different offsets, in the order in which each entity must get them
   * @param passesRejected false if an entity takes no records after one that it has rejected
   * @param rejections called by several threads
   */
  public long deliver(
      List<DeliveredRecord<C>> records, boolean passesRejected, Consumer<Rejection> rejections) {
    return deliver(
        new DeliveryQueue.Context<>(type.definition(), source, passesRejected, rejections),
        records);
  }

  private <S extends Entity<S, C, R>, R> long deliver(
      DeliveryQueue.Context<S, C, R> context, List<DeliveredRecord<C>> records) {
    var shards = new HashMap<Integer, ShardDelivery<S, C, R>>();
    for (DeliveredRecord<C> each : records) {
      String key = EntityDefinition.keyOf(type.definition().type(), each.id());
      shards
          .computeIfAbsent(
              type.catalog().shardOf(key), _ -> new ShardDelivery<>(context, this::call))
          .add(key, each);
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Long>> counts =
          shards.values().stream()
              .map(each -> CompletableFuture.supplyAsync(each::run, threads))
              .toList();
      return counts.stream().mapToLong(Stages::join).sum();
    }
  }

  private MarkedStates call(StoreOperation operation) {
    return Stages.join(client.track(() -> type.catalog().callMarked(operation)));
  }
}
