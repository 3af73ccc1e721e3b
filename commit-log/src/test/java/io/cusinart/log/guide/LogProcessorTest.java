package io.cusinart.log.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.LogRecorder;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.ConsumerGroup;
import io.cusinart.log.LogProcessor;
import io.cusinart.log.LogProducer;
import io.cusinart.log.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Java API on two real nodes, with the code of the guide. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LogProcessorTest {

  @RegisterExtension final LogRecorder warnings = new LogRecorder("io.cusinart.log");

  private final LocalCluster cluster = Cusinart.local(2);
  private final Cusinart node = cluster.nodes().getFirst();

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @BeforeAll
  void awaitService() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> !cluster.service(CommitLogs.class).list().isEmpty());
  }

  private static String invoice(String order) {
    return order
        + " = "
        + Stream.of(order.split(" x ", -1)).mapToLong(Long::parseLong).reduce(1, (a, b) -> a * b);
  }

  private static List<CommitLogRecord> readAll(CommitLog log, long from) {
    var all = new ArrayList<CommitLogRecord>();
    for (boolean more = true; more; ) {
      more = all.addAll(Stages.join(log.read(from + all.size(), 500)));
    }
    return all;
  }

  @Test
  void guideAppendsAndReads() {
    // tag::append
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog events = logs.create("events", Retention.ofAge(Duration.ofDays(7)));
      long offset = Stages.join(events.append("ada", "signed in"));
      List<CommitLogRecord> page = Stages.join(events.read(offset, 100));
      System.out.println(page.getFirst().text());
    }
    // end::append
    DistributedComputation<String, String> first =
        (name, task) ->
            Stages.join(task.service(CommitLogs.class).get(name).read(0, 1)).getFirst().text();
    assertThat(cluster.engine().submit(first, "events").join()).isEqualTo("signed in");
  }

  @Test
  void guideProcessesOrders() {
    // tag::process
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog orders = logs.create("orders");
      try (LogProducer producer = orders.producer(Duration.ofMinutes(5))) {
        producer.append("ada", "3 x 250");
        producer.append("bob", "many x 100");
      } // waits for the appends, and throws if one has failed

      LogProcessor billing =
          orders
              .group("billing")
              .inKeyOrder()
              .resultsTo(logs.create("invoices"))
              .failuresTo(logs.create("failed"))
              .process(node.engine(), (record, task) -> invoice(record.text()));
      billing.awaitEnd();
    }
    // end::process
    CommitLogs logs = cluster.service(CommitLogs.class);
    assertThat(readAll(logs.get("invoices"), 0))
        .containsExactly(
            CommitLogRecord.of("ada".getBytes(UTF_8), "3 x 250 = 750".getBytes(UTF_8))
                .withHeader("source-offset", "0"));
    assertThat(readAll(logs.get("failed"), 0))
        .singleElement()
        .satisfies(each ->
            assertThat(each.header("error").orElseThrow()).contains("NumberFormatException"));
    assertThat(Stages.join(logs.get("orders").group("billing").position()))
        .isEqualTo(new ConsumerGroup.Position(2, 0, 0));
    assertThat(warnings.lines())
        .anySatisfy(line ->
            assertThat(line).contains("offset 1 of [orders] to [failed]", "NumberFormatException"));
  }

  @Test
  void standbyContinuesWhereTheActiveProcessorStoppedAndResultsKeepTheirOrder() {
    try (var logs = CommitLogs.open(node.services());
        var others = CommitLogs.open(cluster.nodes().getLast().services())) {
      CommitLog numbers = logs.create("numbers");
      CommitLog copies = logs.create("copies");
      LogProcessor active =
          numbers.group("g").resultsTo(copies).process(node.engine(), (record, _) -> record.text());
      IntStream.range(0, 2_500).forEach(i -> numbers.append("", "" + i));
      active.awaitEnd();
      LogProcessor standby =
          others
              .get("numbers")
              .group("g")
              .resultsTo(copies)
              .process(node.engine(), (record, _) -> record.text());
      assertThatThrownBy(() -> Stages.join(numbers.group("g").commit(0)))
          .hasMessageContaining("lease");

      active.close();
      Stages.join(numbers.append("", "2500"));
      standby.awaitEnd();

      assertThat(readAll(copies, 0).stream().map(CommitLogRecord::text).toList())
          .isEqualTo(IntStream.rangeClosed(0, 2_500).mapToObj(Integer::toString).toList());
    }
  }

  @Test
  void failureWithoutALogForItStopsTheProcessorAtItsRecord() {
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog input = logs.create("input");
      input.append(Stream.of("1", "x", "3").map(CommitLogRecord::of).toList());
      ConsumerGroup group = input.group("g").resultsTo(logs.create("output"));

      LogProcessor processor = group.process(node.engine(), (record, _) -> invoice(record.text()));

      assertThatThrownBy(processor::awaitEnd)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("at offset 1");
      assertThat(Stages.join(group.position()).offset()).isOne();
      assertThat(readAll(logs.get("output"), 0)).hasSize(1);
    }
  }

  @Test
  void resultsAreCommittedWhileALaterRecordOfTheirPageRuns() {
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog input = logs.create("uneven");
      CommitLog output = logs.create("even");
      CommitLog gate = logs.create("gate");
      Stages.join(input.append(Stream.of("a", "b", "slow", "c").map(CommitLogRecord::of).toList()));
      ConsumerGroup group = input.group("g").resultsTo(output);

      LogProcessor processor = group.process(node.engine(), new AwaitGate());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Stages.join(group.position()).offset() == 2);
      assertThat(readAll(output, 0)).hasSize(2);
      gate.append("", "open");
      processor.awaitEnd();

      assertThat(readAll(output, 0))
          .extracting(CommitLogRecord::text)
          .containsExactly("a", "b", "slow", "c");
    }
  }

  /** Returns the text of a record; for "slow" only when the log "gate" has a record. */
  private record AwaitGate() implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord record, TaskContext task) {
      if (record.text().equals("slow")) {
        Stages.join(task.service(CommitLogs.class).get("gate").read(0, 1, Duration.ofMinutes(2)));
      }
      return record.text();
    }
  }

  /** nats-server#2083 */
  @Test
  void processorReportsExpiredRecordsAndGoesOn() {
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog log = logs.create("expiring");
      Stages.join(log.group("g").commit(0));
      Stages.join(log.append(List.of(CommitLogRecord.of("a"), CommitLogRecord.of("b"))));
      logs.create("expiring", Retention.ofAge(Duration.ofMillis(1)));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Stages.join(log.describe()).first() == 2);
      logs.create("expiring", Retention.UNLIMITED).append("", "c");

      LogProcessor processor =
          log.group("g")
              .resultsTo(logs.create("rest"))
              .process(node.engine(), (record, _) -> record.text());
      processor.awaitEnd();

      assertThat(processor.expired()).isEqualTo(2);
      assertThat(readAll(logs.get("rest"), 0))
          .extracting(CommitLogRecord::text)
          .containsExactly("c");
    }
  }

  @Test
  void mistakesAreReportedAsInvalid() {
    try (var logs = CommitLogs.open(node.services())) {
      CommitLog log = logs.create("mistakes");
      List<Runnable> mistakes =
          List.of(
              () -> logs.create("a/b"),
              () -> logs.delete("none"),
              () -> Stages.join(log.append(null, new byte[(1 << 20) + 1])),
              () -> Stages.join(log.read(1, 1)),
              () -> logs.get("none").group("g").process(node.engine(), (_, _) -> "").awaitEnd());

      assertThat(mistakes)
          .allSatisfy(
              each -> assertThatThrownBy(each::run).isInstanceOf(RuntimeFailure.Invalid.class));
    }
  }

  private static List<String> textsOf(CommitLog log) {
    return readAll(log, 0).stream().map(CommitLogRecord::text).toList();
  }

  /** Appends each record to a log, and reports an outage after the first append of offset 1. */
  private record Trace(String log) implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord record, TaskContext task) {
      CommitLog trace = task.service(CommitLogs.class).get(log);
      boolean fails = record.offset() == 1 && !textsOf(trace).contains(record.text());
      Stages.join(trace.append(List.of(record)));
      if (fails) {
        throw new IllegalStateException("not stored", new RuntimeFailure.Indeterminate("no reply"));
      }
      return record.text();
    }
  }

  @Test
  void recordThatMeetsAnOutageIsRepeatedBeforeTheNextOfItsKey() {
    try (var logs = CommitLogs.open(node.services());
        var producer = logs.create("keyed").producer(Duration.ofMinutes(1))) {
      CommitLog trace = logs.create("trace");
      Stream.of("a1", "b1", "a2", "b2", "b3", "a3")
          .forEach(each -> producer.append(each.substring(0, 1), each));

      logs.get("keyed")
          .group("g")
          .inKeyOrder()
          .process(node.engine(), new Trace("trace"))
          .awaitEnd();

      assertThat(textsOf(trace))
          .containsSubsequence("a1", "a2", "a3")
          .containsSubsequence("b1", "b1", "b2", "b3")
          .hasSize(7);
    }
  }

  @Test
  void recordThatHangsOnAHealthyClusterFailsAtItsTimeout() {
    try (var logs = CommitLogs.open(node.services())) {
      Stages.join(logs.create("hanging").append(null, "a"));
      CommitLog failures = logs.create("timeouts");

      logs.get("hanging")
          .group("g")
          .failuresTo(failures)
          .withOptions(Options.DEFAULT.withTimeout(Duration.ofMillis(500)))
          .process(node.engine(), (_, _) -> Stages.join(new CompletableFuture<String>()))
          .awaitEnd();

      assertThat(readAll(failures, 0).getFirst().header("error").orElseThrow())
          .contains("DEADLINE");
    }
  }

  @Test
  void producerAppendsNothingAfterARefusedRecordAndItsCloseThrows() {
    try (var logs = CommitLogs.open(node.services())) {
      LogProducer producer = logs.create("prefix").producer(Duration.ofMinutes(1));
      byte[] reused = new byte[1];
      for (reused[0] = 'a'; reused[0] <= 'c'; reused[0]++) {
        producer.append(null, reused);
      }
      producer.append(null, new byte[(1 << 20) + 1]);

      assertThatThrownBy(() -> Stages.join(producer.append(null, "d")))
          .hasMessageContaining("has stopped");
      assertThatThrownBy(producer::close)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageStartingWith("a value has 1048577 bytes");
      assertThat(textsOf(logs.get("prefix"))).containsExactly("a", "b", "c");
    }
  }

  @Test
  void failedAppendsAreLoggedOnceAndCountedByACloseOnAnInterruptedThread() {
    try (var logs = CommitLogs.open(node.services())) {
      IntStream.range(0, 100).forEach(_ -> logs.get("typo").append(null, "lost"));
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(warnings.lines())
        .satisfiesExactly(
            first -> assertThat(first).contains("An append to [typo] has failed: there is no log"),
            last -> assertThat(last).contains("[100] appends have failed; 0 of them"));
  }

  /** Appends its record to a log in each run, and then reports that the bank has not answered. */
  private record Charge(String log) implements DistributedComputation<CommitLogRecord, String> {
    @Override
    public String execute(CommitLogRecord record, TaskContext task) {
      Stages.join(task.service(CommitLogs.class).get(log).append(List.of(record)));
      throw new RuntimeFailure.Indeterminate("the bank has not confirmed the charge");
    }
  }

  /** Returns how often a record runs before it becomes a dead letter. */
  private int countCharges(String name, UnaryOperator<ConsumerGroup> settings) {
    try (var logs = CommitLogs.open(node.services())) {
      Stages.join(logs.create(name).append(null, "a"));
      CommitLog charges = logs.create(name + "-charges");
      CommitLog failures = logs.create(name + "-failed");

      settings
          .apply(logs.get(name).group("g"))
          .failuresTo(failures)
          .process(node.engine(), new Charge(charges.name()))
          .awaitEnd();

      assertThat(readAll(failures, 0).getFirst().header("error").orElseThrow())
          .contains("has not confirmed");
      return readAll(charges, 0).size();
    }
  }

  @Test
  void failedAtMostOnceTaskIsNotRepeated() {
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

    assertThat(countCharges("once", group -> group.withOptions(once))).isOne();
  }

  @Test
  void recordFailsAfterItsLastRepeat() {
    assertThat(countCharges("limited", group -> group.withMaxRepeats(2).inKeyOrder())).isEqualTo(3);
    assertThatThrownBy(() -> countCharges("negative", group -> group.withMaxRepeats(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("repeats must be 0 or more but is -1");
  }
}
