package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests due times, leases and retries on a simulated cluster. */
@Tag("pure")
final class DueEntitiesTest {

  /** Its command is the new due time as a text, which is empty for none. Changes in place. */
  record Alarm(List<String> times) implements Entity<Alarm, String, String>, Due {

    /** Creates a state whose {@code dueAt} throws, which must not matter before a save. */
    static Alarm initial() {
      return new Alarm(new ArrayList<>());
    }

    @Override
    public Next<Alarm, String> on(String time) {
      times.add(time);
      return save(this, time);
    }

    @Override
    @SuppressWarnings({"NullAway", "NullOptional"}) // A user's mistake.
    public Optional<Instant> dueAt() {
      return switch (times.getLast()) {
        case "" -> Optional.empty();
        case "null" -> null;
        case String time -> Optional.of(Instant.parse(time));
      };
    }
  }

  /** The version of {@link Alarm} before it had a timer. */
  record EarlyAlarm(List<String> times) implements Entity<EarlyAlarm, String, String> {
    @Override
    public Next<EarlyAlarm, String> on(String time) {
      return save(this, time);
    }
  }

  /** Its command is the name of the next variant. */
  sealed interface Parcel extends Entity<Parcel, String, String> {
    @Override
    default Next<Parcel, String> on(String variant) {
      return save(variant.equals("Shipped") ? new Shipped() : new Delivered(), variant);
    }
  }

  record Shipped() implements Parcel, Due {
    @Override
    public Optional<Instant> dueAt() {
      return Optional.of(Instant.EPOCH);
    }
  }

  record Delivered() implements Parcel {}

