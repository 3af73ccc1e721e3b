package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.sharding.entity.DeliveredRecord;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.DeliverySource;
import io.cusinart.sharding.entity.EntityDelivery;
import io.cusinart.sharding.entity.EntityType;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The way from the records of a group to entities, with the user's two functions. Immutable. */
record DeliveryRoute<C>(
    ConsumerGroup group,
    EntityType<C, ?> entities,
    Function<CommitLogRecord, String> id,
    Function<CommitLogRecord, ? extends C> command) {

  /** Stands for the id of a record that has none. */
  static final String NO_ID = "";

  private static final int MAX_ID_CHARS = 1_024;

  DeliveryRoute {
    requireNonNull(id, "id");
    requireNonNull(command, "command");
    var _ = EntityDelivery.typeNameOf(entities);
    if (group.results.isPresent()) {
      throw new IllegalStateException("a delivery to entities has no results; remove resultsTo");
    }
  }

  String typeName() {
    return EntityDelivery.typeNameOf(entities);
  }

  /** Identifies a log by the number of its original, which a restore keeps and a new log lacks. */
  DeliverySource sourceOf(LogStatus log) {
    SequencedMap<Long, Long> ancestors = LogLineage.parse(log.getSettings().getRestoredFrom());
    long original = ancestors.isEmpty() ? log.getNumber() : ancestors.firstEntry().getKey();
    return new DeliverySource(sourcePrefix() + original, log.getNumber(), ancestors);
  }

  /** Returns what the names of this group's sources have in common. */
  String sourcePrefix() {
    return group.log.name() + "/" + group.name + "/";
  }

  /** Returns the id of a record, or reports why it has {@link #NO_ID}. */
  String idOf(CommitLogRecord record, Consumer<Rejection> rejections) {
    try {
      String found = requireNonNull(id.apply(record), "the id is null");
      if (found.isEmpty()
          || found.length() > MAX_ID_CHARS
          || !new String(found.getBytes(UTF_8), UTF_8).equals(found)) {
        throw new IllegalArgumentException(
            "the id must be 1 to %s characters of valid Unicode but has %s"
                .formatted(MAX_ID_CHARS, found.length()));
      }
      return found;
    } catch (Exception | Error thrown) { // from the program's code
      EntityDelivery.throwIfTransient(thrown);
      rejections.accept(
          new Rejection(record.offset(), thrown.toString(), group.failures.isEmpty()));
      return NO_ID;
    }
  }

  DeliveredRecord<C> address(Kind kind, CommitLogRecord record, String entity) {
    return new DeliveredRecord<>(kind, record.offset(), entity, () -> command.apply(record));
  }
}
