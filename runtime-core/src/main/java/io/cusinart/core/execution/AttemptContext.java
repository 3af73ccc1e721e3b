package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.function.Function;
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
    Supplier<ExecutionEngine> engine,
    LoadSampler load,
    LongSupplier clock,
    LongSupplier cpuClock,
    HeapWatch heap,
    Function<Class<?>, Object> services) {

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
        engine,
        load,
        clock,
        cpuClock,
        HeapWatch.ofThisJvm(),
        withoutServices());
  }

  /** Returns the services of a context outside a node, as in tests. */
  static Function<Class<?>, Object> withoutServices() {
    String message = "this node has no services, and so no ";
    return type -> {
      throw new RuntimeFailure.Invalid(message + type.getName());
    };
  }
}
