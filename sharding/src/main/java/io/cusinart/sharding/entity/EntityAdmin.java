package io.cusinart.sharding.entity;

import io.cusinart.core.operator.OperatorClient;
import io.cusinart.sharding.BackupFile;
import io.cusinart.sharding.entity.EntityCommands.Overdue;
import io.cusinart.sharding.entity.StoreOperation.Counts;
import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.Ids;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects, backs up and restores the stored entities of a running cluster, without the
 * application's classes. Thread-safe. Methods block, and throw {@code RuntimeFailure}.
 *
 * <p>It needs a real node. A restore can be repeated, and its cluster may have another number of
 * shards than that of the backup.
 *
 * @see Entities#admin
 */
public final class EntityAdmin {

  static final String SERVICE = "stored-entities";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final BackupFile FILE = new BackupFile("entities");

  /** Takes a verb and its parameters, and returns the reply; see {@link EntityCommands}. */
  private final BinaryOperator<String> node;

  EntityAdmin(BinaryOperator<String> node) {
    this.node = node;
  }

  /** Returns the entities that a tool reaches through a node that has opened them. */
  public static EntityAdmin of(OperatorClient client) {
    return new EntityAdmin((verb, json) ->
        EntityCommands.isChange(verb)
            ? client.change(SERVICE, verb, json, TIMEOUT)
            : client.query(SERVICE, verb, json, TIMEOUT));
  }

  /** Returns the number of entities of each type that has any, sorted by type. */
  public Map<String, Long> count() {
    return call("count", Map.of(), Counts.class).byType();
  }

  /** Returns a page of ids, like {@link EntityType#list}. */
  public List<String> list(String type, @Nullable String after, int limit) {
    return call("list", new EntityCommands.Listing(type, after, limit), Ids.class).ids();
  }

  /** Returns a page of the entities that are due, like {@link EntityType#due}. */
  public List<DueEntity> due(String type, @Nullable DueEntity after, int limit) {
    var listing =
        new EntityCommands.OverdueListing(type, after == null ? null : Overdue.of(after), limit);
    return Stream.of(call("overdue", listing, Overdue[].class)).map(Overdue::toEntity).toList();
  }

  /** Returns the stored form of a state as JSON; empty if the entity does not exist. */
  public Optional<String> show(String type, String id) {
    return Optional.of(
            node.apply("show", EntityCommands.toJson(new EntityCommands.Selection(type, id))))
        .filter(json -> !json.equals("null"));
  }

  /** Deletes an entity, and returns true if it existed. */
  public boolean delete(String type, String id) {
    return call("delete", new EntityCommands.Selection(type, id), Boolean.class);
  }

  /**
   * Writes all entities with their idempotency keys to a file, and returns their number. Each
   * entity is copied as it was at one moment during the call. The file appears only when it is
   * complete.
   */
  public long backup(Path file) {
    var entities = new AtomicLong();
    FILE.write(
        file,
        pieces -> {
          for (var cursor = new EntityCommands.Cursor(0, Export.START); cursor != null; ) {
            var piece = call("backup", cursor, EntityCommands.Piece.class);
            pieces.accept(piece.data());
            entities.addAndGet(piece.entities());
            cursor = piece.next();
          }
        });
    return entities.get();
  }

  /**
   * Sets the entities of a backup to their states in it, and returns their number. Other entities
   * are unchanged. A damaged file changes nothing, and an interrupted restore can be repeated.
   */
  public long restore(Path file) {
    var entities = new AtomicLong();
    FILE.restore(file, piece -> entities.addAndGet(call("restore", piece, Long.class)));
    return entities.get();
  }

  private <T> T call(String verb, Object parameters, Class<T> reply) {
    return EntityCommands.fromJson(node.apply(verb, EntityCommands.toJson(parameters)), reply);
  }
}
