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
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The code of the reference on operating a group. */
@Tag("cluster")
@Timeout(120)
final class GroupGuideTest {

  private static void skipOne(CommitLogs logs) {
    // tag::skip
    ConsumerGroup billing = logs.get("orders").group("billing");
    ConsumerGroup.Position position = Stages.join(billing.position());
    if (position.lag() > 0) {
      Stages.join(billing.commit(position.offset() + position.expired() + 1)); // skips one record
    }
    // end::skip
  }

  @Test
  void programSkipsOneRecordAtATimeUntilTheEnd() {
    try (LocalCluster cluster = Cusinart.local(1)) {
      CommitLogs logs = cluster.service(CommitLogs.class);
      CommitLog orders =
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .ignoreExceptionsInstanceOf(RuntimeFailure.class)
              .until(() -> logs.create("orders"), _ -> true);
      Stages.join(orders.append(List.of(CommitLogRecord.of("a"), CommitLogRecord.of("b"))));

      for (long offset : List.of(1L, 2L, 2L)) {
        skipOne(logs);

        assertThat(Stages.join(orders.group("billing").position()))
            .isEqualTo(new ConsumerGroup.Position(offset, 2 - offset, 0));
      }
    }
  }
}
