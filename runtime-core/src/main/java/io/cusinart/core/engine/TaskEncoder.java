package io.cusinart.core.engine;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.EncodedTask;

/**
 * Encodes tasks with the codec of the calling program or body, and checks their size. Thread-safe.
 *
 * @param maxBytes limit for the computation and the input of a task together
 */
record TaskEncoder(Submitters submitters, int maxBytes) {

  /** Returns the class under which run times are recorded: the user's, not that of an adapter. */
  static Class<?> classOf(DistributedComputation<?, ?> computation) {
    return (computation instanceof DelegatingComputation adapter ? adapter.body() : computation)
        .getClass();
  }

  Payload encodeComputation(DistributedComputation<?, ?> computation) {
    return submitters.codecsOf(BodyThreads.caller()).computations().encode(computation);
  }

  <I> EncodedTask encode(DistributedComputation<I, ?> computation, I input, Options options) {
    return encode(computation, encodeComputation(computation), input, options);
  }

  /** Encodes a task whose computation is already encoded. */
  <I> EncodedTask encode(
      DistributedComputation<I, ?> computation, Payload encoded, I input, Options options) {
    ComputationCost cost = LocatedInputs.costOf(computation, input);
    var task =
        EncodedTask.single(
            classOf(computation).getName(),
            encoded,
            submitters.codecsOf(BodyThreads.caller()).values().pack(input),
            cost,
            options);
    requireFits(task);
    return task;
  }

  void requireFits(EncodedTask task) {
    if (task.encodedBytes() > maxBytes) {
      throw new RuntimeFailure.Invalid(
          "computation and input are %d bytes encoded, over the limit of %d; split the input or raise cusinart.serialization.max-bytes"
              .formatted(task.encodedBytes(), maxBytes));
    }
  }
}
