package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.program.PerWorker;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Datasets whose functions fail on one of two workers, or on both. */
@Tag("cluster")
final class BrokenWorkerTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(2);

  // The tasks run in this JVM.
  private static final AtomicReference<String> BROKEN = new AtomicReference<>("");
  private static final List<String> FAILED_ON = new CopyOnWriteArrayList<>();
  private static final AtomicBoolean LACKS_LIBRARY = new AtomicBoolean();
  private static final PerWorker<Integer> MODEL = PerWorker.of(() -> Integer.valueOf("no GPU"));

  private final ExecutionEngine engine = CLUSTER.nodes().getFirst().engine();

  enum Fault {
    IO,
    LINKAGE,
    FACTORY,
    BUG;

    int raise(TaskContext task) {
      FAILED_ON.add(task.node().value());
      return switch (this) {
        case IO -> throw new UncheckedIOException(new IOException("no such mount"));
        case LINKAGE -> throw new UnsatisfiedLinkError("no blas");
        case FACTORY -> MODEL.get(task);
        case BUG -> throw new ArithmeticException("/ by zero");
      };
    }
  }

  @BeforeEach
  void repair() {
    BROKEN.set("");
    FAILED_ON.clear();
  }

  private Dataset<Integer> range(int partitions) {
    return Dataset.of(engine, IntStream.range(0, 1_000).boxed().toList(), partitions);
  }

  /** The first worker that runs the step is the broken one, wherever the tasks are placed. */
  private static Dataset<Integer> failingOnOne(Dataset<Integer> input, Fault fault) {
    return input.mapPartitions((_, all, task) -> {
      BROKEN.compareAndSet("", task.node().value());
      return all.map(i -> BROKEN.get().equals(task.node().value()) ? fault.raise(task) : i);
    });
  }

  private static Dataset<Integer> shuffled(Dataset<Integer> input) {
    return input.reduceByKey(i -> i, i -> i, Integer::sum).map(Map.Entry::getValue);
  }

  @ParameterizedTest
  @EnumSource(names = {"IO", "LINKAGE", "FACTORY"})
  void eachKindOfStageFinishesOnTheOtherWorker(Fault fault) {
    Consumer<Dataset<Integer>> check =
        result -> {
          assertThat(result.toList().stream().sorted())
              .isEqualTo(IntStream.range(0, 1_000).boxed().toList());
          assertThat(FAILED_ON).isNotEmpty();
          repair();
        };

    // Unlike a list, a count is not stored, and its partitions can form batches.
    assertThat(failingOnOne(range(200), fault).filter(i -> i >= 0).count()).isEqualTo(1_000);
    assertThat(FAILED_ON).isNotEmpty();
    repair();
    check.accept(failingOnOne(range(4), fault));
    check.accept(shuffled(failingOnOne(range(4), fault)));
    check.accept(failingOnOne(shuffled(range(4)), fault));
    check.accept(failingOnOne(range(4), fault).union(range(2)).distinct());
    try (var cached = failingOnOne(range(4), fault).cache()) {
      check.accept(cached);
      check.accept(failingOnOne(cached, fault));
    }
  }

  private record Image(int width) {
    Image {
      if (LACKS_LIBRARY.getAndSet(false)) {
        throw new UnsatisfiedLinkError("no codec");
      }
    }
  }

  @Test
  void aPartitionThatOneWorkerCannotDecodeGoesToTheOther() {
    Dataset<Image> images = Dataset.of(engine, List.of(new Image(640)), 1);
    LACKS_LIBRARY.set(true);

    assertThat(images.map(Image::width).toList()).containsExactly(640);
    assertThat(LACKS_LIBRARY).isFalse();
    LACKS_LIBRARY.set(true);
    assertThat(images.map(Image::width).reduce(Integer::sum)).contains(640);
    assertThat(LACKS_LIBRARY).isFalse();
  }

  private Dataset<Integer> failingEverywhere(Fault fault, Options options) {
    return range(1)
        .withJobOptions(JobOptions.DEFAULT.withTasks(options))
        .mapPartitions((_, all, task) -> all.map(_ -> fault.raise(task)));
  }

  @Test
  void anErrorOnAllWorkersIsThrownAfterOneAttemptOnEach() {
    assertThatThrownBy(failingEverywhere(Fault.IO, Options.DEFAULT)::toList)
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .hasMessageContainingAll("UncheckedIOException", "no such mount", "at element 1");
    assertThat(FAILED_ON).containsExactlyInAnyOrder("local-1", "local-2");
  }

  @Test
  void aBugIsNotRetried() {
    assertThatThrownBy(failingEverywhere(Fault.BUG, Options.DEFAULT)::toList)
        .hasMessageContaining("/ by zero");
    assertThat(FAILED_ON).hasSize(1);
  }

  @Test
  void aPinnedOrAtMostOncePartitionAndAnOrdinaryTaskRunOnce() {
    Options pinned = Options.DEFAULT.withTarget(Target.node("local-2"));
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

    assertThatThrownBy(failingEverywhere(Fault.IO, pinned)::toList).hasMessageContaining("mount");
    assertThatThrownBy(failingEverywhere(Fault.IO, once)::toList).hasMessageContaining("mount");
    assertThatThrownBy(engine.submit((_, task) -> Fault.IO.raise(task), 0)::join)
        .hasMessageContaining("mount");

    assertThat(FAILED_ON).hasSize(3);
  }

  @Test
  void retryOfFailuresStillUsesAllAttemptsOnOneWorker() {
    Options options = Options.DEFAULT.withTarget(Target.node("local-2")).withRetryOfFailures();

    assertThatThrownBy(failingEverywhere(Fault.IO, options)::toList).hasMessageContaining("mount");
    assertThat(FAILED_ON).hasSize(3);
  }
}
