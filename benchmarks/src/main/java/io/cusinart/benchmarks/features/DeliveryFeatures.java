package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.concurrent;
import static io.cusinart.benchmarks.features.Inputs.newName;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.ConsumerGroup;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import java.time.Duration;
import java.util.List;

/** A log that is delivered to 1,000 entities. The size is the number of records. Stateless. */
final class DeliveryFeatures {

  private static final int IDS = 1_000;
  private static final int RECORDS = 20_000;

  static final List<Feature> ALL =
      List.of(
          new Feature(
              "log: to entities, against tasks",
              RECORDS,
              DeliveryFeatures::deliver,
              new Baseline("a processor whose tasks ask", DeliveryFeatures::askInTasks)),
          new Feature(
              "log: to entities, against commands",
              RECORDS,
              DeliveryFeatures::deliver,
              new Baseline("concurrent commands", DeliveryFeatures::ask)));

  record Meter(long units) implements Entity<Meter, Long, Long> {
    @Override
    public Next<Meter, Long> on(Long more) {
      return save(new Meter(units + more), units + more);
    }
  }

  private DeliveryFeatures() {}

  private static EntityType<Long, Long> meters(Entities entities) {
    return entities.stored("meter", new Meter(0));
  }

  private static EntityType<Long, Long> meters(Client client) {
    return meters(Entities.open(client.node().services()));
  }

  private static ConsumerGroup group(Client client, int records) {
    CommitLog log = client.service(CommitLogs.class).create("usage-" + records);
    if (Stages.join(log.read(0, 1)).isEmpty()) {
      try (var producer = log.producer(Duration.ofMinutes(1))) {
        for (int i = 0; i < records; i++) {
          String id = Integer.toString(i % IDS);
          var _ = producer.append(id, id);
        }
      }
    }
    return log.group(newName());
  }

  private static Run deliver(Client client, int records) {
    ConsumerGroup group = group(client, records);
    var meters = meters(client);
    String prefix = newName();
    return () -> {
      try (var processor = group.deliverTo(meters, each -> prefix + each.text(), _ -> 1L)) {
        processor.awaitEnd();
      }
    };
  }

  private static Run askInTasks(Client client, int records) {
    ConsumerGroup group = group(client, records).inKeyOrder();
    String prefix = newName();
    var _ = meters(client).exists(prefix).join(); // Starts the entities on the workers.
    DistributedComputation<CommitLogRecord, Long> ask =
        (each, task) ->
            Stages.join(meters(task.service(Entities.class)).ask(prefix + each.text(), 1L));
    return () -> {
      try (var processor = group.process(client.engine(), DistributedComputation.blocking(ask))) {
        processor.awaitEnd();
      }
    };
  }

  private static Run ask(Client client, int commands) {
    var meters = meters(client);
    String prefix = newName();
    return concurrent(commands, i -> meters.ask(prefix + i % IDS, 1L));
  }
}
