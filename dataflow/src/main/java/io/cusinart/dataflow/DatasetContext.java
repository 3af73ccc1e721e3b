package io.cusinart.dataflow;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The engine and the options that a dataset passes on to those that are derived from it. Immutable.
 *
 * @param probe returns the capacity of the workers that match a target
 */
record DatasetContext(
    ExecutionEngine engine,
    WorkerProbe probe,
    CachePacks cachePacks,
    OptionalInt shufflePartitions,
    Optional<JobOptions> options,
    boolean isolated) {

  static DatasetContext of(ExecutionEngine engine) {
    return of(engine, new CapacityProbe(requireNonNull(engine, "engine")));
  }

  static DatasetContext of(ExecutionEngine engine, WorkerProbe probe) {
    return new DatasetContext(
        engine, probe, new CachePacks(), OptionalInt.empty(), Optional.empty(), false);
  }

  DatasetContext withShufflePartitions(int count) {
    return new DatasetContext(
        engine, probe, cachePacks, OptionalInt.of(Shuffle.checkCount(count)), options, isolated);
  }

  DatasetContext withOptions(JobOptions jobOptions) {
    if (jobOptions.keys().isPresent()
        || jobOptions.tasks().delivery() instanceof Delivery.EffectivelyOnce) {
      throw new IllegalArgumentException(
          "the tasks of a dataset cannot be delivered effectively once; remove the keys from the options");
    }
    return new DatasetContext(
        engine, probe, cachePacks, shufflePartitions, Optional.of(jobOptions), isolated);
  }

  DatasetContext asIsolated() {
    return new DatasetContext(engine, probe, cachePacks, shufflePartitions, options, true);
  }

  /** Returns a stage as it is submitted. */
  <R> DistributedComputation<Partition, R> computationOf(Stage<R> stage) {
    return isolated ? DistributedComputation.isolated(stage) : stage;
  }

  /** Returns this context, with the options of the other where it has none. */
  DatasetContext or(DatasetContext other) {
    return new DatasetContext(
        engine,
        probe,
        cachePacks,
        shufflePartitions.isPresent() ? shufflePartitions : other.shufflePartitions,
        options.or(other::options),
        isolated || other.isolated);
  }

  JobOptions jobOptions() {
    return options.orElse(JobOptions.DEFAULT);
  }

  /**
   * Tests whether one task may compute several partitions. Options and isolation apply to a task,
   * and the program has chosen them for one partition.
   */
  boolean mayPack() {
    return !isolated && jobOptions().tasks().equals(Options.DEFAULT);
  }

  /** Returns the capacity of the workers that may run the tasks. Blocks. */
  ClusterCapacity capacity() {
    return probe.capacityOf(jobOptions().tasks().target());
  }
}
