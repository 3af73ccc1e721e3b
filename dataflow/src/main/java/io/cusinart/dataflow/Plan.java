package io.cusinart.dataflow;

import io.cusinart.api.DistributedComputation;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The description of a dataset: its input, and the steps that are fused with reading it. The types
 * of the elements are erased here; {@link Dataset} ensures that neighbouring functions fit.
 * Immutable.
 *
 * @param operations the names of the operations that have added the reader and the steps
 */
record Plan(
    Input input,
    DistributedComputation<Object, Stream<Object>> reader,
    List<PartitionFunction<Object, Stream<Object>>> steps,
    List<String> operations) {

  /** The origin of the partitions. */
  sealed interface Input permits Listed, Cached, Shuffle {
    int partitions();

    /** Returns the first call on which the partitions depend and that was given no source. */
    Optional<CallSite> missingInput();
  }

  /** One partition for each source. */
  record Listed(List<?> sources, Optional<CallSite> missingInput) implements Input {
    @Override
    public int partitions() {
      return sources.size();
    }
  }

  /** Partitions that the workers store. */
  record Cached(StoredPartitions stored, int partitions, Optional<CallSite> missingInput)
      implements Input {}

  @SuppressWarnings("unchecked") // The caller has matched the reader with the input.
  static Plan of(
      Input input, DistributedComputation<?, ? extends Stream<?>> reader, CallSite site) {
    return new Plan(
        input,
        (DistributedComputation<Object, Stream<Object>>) reader,
        List.of(),
        List.of(site.operation()));
  }

  int partitions() {
    return input.partitions();
  }

  /** Returns a copy with one more step. */
  @SuppressWarnings("unchecked") // The caller has matched the step with the elements.
  Plan then(PartitionFunction<?, ? extends Stream<?>> step, CallSite site) {
    return new Plan(
        input,
        reader,
        append(steps, (PartitionFunction<Object, Stream<Object>>) step),
        append(operations, site.operation()));
  }

  /** Returns the computation that passes each partition to a sink. */
  @SuppressWarnings("unchecked") // The caller has matched the sink with the elements.
  <R> Stage<R> toStage(PartitionFunction<?, R> sink, CallSite site) {
    return new Stage<>(
        site.nameStage(operations), reader, steps, (PartitionFunction<Object, R>) sink);
  }

  private static <E> List<E> append(List<E> list, E last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
