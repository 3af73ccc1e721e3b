package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure.NodesDied;
import io.cusinart.core.internal.results.InputText;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.EncodedTask;

/**
 * Names the input in a {@link NodesDied}, which has no stack trace that could lead to it. The input
 * is decoded again, because most callers do not keep it. Runs user code. Stateless.
 */
final class CrashedInputs {

  /** The index of an input that belongs to no job. */
  static final long NO_INDEX = -1;

  private CrashedInputs() {}

  /**
   * Names an input. Returns other outcomes unchanged.
   *
   * @param element its position in the task
   * @param index its position in its job
   */
  static <O> Outcome<O> name(
      Outcome<O> outcome, UserObjectCodec codec, EncodedTask task, int element, long index) {
    if (!(outcome instanceof Outcome.Failed<O>(NodesDied died, var receipt))) {
      return outcome;
    }
    Payload input =
        task.isBatch() ? BatchDecoder.only(task.select(new int[] {element}).input()) : task.input();
    return new Outcome.Failed<>(died.withInput(index, InputText.of(codec, input)), receipt);
  }
}
