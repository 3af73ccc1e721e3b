package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.dataflow.Dataset.Ordering;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Functions and readers that modify what they have captured. */
@Tag("cluster")
final class CapturedObjectsTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(1).withSetting("cusinart.execution.cpu-threads", "4");

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  private Dataset<Integer> zeros(int partitions) {
    return Dataset.of(engine, Collections.nCopies(partitions, 0), partitions);
  }

  @Test
  void eachPartitionHasItsOwnCopyInEveryAction() {
    for (int width : List.of(1, 1_000)) {
      var calls = new double[width];
      Dataset<Double> mapped = zeros(4).map(_ -> ++calls[0]);
      Dataset<Double> read =
          Dataset.read(engine, List.of(1, 2, 3, 4), (_, _) -> Stream.of(++calls[0]));

      for (Dataset<Double> ones : List.of(mapped, read, mapped.union(read))) {
        assertThat(ones.toList()).containsOnly(1.0);
        assertThat(ones.distinct().toList()).containsExactly(1.0);
        assertThat(ones.filter(x -> x > 1).count()).isZero();
        assertThat(ones.reduce(Math::max)).contains(1.0);
        assertThat(ones.top(8, Ordering.by(x -> x))).containsOnly(1.0);
        assertThat(ones.<Double>aggregate(part -> part.toList().getFirst(), Math::max)).isOne();
      }
      assertThat(zeros(4).collectPartitions((_, _, _) -> ++calls[0])).containsOnly(1.0);
    }
  }

  @Test
  void partitionsThatAreSentInOneBatchHaveTheirOwnCopies() {
    var calls = new int[1];

    assertThat(zeros(3_000).collectPartitions((_, _, _) -> ++calls[0])).containsOnly(1);
  }

  @Test
  void partitionsThatOneTaskComputesInTurnHaveTheirOwnCopies() {
    for (int width : List.of(1, 40_000)) {
      var calls = new int[width];
      Dataset<Integer> ones = zeros(600).mapPartitions((_, _, _) -> Stream.of(++calls[0]));

      assertThat(ones.distinct().toList()).containsExactly(1);
    }
  }

  @Test
  void aFunctionWithHandlesIsCopiedButTheirValuesAreNot() {
    var calls = new double[1_000];
    try (var value = engine.share(new int[1]);
        var result = engine.submitShared((n, _) -> n, 10)) {
      assertThat(zeros(4).collectPartitions((_, _, _) -> result.get() + ++calls[0]))
          .containsOnly(11.0);
      List<Integer> identities =
          zeros(4).collectPartitions((_, _, _) -> System.identityHashCode(value.get()));
      assertThat(identities).containsOnly(identities.getFirst());
    }
  }

  @Test
  void noTwoPartitionsUseALargeObjectAtOnce() {
    var table = new int[1 << 20];
    Dataset<Boolean> undisturbed =
        Dataset.read(engine, List.of(1, 2, 3, 4), (n, _) -> IntStream.range(0, 10).mapToObj(_ -> n))
            .map(n -> {
              table[table.length - 1] = n;
              return Arrays.stream(table).sum() == n;
            });

    assertThat(undisturbed.reduce(Boolean::logicalAnd)).contains(true);
  }

  @Test
  void partitionsShareAnImmutableTableBesideTheirOwnCounters() {
    List<String> table = IntStream.range(0, 50_000).mapToObj(n -> "word " + n).toList();
    var calls = new int[1];
    Dataset<Integer> identities = zeros(40).map(_ -> System.identityHashCode(table) + calls[0]++);

    assertThat(identities.distinct().count()).isOne();
    assertThat(warningsOf(zeros(40).map(_ -> table.isEmpty() ? 1 : calls[0]++))).isEmpty();
  }

  private static String warningsOf(Dataset<Integer> zeros) {
    var text = new ByteArrayOutputStream();
    var handler = new StreamHandler(text, new SimpleFormatter());
    Logger logger = Logger.getLogger("io.cusinart.dataflow");
    logger.addHandler(handler);
    try {
      assertThat(zeros.toList()).containsOnly(0);
    } finally {
      logger.removeHandler(handler);
      handler.close();
    }
    return text.toString(Charset.defaultCharset());
  }

  @Test
  void manyCopiesOfALargeObjectCauseOneWarning() {
    var table = new byte[2 << 20];
    Dataset<Integer> read = zeros(40).map(n -> (int) table[n]);

    for (Dataset<Integer> each : List.of(read, read.repartition(2))) {
      assertThat(warningsOf(each))
          .containsOnlyOnce("ExecutionEngine.share")
          .contains("CapturedObjectsTest.java", "about 2 MiB");
    }
  }

  @Test
  void fewCopiesAndSharedValuesCauseNoWarning() {
    var table = new byte[2 << 20];

    assertThat(warningsOf(zeros(8).map(n -> (int) table[n]))).isEmpty();
    try (var shared = engine.share(table)) {
      assertThat(warningsOf(zeros(40).map(n -> (int) shared.get()[n]))).isEmpty();
    }
  }
}
