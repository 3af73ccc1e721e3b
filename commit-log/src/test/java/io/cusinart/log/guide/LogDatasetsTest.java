package io.cusinart.log.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.dataflow.Dataset;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.LogDatasets;
import io.cusinart.log.Retention;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Datasets of logs on two real nodes, with the code of the guide. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LogDatasetsTest {

  record Sale(String customer, long cents) {
    static Sale parse(String line) {
      String[] fields = line.split(",", -1);
      return new Sale(fields[0], Long.parseLong(fields[1]));
    }
  }

  private final LocalCluster cluster = Cusinart.local(2);
  private final ExecutionEngine engine = cluster.engine();
  private final CommitLogs logs = cluster.service(CommitLogs.class);

  @BeforeAll
  void awaitService() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> !logs.list().isEmpty());
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private CommitLog append(String name, String... texts) {
    CommitLog log = logs.create(name);
    Stages.join(log.append(Stream.of(texts).map(CommitLogRecord::of).toList()));
    return log;
  }

  @Test
  void guideAddsUpTheSalesOfEachCustomer() {
    append("sales", "ada,250", "bob,100", "ada,40");

    // tag::totals
    var records = LogDatasets.records(engine, logs.get("sales"));
    var sales = records.map(record -> Sale.parse(record.text()));
    var totals = sales.reduceByKey(Sale::customer, Sale::cents, Long::sum).toList();
    // end::totals

    assertThat(totals).containsExactlyInAnyOrder(Map.entry("ada", 290L), Map.entry("bob", 100L));
  }

  @Test
  void rangeOfSeveralPartitionsAndPagesHasEachRecordOnceInOrder() {
    CommitLog log = logs.create("long");
    Stages.join(log.append(Stream.generate(() -> CommitLogRecord.of("x")).limit(110_000).toList()));

    Dataset<Long> offsets =
        LogDatasets.records(engine, log, 3, 109_998).map(CommitLogRecord::offset);

    assertThat(offsets.collectPartitions((_, all, _) -> all.count()))
        .containsExactly(54_998L, 54_997L);
    assertThat(offsets.toList()).isEqualTo(LongStream.range(3, 109_998).boxed().toList());
  }

  @Test
  void laterAppendsAreNotPartOfADataset() {
    var empty = LogDatasets.records(engine, logs.create("growing"));
    var records = LogDatasets.records(engine, append("growing", "a", "b"));

    append("growing", "c");

    assertThat(empty.count()).isZero();
    assertThat(records.map(CommitLogRecord::text).toList()).containsExactly("a", "b");
  }

  @Test
  void logThatWasCreatedAgainFailsTheDataset() {
    var records = LogDatasets.records(engine, append("replaced", "a", "b"));

    logs.delete("replaced");
    append("replaced", "c", "d");

    assertThatThrownBy(records::count).hasMessageContaining("was deleted and created again");
  }

  @Test
  void expiredRecordsFailTheDatasetThatHadThem() {
    CommitLog log = append("expiring", "a", "b");
    var records = LogDatasets.records(engine, log);

    logs.create("expiring", Retention.ofAge(Duration.ofMillis(1)));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Stages.join(log.describe()).first() == 2);
    Stages.join(logs.create("expiring", Retention.UNLIMITED).append("", "c"));

    assertThatThrownBy(records::count).hasMessageContaining("0 is out of range");
    assertThat(LogDatasets.records(engine, log).map(CommitLogRecord::text).toList())
        .containsExactly("c");
  }

  @Test
  void unknownLogAndRangesOutsideALogAreRefusedAtOnce() {
    CommitLog log = append("short", "a", "b");
    List<Runnable> mistakes =
        List.of(
            () -> LogDatasets.records(engine, logs.get("none")),
            () -> LogDatasets.records(engine, log, -1, 1),
            () -> LogDatasets.records(engine, log, 2, 1),
            () -> LogDatasets.records(engine, log, 0, 3));

    assertThat(mistakes)
        .allSatisfy(
            each -> assertThatThrownBy(each::run).isInstanceOf(RuntimeFailure.Invalid.class));
  }
}
