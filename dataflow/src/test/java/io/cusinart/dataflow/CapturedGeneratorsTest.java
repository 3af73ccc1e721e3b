package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.Serializable;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Functions of datasets that capture a generator or an atomic. */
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
          .hasMessageContaining("captures a java.util.Random");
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
        .hasMessageContaining("captures a java.util.concurrent.atomic.LongAdder");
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
