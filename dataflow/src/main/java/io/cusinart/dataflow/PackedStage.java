package io.cusinart.dataflow;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.Partitioned;
import io.cusinart.api.internal.Recomputable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the results of the partitions in one of the {@link CachePacks}, and measures their time.
 * If they turn out to be slow or large, it leaves the later ones to the program. Thread-safe.
 *
 * @param <R> type of a partition's result
 */
@Partitioned
@Recomputable
record PackedStage<R>(Stage<R> stage)
    implements DistributedComputation<Partition, PackedStage.Results<R>>, NamedComputation {

  private static final long MAX_NANOS = Duration.ofMillis(20).toNanos();
  private static final long MAX_RESULT_BYTES = 256 << 10;

  /** The results of the first partitions, of which there is at least one, and their total time. */
  record Results<R>(List<R> values, long nanos) {}

  @Override
  public Results<R> execute(Partition input, TaskContext task) throws Exception {
    List<Partition> partitions = Pack.partitionsOf(input);
    var values = new ArrayList<R>();
    var sizes = new SizeEstimator();
    long bytes = 0;
    long start = System.nanoTime();
    for (Partition each : partitions) {
      PackedStage<R> own =
          Stage.copyOf(
              this, copy -> CaptureWarning.check(((PackedStage<?>) copy).stage, each), task);
      R value = own.stage.compute(each, task);
      if (values.size() + 1 == partitions.size()
          || System.nanoTime() - start > MAX_NANOS
          || (bytes += sizes.sizeOf(value)) > MAX_RESULT_BYTES) {
        values.add(value);
        break;
      }
      // The next partition may return or modify the same object.
      values.add(new Snapshots(task).of(value));
    }
    return new Results<>(values, System.nanoTime() - start);
  }

  @Override
  public String computationName() {
    return stage.computationName();
  }
}
