package io.cusinart.sharding.entity;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import io.cusinart.sharding.internal.client.PageReads;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stored entities as the source of a {@link Dataset}. Stateless. */
public final class EntityDatasets {

  private EntityDatasets() {}

  /**
   * Returns the id and the state of each existing entity of a type. Each shard is one partition, in
   * the order of its ids, which a worker reads in pages of about 256 KiB.
   *
   * <p>A reading is not a snapshot. It has each entity that exists throughout it exactly once, also
   * if shards move or change their leaders, and one that is created or deleted meanwhile at most
   * once. Each state is that of one moment during the reading, so it includes all commands that
   * have completed before. Each terminal operation reads again, unless the dataset is cached.
   *
   * <p>A partition that is lost with its worker is read again. If its entities have changed, and a
   * later stage has already used it, the operation fails with {@link RuntimeFailure.ResultLost}. A
   * task waits about a minute for a shard that is unavailable, and fails at a state that cannot be
   * read.
   *
   * @param entities a result of {@link Entities#stored}. Its initial state and its migration are
   *     sent to the workers, which decode the states with them
   * @param stateClass the class of the states, or their sealed interface
   * @throws RuntimeFailure.Invalid if the entities are not stored, or have another class
   */
  public static <S extends Entity<S, C, R>, C, R> Dataset<Map.Entry<String, S>> states(
      ExecutionEngine engine, EntityType<C, R> entities, Class<S> stateClass) {
    if (!(entities instanceof StoredEntities<?, C, R> stored)) {
      throw new RuntimeFailure.Invalid(
          "a dataset needs stored entities; declare the type with Entities.stored");
    }
    EntityDefinition<?, C, R> definition = stored.definition();
    Object initial = definition.initial().declared();
    if (!stateClass.isInstance(initial)) {
      throw new RuntimeFailure.Invalid(
          "the entities [%s] are declared with a state of %s, which is no %s"
              .formatted(definition.type(), initial.getClass().getName(), stateClass.getName()));
    }
    Migration migration = definition.states().migration();
    var reader =
        new ShardReader<>(
            definition.type(),
            stateClass.cast(initial),
            migration.equals(Migration.NONE) ? null : migration,
            stored.shardCount());
    return Dataset.read(engine, IntStream.range(0, reader.shards()).boxed().toList(), reader);
  }

  /**
   * Reads the states of one shard.
   *
   * @param migration null for none, since a copy of {@link Migration#NONE} would not equal it
   * @param shards the number of shards that the program reads
   */
  private record ShardReader<S>(String type, S initial, @Nullable Migration migration, int shards)
      implements DistributedComputation<Integer, Stream<Map.Entry<String, S>>> {

    @Override
    public Stream<Map.Entry<String, S>> execute(Integer shard, TaskContext task) {
      EntityCatalog catalog = task.service(Entities.class).catalog();
      if (catalog.shardCount() != shards) {
        throw new RuntimeFailure.Invalid(
            "the workers have %s shards of entities, but the program has %s; open them with the same settings"
                .formatted(catalog.shardCount(), shards));
      }
      var codec = new EntityStateCodec<>(initial, migration == null ? Migration.NONE : migration);
      return new TypeScan(type, position -> PageReads.await(() -> catalog.export(shard, position)))
          .states()
          .map(each ->
              Map.entry(
                  EntityDefinition.idOf(each.key()),
                  codec.decode(each.key(), each.data()).state()));
    }
  }
}
