package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Services that all attempts on a node share. Immutable.
 *
 * @param clock time in nanoseconds, as from {@link System#nanoTime}
 * @param cpuClock processor time of the calling thread in nanoseconds; negative if it cannot be
 *     measured
 */
record AttemptContext(
    NodeId node,
    UserObjectCodec codec,
    StatelessComputations computations,
    TaskServices services,
    LoadSampler load,
    LongSupplier clock,
    LongSupplier cpuClock,
    HeapWatch heap) {

  AttemptContext(
      NodeId node,
      UserObjectCodec codec,
      Supplier<ExecutionEngine> engine,
      LoadSampler load,
      LongSupplier clock,
      LongSupplier cpuClock) {
    this(
        node,
        codec,
        new StatelessComputations(codec),
        TaskServices.onlyEngine(engine),
        load,
        clock,
        cpuClock,
        HeapWatch.ofThisJvm());
  }
}
