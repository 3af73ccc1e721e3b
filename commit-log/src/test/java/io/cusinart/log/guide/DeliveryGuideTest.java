package io.cusinart.log.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.ConsumerGroup;
import io.cusinart.log.LogProcessor;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntitySettings;
import io.cusinart.sharding.entity.EntityType;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The guide's code and promises for a delivery to entities, on one real node. */
@Tag("cluster")
@Timeout(120)
final class DeliveryGuideTest {

  private final LocalCluster cluster = Cusinart.local(1);

  /** Adds up its commands, and ends at 0. */
  record Meter(long units) implements Entity<Meter, Long, Long> {
    @Override
    public Next<Meter, Long> on(Long more) {
      return more == 0 ? Next.delete(units) : save(new Meter(units + more), units + more);
    }
  }

  @BeforeEach
  void awaitService() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> !cluster.service(CommitLogs.class).list().isEmpty());
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  private EntityType<Long, Long> meters(EntitySettings settings) {
    return Entities.open(cluster.nodes().getFirst().services(), settings)
        .stored("meter", new Meter(0));
  }

  @Test
  void guideDeliversAndRepairs() {
    CommitLogs logs = cluster.service(CommitLogs.class);
    CommitLog events = logs.create("events");
    Stages.join(events.append(null, "a 5"));
    Stages.join(events.append(null, "a 0x10"));
    var meters = meters(EntitySettings.DEFAULT);
    Function<CommitLogRecord, String> meterOf = each -> each.text().substring(0, 1);
    Function<CommitLogRecord, Long> commandOf = each -> Long.parseLong(each.text().substring(2));
    // tag::deliver
    ConsumerGroup metering = events.group("metering").failuresTo(logs.create("dead-events"));
    try (LogProcessor processor = metering.deliverTo(meters, meterOf, commandOf)) {
      processor.awaitEnd();
    }
    // end::deliver
    commandOf = each -> Long.decode(each.text().substring(2));
    // tag::redeliver
    ConsumerGroup.Redelivery result = metering.redeliverTo(meters, meterOf, commandOf);
    // end::redeliver

    assertThat(result).isEqualTo(new ConsumerGroup.Redelivery(1, 0));
    assertThat(meters.ask("a", 0L).join()).isEqualTo(21);
  }

  /** The marks of all the entities need several times the store's memory. */
  @Test
  void fullStoreIsAnOutageThatEndsWhenDeletedEntitiesAreForgotten() {
    CommitLogs logs = cluster.service(CommitLogs.class);
    CommitLog events = logs.create("events");
    CommitLog letters = logs.create("dead-events");
    var meters =
        meters(
            EntitySettings.DEFAULT
                .withMaxMemoryBytes(100_000)
                .withKeyRetention(Duration.ofSeconds(1)));
    var page = IntStream.range(0, 50).mapToObj(_ -> CommitLogRecord.of("")).toList();

    try (LogProcessor processor =
        events.group("g").failuresTo(letters).deliverTo(meters, e -> "m" + e.offset(), _ -> 0L)) {
      for (int i = 0; i < 12; i++) {
        Stages.join(events.append(page));
        processor.awaitEnd();
      }
    }

    assertThat(Stages.join(letters.describe()).next()).isZero();
  }
}
