package io.cusinart.cli;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.LogProcessor;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import java.util.stream.IntStream;

/** An entity that counts the offsets of a log, and ignores those that it has passed. */
record Meter(long next, long count) implements Entity<Meter, Long, Long> {

  static final String GROUP = "metering";

  private static final int METERS = 25;

  @Override
  public Next<Meter, Long> on(Long offset) {
    return offset < next ? reply(count) : save(new Meter(offset + 1, count + 1), count + 1);
  }

  record Count() implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord event, TaskContext task) {
      var meters = typeIn(task.service(Entities.class));
      return "count " + Stages.join(meters.ask(event.text(), event.offset()));
    }
  }

  private static EntityType<Long, Long> typeIn(Entities entities) {
    return entities.stored("meter", new Meter(0, 0));
  }

  /** Appends an event for each meter. */
  static void appendRound(CommitLog events) {
    IntStream.range(0, METERS)
        .mapToObj(i -> events.append("m" + i, "m" + i))
        .toList()
        .forEach(Stages::join);
  }

  static LogProcessor startProcessor(Cusinart node, CommitLog events, CommitLog results) {
    return events.group(GROUP).inKeyOrder().resultsTo(results).process(node.engine(), new Count());
  }

  static long total(Entities entities) {
    var meters = typeIn(entities);
    return IntStream.range(0, METERS).mapToLong(i -> Stages.join(meters.ask("m" + i, -1L))).sum();
  }
}
