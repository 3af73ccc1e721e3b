package com.example.trips;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Parts;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Elements of an ordinary class that all refer to one table of 16 KB. */
@Tag("cluster")
@Tag("slow")
final class CommonTableTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(1).withSetting("cusinart.code.shipping", "true");

  private static final class Trip {
    final byte[] table;

    Trip(byte[] table) {
      this.table = table;
    }

    int countVisit() {
      return ++table[0];
    }
  }

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  private static Stream<Trip> generate(int count) {
    byte[] table = new byte[16_000];
    return Stream.generate(() -> new Trip(table)).limit(count);
  }

  private Dataset<Trip> trips(int count) {
    return Dataset.read(engine, List.of(count), (Integer n, TaskContext _) -> generate(n));
  }

  @Test
  void aSharedResultHasTheTableOnceInEachBlock() {
    try (var parts =
        engine.submitShared(
            (Integer n, TaskContext _) -> new Parts<>(generate(n), 1, _ -> 0), 2_000)) {
      assertThat(parts.task().join()).isLessThan(250_000);
    }
  }

  @Test
  void aGroupAndAListNeedNoRoomForCopies() {
    try (Dataset<Trip> cached = trips(40_000).cache()) {
      assertThat(cached.groupBy(_ -> 0).map(group -> group.getValue().size()).toList())
          .containsExactly(40_000);
      assertThat(cached.toList().stream().map(trip -> trip.table).distinct().count())
          .isLessThan(100);
    }
  }

  @Test
  void aFunctionThatModifiesItsElementDoesNotAffectTheNext() {
    assertThat(trips(100).repartition(2).map(Trip::countVisit).toList())
        .hasSize(100)
        .containsOnly(1);
  }

  @Test
  void theFunctionOfMapGroupsGetsCopies() {
    Dataset<Integer> visits =
        trips(100).mapGroups(_ -> 0, (_, _) -> 0, (_, group) -> group.map(Trip::countVisit));

    assertThat(visits.toList()).hasSize(100).containsOnly(1);
  }
}
