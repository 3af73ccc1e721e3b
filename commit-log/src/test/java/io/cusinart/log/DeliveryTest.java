package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.LogRecorder;
import io.cusinart.log.ConsumerGroup.Redelivery;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Delivers logs to entities on two real nodes. A record such as "a1" appends 1 to the entity a. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeliveryTest {

  private static final Function<CommitLogRecord, String> ID = DeliveryTest::idOf;
  private static final Function<CommitLogRecord, String> TEXT = each -> each.text().substring(1);

  @RegisterExtension final LogRecorder warnings = new LogRecorder("io.cusinart.log");

  private final LocalCluster cluster = Cusinart.local(2);
  private final Entities entities =
      cluster.nodes().stream().map(each -> Entities.open(each.services())).toList().getFirst();
  private String name = "";
  private int tests;

  /** Rejects an exclamation mark, and ends at a full stop. */
  record Text(String all) implements Entity<Text, String, String> {
    @Override
    public Next<Text, String> on(String more) {
      return switch (more) {
        case "" -> reply(all);
        case "!" -> throw new IllegalArgumentException("too loud");
        case "." -> Next.delete("");
        default -> save(new Text(all + more), "");
      };
    }
  }

  @BeforeAll
  void awaitService() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> !logs().list().isEmpty());
  }

  @BeforeEach
  void chooseName() {
    name = "test-" + tests++;
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private static String idOf(CommitLogRecord event) {
    return event.text().substring(0, 1);
  }

  private CommitLogs logs() {
    return cluster.service(CommitLogs.class);
  }

  private EntityType<String, String> texts() {
    return entities.stored(name, new Text(""));
  }

  private String textOf(String id) {
    return texts().ask(id, "").join();
  }

  private void append(String... events) {
    Stages.join(logs().create(name).append(Stream.of(events).map(CommitLogRecord::of).toList()));
  }

  private ConsumerGroup group() {
    return logs().get(name).group("g").failuresTo(logs().create(name + "-dead"));
  }

  private List<CommitLogRecord> letters() {
    return Stages.join(logs().get(name + "-dead").read(0, 100));
  }

  private void deliver(String... events) {
    if (events.length > 0) {
      append(events);
    }
    try (var processor = group().deliverTo(texts(), ID, TEXT)) {
      processor.awaitEnd();
    }
  }

  private Redelivery redeliverCalmly() {
    return group().redeliverTo(texts(), ID, TEXT.andThen(text -> text.replace('!', '?')));
  }

  /** Replaces the log as {@code log restore} does, from a backup with these records. */
  private void restoreLog(long groupOffset, String... events) {
    LogClient client = logs().client();
    LogStatus old = Stages.join(client.delete(name));
    String lineage =
        LogLineage.extend(old.getSettings().getRestoredFrom(), old.getNumber(), events.length);
    Stages.join(client.configure(name, Configure.newBuilder().setRestoredFrom(lineage).build()));
    append(events);
    Stages.join(group().commit(groupOffset));
  }

  @Test
  void rewindRepeatsNothingEvenWithOtherIdsOrForADeletedEntity() {
    deliver("a1", "b1", "a2", "c1", "b2");
    texts().delete("c").join();
    Stages.join(group().commit(0));
    append("a3");

    try (var processor = group().deliverTo(texts(), _ -> "z", TEXT)) {
      processor.awaitEnd();
    }

    assertThat(Stream.of("a", "b", "c", "z").map(this::textOf))
        .containsExactly("12", "12", "", "3");
    assertThat(entities.admin().count()).containsEntry(name, 3L).doesNotContainKey("!deliveries");
  }

  @Test
  void successorWithOtherCodeSendsTheRecordsInFlightWhereTheyWentBefore() {
    append("a1", "b2", "a3");
    var blocked = new CompletableFuture<Boolean>();
    Function<CommitLogRecord, String> hangs =
        each -> {
          blocked.complete(true);
          return Stages.join(new CompletableFuture<String>());
        };
    try (var _ = group().deliverTo(texts(), ID, hangs)) {
      blocked.join();
    }

    try (var processor = group().deliverTo(texts(), _ -> "z", TEXT)) {
      processor.awaitEnd();
    }

    assertThat(Stream.of("a", "b", "z").map(this::textOf)).containsExactly("13", "2", "");
    assertThat(letters()).isEmpty();
  }

  @Test
  void deadLettersHaveNoEffectAndAreDeliveredAgainOnce() {
    deliver("a1", "a!", "", "a2", "b!");
    long logId = Stages.join(logs().client().describe(name)).getNumber();

    assertThat(textOf("a")).isEqualTo("12");
    assertThat(letters()).map(CommitLogRecord::text).containsExactly("a!", "", "b!");
    assertThat(letters().getFirst().headers())
        .map(Object::toString)
        .containsExactly(
            "error=java.lang.IllegalArgumentException: too loud",
            "source-offset=1",
            "source=" + name + "/g/" + logId,
            "source-log-id=" + logId,
            "entity=" + name + "/a");
    assertThat(group().redeliverTo(texts(), ID, TEXT)).isEqualTo(new Redelivery(0, 3));

    Stages.join(logs().get(name + "-dead").append(letters())); // As after a crash.
    assertThat(redeliverCalmly()).isEqualTo(new Redelivery(2, 2));
    for (int delivered : List.of(1, 0)) {
      assertThat(group().redeliverTo(texts(), _ -> "a", each -> "#" + each.offset()))
          .isEqualTo(new Redelivery(delivered, 0));
    }
    assertThat(textOf("a")).isEqualTo("12?#2");
    assertThat(textOf("b")).isEqualTo("?");
  }

  @Test
  void letterWithoutRoomForItsHeadersIsReadFromItsLog() {
    var full = CommitLogRecord.of("a!").withHeader("padding", "x".repeat((64 << 10) - 50));
    Stages.join(logs().create(name).append(List.of(full)));
    deliver();

    assertThat(letters().getFirst().header("omitted")).isPresent();
    assertThat(redeliverCalmly()).isEqualTo(new Redelivery(1, 0));
    assertThat(textOf("a")).isEqualTo("?");
  }

  @Test
  void withoutALogForFailuresTheGroupStopsAtTheRecordUntilItIsSkippedOrAccepted() {
    append("a1", "a!", "a2", "", "a3");
    ConsumerGroup strict = logs().get(name).group("g");

    assertThatThrownBy(strict.deliverTo(texts(), ID, TEXT)::awaitEnd)
        .hasMessageContainingAll("stopped at offset 1", "too loud", "failuresTo");
    assertThat(textOf("a")).isEqualTo("1");
    assertThat(Stages.join(strict.position()).offset()).isOne();

    Stages.join(strict.commit(2));
    assertThatThrownBy(strict.deliverTo(texts(), ID, TEXT)::awaitEnd)
        .hasMessageContaining("stopped at offset 3");
    try (var processor = strict.deliverTo(texts(), _ -> "a", each -> "#" + each.offset())) {
      processor.awaitEnd();
    }
    assertThat(textOf("a")).isEqualTo("12#3#4");
  }

  @Test
  void outageInAFunctionMakesNoDeadLetter() {
    append("a1", "a2");
    var calls = new AtomicInteger();
    Function<CommitLogRecord, String> flaky =
        each -> {
          if (calls.incrementAndGet() == 2) {
            throw new RuntimeFailure.Unavailable("later", Duration.ZERO);
          }
          return TEXT.apply(each);
        };

    try (var processor = group().deliverTo(texts(), ID, flaky)) {
      processor.awaitEnd();
    }

    assertThat(textOf("a")).isEqualTo("12");
    assertThat(letters()).isEmpty();
  }

  @Test
  void logThatIsCreatedAgainIsANewOne() {
    deliver("a1", "a!");
    logs().delete(name);

    deliver("a1", "a!", "a2");

    assertThat(redeliverCalmly()).isEqualTo(new Redelivery(1, 1));
    assertThat(textOf("a")).isEqualTo("112?");
  }

  @Test
  void restoredLogRepeatsNoRecordButTheLettersThatItLacks() {
    deliver("a1", "a!", "a2");

    logs().delete(name + "-dead");
    restoreLog(1, "a1", "a!", "a2", "a3");
    deliver("a4");

    assertThat(redeliverCalmly()).isEqualTo(new Redelivery(1, 0));
    assertThat(textOf("a")).isEqualTo("1234?");
  }

  @Test
  void newRecordsOfALogThatIsOlderThanTheEntitiesAreDelivered() {
    deliver("a1", "a2", "a!", "b1");

    restoreLog(1, "a1");
    deliver("a3", "a!");
    restoreLog(3, "a1", "a3", "a!");
    deliver("b2");

    assertThat(redeliverCalmly()).isEqualTo(new Redelivery(1, 1));
    assertThat(textOf("a")).isEqualTo("123?");
    assertThat(textOf("b")).isEqualTo("12");
    assertThat(warnings.lines()).anyMatch(each -> each.contains("lost offsets 1 to 3"));
  }

  @Test
  void entitiesThatAreOlderThanTheGroupGetWhatTheyLack(@TempDir Path directory) {
    texts().ask("a", "0").join();
    entities.admin().backup(directory.resolve("before"));
    deliver("a1", "b1");
    entities.admin().backup(directory.resolve("between"));
    deliver("a2", "b2", "c1");

    for (String backup : List.of("between", "before")) {
      entities.admin().restore(directory.resolve(backup));
      deliver();

      assertThat(Stream.of("a", "b", "c").map(this::textOf)).containsExactly("012", "12", "1");
    }
    assertThat(warnings.lines()).anyMatch(each -> each.contains("lack from offset 2 on"));
  }

  @Test
  void restoreOfTheEntitiesStopsAWorkingProcessor(@TempDir Path directory) {
    deliver("a1");
    entities.admin().backup(directory.resolve("backup"));
    append("a2");
    try (var processor = group().deliverTo(texts(), ID, TEXT)) {
      processor.awaitEnd();
      entities.admin().restore(directory.resolve("backup"));
      append("a3");

      assertThatThrownBy(processor::awaitEnd).hasMessageContaining("were restored during");
    }
    deliver();
    assertThat(textOf("a")).isEqualTo("123");
  }

  @Test
  void callsThatCannotWorkAreRefusedAtOnce() {
    EntityType<String, String> inMemory = (_, text) -> CompletableFuture.completedFuture(text);
    ConsumerGroup plain = logs().get(name).group("g");

    assertThatThrownBy(() -> plain.deliverTo(inMemory, ID, TEXT)).hasMessageContaining("stored");
    assertThatThrownBy(() -> plain.resultsTo(logs().get("other")).deliverTo(texts(), ID, TEXT))
        .hasMessageContaining("resultsTo");
    assertThatThrownBy(() -> plain.redeliverTo(texts(), ID, TEXT))
        .hasMessageContaining("failuresTo");
    assertThatThrownBy(() -> LogLineage.parse("17:5,")).hasMessageContaining("LOG_ID:OFFSET");
  }
}
