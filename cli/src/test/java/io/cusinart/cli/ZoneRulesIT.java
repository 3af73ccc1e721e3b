package io.cusinart.cli;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.dataflow.Dataset;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests times between a client and two workers that all have different rules for one zone. */
@Tag("slow")
final class ZoneRulesIT {

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(2)
          .withThinClient()
          .withJvmArgs(
              "-Duser.timezone=UTC",
              "-Djava.time.zone.DefaultZoneRulesProvider=" + WorkerRules.class.getName());

  private static final String ZONE = "Asia/Tokyo";
  private static final List<Integer> HOURS = IntStream.range(0, 40).boxed().toList();

  /** Replaces the JDK's database. The offset of the zone is the number of the worker. */
  public static final class WorkerRules extends ZoneRulesProvider {
    private final ZoneOffset offset =
        ZoneOffset.ofHours(
            System.getProperty("sun.java.command", "").contains(" worker-1 ") ? 1 : 2);

    @Override
    protected Set<String> provideZoneIds() {
      return Set.of("UTC", ZONE);
    }

    @Override
    protected ZoneRules provideRules(String zone, boolean forCaching) {
      var changes = List.of(ZoneOffsetTransition.of(LocalDate.EPOCH.atStartOfDay(), UTC, offset));
      return zone.equals(ZONE)
          ? ZoneRules.of(UTC, UTC, changes, changes, List.of())
          : UTC.getRules();
    }

    @Override
    protected NavigableMap<String, ZoneRules> provideVersions(String zone) {
      return new TreeMap<>(Map.of(offset.getId(), provideRules(zone, false)));
    }
  }

  record Slot(ZonedDateTime time) {
    static Slot at(int hour) {
      return new Slot(
          Instant.parse("2027-01-15T20:00:00Z").atZone(ZoneId.of(ZONE)).plusHours(hour));
    }
  }

  record Diary(Set<Slot> slots) implements Entity<Diary, Slot, Set<Slot>> {
    @Override
    public Next<Diary, Set<Slot>> on(Slot slot) {
      var all = new HashSet<>(slots);
      all.add(slot);
      return save(new Diary(all), all);
    }
  }

  private static Options on(int worker) {
    return Options.DEFAULT.withTarget(Target.node("worker-" + worker));
  }

  private static <O> O run(int worker, DistributedComputation<Slot, O> task) {
    return CLUSTER.engine().submit(task, Slot.at(0), on(worker)).join();
  }

  @Test
  void inputsAndResultsKeepTheirInstants() {
    List<Object> results = run(1, (slot, _) -> List.of(slot.time().toString(), Slot.at(1)));

    assertThat(results).containsExactly("2027-01-15T21:00+01:00[Asia/Tokyo]", Slot.at(1));
  }

  @Test
  void keysOfDifferentWorkersMeetInAShuffle() {
    Dataset<Slot> slots = Dataset.of(CLUSTER.engine(), HOURS, 1).map(Slot::at);
    // Each cached side is shuffled by the worker that holds it.
    try (var left = slots.withJobOptions(JobOptions.DEFAULT.withTasks(on(1))).cache();
        var right = slots.withJobOptions(JobOptions.DEFAULT.withTasks(on(2))).cache()) {
      Dataset<Slot> anywhere = left.withJobOptions(JobOptions.DEFAULT).withShufflePartitions(8);

      assertThat(anywhere.join(right, x -> x, x -> x, (x, _) -> x).toList())
          .containsExactlyInAnyOrderElementsOf(HOURS.stream().map(Slot::at).toList());
    }
  }

  @Test
  void elementsOfASpreadSetAreFoundUnderOtherRules() {
    int count = 5_000;
    int added =
        run(
            1,
            (_, task) -> {
              var set = task.state().<Slot>orSet("slots").blocking();
              return set.update(
                      _ -> IntStream.range(0, count).mapToObj(Slot::at).collect(Collectors.toSet()))
                  .size();
            });
    long found =
        run(
            2,
            (_, task) -> {
              var set = task.state().<Slot>orSet("slots").blocking();
              return IntStream.range(0, count).mapToObj(Slot::at).filter(set::contains).count();
            });

    assertThat(found).isEqualTo(added).isEqualTo(count);
  }

  @Test
  void entityGetsOneTimeFromBothWorkers() {
    DistributedComputation<Slot, Set<Slot>> book =
        (slot, task) ->
            task.service(Entities.class)
                .stored("diary", new Diary(Set.of()))
                .ask("ada", slot)
                .join();

    assertThat(run(1, book)).containsExactly(Slot.at(0));
    assertThat(run(2, book)).containsExactly(Slot.at(0));
  }
}