  private static final EntitySettings SETTINGS =
      EntitySettings.DEFAULT.withShards(
          ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3)).withSnapshotBytes(1_024));

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final List<String> runs = new ArrayList<>();
  private List<EntityType<String, String>> alarms = open();

  private List<EntityType<String, String>> open() {
    return cluster.nodes().stream()
        .map(each -> Entities.open(each.services(), SETTINGS).stored("alarm", Alarm.initial()))
        .toList();
  }

  private void set(String id, Object time) {
    cluster.await(alarms.getFirst().ask(id, time.toString()));
  }

  private List<DueEntity> due() {
    return cluster.await(alarms.getLast().due(null, 100));
  }

  private Instant now() {
    return Instant.ofEpochMilli(cluster.node(1).services().scheduler().currentTimeMillis());
  }

  private List<String> warnings() {
    return cluster.nodes().stream()
        .flatMap(each -> each.healthIssues().stream())
        .filter(issue -> issue.check().equals("entity-tasks"))
        .map(HealthIssue::text)
        .toList();
  }

  private List<Registration> runOnAllNodes() {
    return alarms.stream()
        .map(each ->
            each.runWhenDue(due -> {
              runs.add(due.id());
              if (due.id().startsWith("bad")) {
                throw new AssertionError(
                    "broken " + "😀".repeat(200).substring(due.id().length() % 2));
              }
              if (!due.id().equals("idle")) {
                var _ = each.ask(due.id(), "");
              }
            }))
        .toList();
  }

  @Test
  void dueEntitiesAreListedInPagesByTimeAndId() {
    set("never", Instant.MAX);
    set("b", Instant.MIN);
    set("", Instant.EPOCH);
    set("a", Instant.EPOCH.plusNanos(1));
    set("later", now().plusSeconds(5));
    set("cleared", Instant.EPOCH);
    set("cleared", "");
    var other = Entities.open(cluster.node(1).services()).stored("alarms", Alarm.initial());
    cluster.await(other.ask("other", Instant.EPOCH.toString()));

    assertThat(due()).map(DueEntity::id).containsExactly("", "b", "a");
    assertThat(cluster.await(alarms.getFirst().due(due().getFirst(), 1)))
        .containsExactly(new DueEntity("b", Instant.EPOCH, 1));
    cluster.advance(Duration.ofSeconds(5));
    assertThat(due()).map(DueEntity::id).containsExactly("", "b", "a", "later");
  }

  @Test
  void mistakesAreRefusedAndChangeNothing() {
    set("a", Instant.EPOCH);
    var plain = Entities.open(cluster.node(1).services()).stored("account", new Account(0));

    assertThatThrownBy(() -> set("a", "null")).hasMessageContaining("dueAt() returned null");
    assertThatThrownBy(() -> set("a", "noon")).hasMessageContaining("noon");
    assertThatThrownBy(() -> plain.runWhenDue(_ -> {})).hasMessageContaining("implement Due");
    assertThat(due()).containsExactly(new DueEntity("a", Instant.EPOCH, 1));
  }

  @Test
  void classThatKnowsNoTimerKeepsTheStoredOne() {
    set("a", Instant.EPOCH);
    var early =
        Entities.open(cluster.addClient().services(), SETTINGS)
            .stored("alarm", new EarlyAlarm(List.of()));

    cluster.await(early.ask("a", "alone"));
    Stream.of("a", "a", "a", "new")
        .map(id -> early.ask(id, "in a batch"))
        .toList()
        .forEach(cluster::await);

    assertThat(due())
        .map(DueEntity::id, DueEntity::time)
        .containsExactly(tuple("a", Instant.EPOCH));
    set("a", "");
    assertThat(due()).isEmpty();
  }

  @Test
  void changeToAVariantWithoutATimerClearsIt() {
    var parcels = Entities.open(cluster.node(1).services()).stored("parcel", new Delivered());

    cluster.await(parcels.ask("a", "Shipped"));
    assertThat(cluster.await(parcels.due(null, 10))).hasSize(1);
    cluster.await(parcels.ask("a", "Delivered"));
    assertThat(cluster.await(parcels.due(null, 10))).isEmpty();
  }

  @Test
  void dueTimesSurviveSnapshotsRestartsAndBackups(@TempDir Path directory) {
    IntStream.range(0, 50).forEach(i -> set("a" + i, Instant.ofEpochMilli(i)));
    List<DueEntity> before = due();
    cluster.nodes().forEach(SimulatedNode::kill);
    cluster.nodes().forEach(SimulatedNode::start);
    alarms = open();
    assertThat(due()).hasSize(50).isEqualTo(before);

    var admin =
        new EntityAdmin((verb, json) ->
            cluster.await(cluster.node(1).command(EntityAdmin.SERVICE, verb, json)));
    admin.backup(directory.resolve("backup"));
    before.forEach(each -> admin.delete("alarm", each.id()));
    assertThat(due()).isEmpty();
    admin.restore(directory.resolve("backup"));
    assertThat(admin.due("alarm", before.getFirst(), 100))
        .map(DueEntity::time)
        .isEqualTo(before.stream().skip(1).map(DueEntity::time).toList());
  }

  @Test
  void replicasShareTheWorkAndOneBackoffWhileFailuresHoldUpNothing() {
    IntStream.range(0, 100).forEach(i -> set("bad" + i, Instant.EPOCH));
    IntStream.range(0, 30).forEach(i -> set("good" + i, now()));
    cluster.advance(Duration.ofSeconds(10));
    List<Registration> registrations = runOnAllNodes();
    cluster.advance(Duration.ofSeconds(25));

    assertThat(runs).filteredOn(id -> id.startsWith("good")).hasSize(30).doesNotHaveDuplicates();
    assertThat(runs).filteredOn("bad7"::equals).hasSize(5);
    assertThat(warnings()).anyMatch(text -> text.contains("AssertionError: broken"));
    registrations.forEach(Registration::close);
    runs.clear();
    cluster.advance(Duration.ofSeconds(20));
    assertThat(runs).isEmpty();
  }

  @Test
  void taskThatLeavesItsEntityUnchangedIsReportedAndBacksOff() {
    set("idle", Instant.EPOCH);
    cluster.advance(Duration.ofSeconds(10));
    runOnAllNodes();
    cluster.advance(Duration.ofSeconds(25));

    assertThat(runs).hasSize(5);
    assertThat(warnings()).singleElement().asString().contains("[alarm/idle]", "unchanged");
  }

  @Test
  void tasksResumeAfterAnOutageOfTheShards() {
    set("a", Instant.MAX);
    set("a", now().plusSeconds(5));
    runOnAllNodes();
    cluster.nodes().forEach(cluster::isolate);
    cluster.advance(Duration.ofSeconds(15));
    assertThat(runs).isEmpty();
    cluster.joinAll();
    cluster.advance(Duration.ofSeconds(25));

    assertThat(due()).isEmpty();
  }
}
