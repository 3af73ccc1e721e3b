package io.cusinart.sharding.entity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.services.Admin;
import io.cusinart.sharding.entity.StoreOperation.Counts;
import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.Ids;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.Restore;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The node's side of {@link EntityAdmin}: commands and replies in JSON. Thread-safe. */
final class EntityCommands implements Admin.Handler {

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  record Selection(String type, String id) {}

  record Listing(String type, @Nullable String after, int limit) {}

  /** A {@link DueEntity} with its time in milliseconds. */
  record Overdue(String id, long millis, long version) {

    static Overdue of(DueEntity entity) {
      return new Overdue(entity.id(), DueTimeCodec.toMillis(entity.time()), entity.version());
    }

    DueEntity toEntity() {
      return new DueEntity(id, Instant.ofEpochMilli(millis), version);
    }
  }

  record OverdueListing(String type, @Nullable Overdue after, int limit) {}

  record Cursor(int shard, Export position) {}

  /** A piece of a backup file, with the number of its states and the cursor for the next one. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Piece(byte[] data, long entities, @Nullable Cursor next) {}

  private static final RecordFormat<Restore> PIECES = new RecordFormat<>(Restore.class);

  private final EntityCatalog catalog;

  EntityCommands(EntityCatalog catalog) {
    this.catalog = catalog;
  }

  static boolean isChange(String verb) {
    return verb.equals("delete") || verb.equals("restore");
  }

  @Override
  public boolean changes(String verb) {
    return isChange(verb);
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    String json = command.json();
    CompletionStage<?> reply =
        switch (command.verb()) {
          case "count" -> catalog.count().thenApply(Counts::new);
          case "list" -> list(fromJson(json, Listing.class));
          case "overdue" -> listOverdue(fromJson(json, OverdueListing.class));
          case "show" -> show(keyOf(fromJson(json, Selection.class)));
          case "delete" -> catalog.delete(keyOf(fromJson(json, Selection.class)));
          case "backup" -> backup(fromJson(json, Cursor.class));
          case "restore" -> restore(fromJson(json, byte[].class));
          default ->
              throw new RuntimeFailure.Invalid(
                  "entities have no command [%s], only count, list, overdue, show, delete, backup and restore"
                      .formatted(command.verb()));
        };
    return reply.thenApply(EntityCommands::toJson);
  }

  private static String keyOf(Selection entity) {
    return EntityDefinition.keyOf(entity.type(), entity.id());
  }

  private CompletionStage<Ids> list(Listing listing) {
    return catalog.list(listing.type(), listing.after(), listing.limit()).thenApply(Ids::new);
  }

  private CompletionStage<List<Overdue>> listOverdue(OverdueListing listing) {
    Overdue after = listing.after();
    return catalog
        .due(listing.type(), after == null ? null : after.toEntity(), listing.limit())
        .thenApply(page -> page.stream().map(Overdue::of).toList());
  }

  private CompletionStage<?> show(String key) {
    return catalog
        .read(key)
        .thenApply(state ->
            state.version() == 0 ? null : EntityStateCodec.parse(key, state.data()).root());
  }

  private CompletionStage<Piece> backup(Cursor cursor) {
    int shard = cursor.shard();
    Cursor nextShard =
        shard + 1 < catalog.shardCount() ? new Cursor(shard + 1, Export.START) : null;
    return catalog
        .export(shard, cursor.position())
        .thenApply(page -> {
          Export next = page.next();
          return new Piece(
              PIECES.encode(new Restore(page.items())).bytes(),
              countStates(page.items()),
              next == null ? nextShard : new Cursor(shard, next));
        });
  }

  private CompletionStage<Long> restore(byte[] piece) {
    List<Item> items;
    try {
      items = PIECES.decode(piece).items();
    } catch (RecordMappingException malformed) {
      throw new RuntimeFailure.Invalid(
          "this is not a piece of a backup: " + malformed.getMessage());
    }
    return catalog.restore(DeliveryReceipts.withNotices(items)).thenApply(_ -> countStates(items));
  }

  private static long countStates(List<Item> items) {
    return items.stream().filter(Item::isState).count();
  }

  static String toJson(@Nullable Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static <T> T fromJson(String json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (JsonProcessingException malformed) {
      throw new RuntimeFailure.Invalid(
          "malformed command to the entities: " + malformed.getOriginalMessage());
    }
  }
}
