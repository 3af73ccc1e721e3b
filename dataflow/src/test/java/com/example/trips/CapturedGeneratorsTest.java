package com.example.trips;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.dataflow.Dataset;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Functions of datasets whose code is wrong on copies, in a package that is a program's. */
@Tag("cluster")
final class CapturedGeneratorsTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(1).withSetting("cusinart.code.shipping", "on");

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();
  private final Dataset<Integer> numbers = Dataset.of(engine, List.of(1, 2, 3, 4), 2);

  private interface Source extends LongSupplier, Serializable {}

  @Test
  void functionThatCapturesAGeneratorIsRefusedInEveryStage() {
    var random = new Random(1);
    Dataset<Integer> drawn = numbers.map(random::nextInt);

    for (Dataset<Integer> each :
        List.of(
            drawn,
            drawn.distinct(),
            numbers.distinct().filter(_ -> random.nextBoolean()),
            numbers.union(drawn),
            numbers.union(drawn).distinct(),
            Dataset.read(engine, List.of(1, 2), (n, _) -> Stream.of(random.nextInt(n))))) {
      assertThatThrownBy(each::toList)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContainingAll("draws from", "Random", "CapturedGeneratorsTest.java:");
    }
  }

  @Test
  void combinerThatCapturesAnAdderIsRefused() {
    var calls = new LongAdder();

    assertThatThrownBy(() ->
            numbers.reduce((a, b) -> {
              calls.increment();
              return a + b;
            }))
        .hasMessageContaining("only writes to the captured LongAdder calls");
  }

  @Test
  void collectionMayBeWrittenOnlyIfItIsAlsoRead() {
    var found = new ArrayList<Integer>();
    var seen = new HashSet<Integer>();

    assertThatThrownBy(() -> numbers.map(n -> found.add(n) ? n : 0).count())
        .hasMessageContaining("only writes to the captured ArrayList found");
    assertThat(numbers.filter(seen::add).count()).isEqualTo(4);
  }

  @Test
  void elementsAndSourcesMayHaveGeneratorsOfTheirOwn() {
    List<Source> sources = List.of(new Random(1)::nextLong, new Random(2)::nextLong);
    List<Long> expected = List.of(new Random(1).nextLong(), new Random(2).nextLong());

    assertThat(Dataset.of(engine, sources, 2).map(Source::getAsLong).toList()).isEqualTo(expected);
    assertThat(Dataset.read(engine, sources, (each, _) -> Stream.of(each.getAsLong())).toList())
        .isEqualTo(expected);
  }
}
