package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure.NodesDied;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.internal.results.KeyedInput;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.EncodedTask;
import java.util.Arrays;

/**
 * Names the input in a {@link NodesDied}, which has no stack trace that could lead to it. The input
 * is decoded again, because most callers do not keep it. Runs user code. Stateless.
 */
final class CrashedInputs {

  /** The index of an input that belongs to no job. */
  static final long NO_INDEX = -1;

  private static final int MAX_CHARACTERS = 120;
  private static final int MAX_DECODED_BYTES = 1 << 20;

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
    return new Outcome.Failed<>(died.withInput(index, describe(codec, input)), receipt);
  }

  private static String describe(UserObjectCodec codec, Payload input) {
    String size = input.size() + " bytes";
    if (input.size() > MAX_DECODED_BYTES) {
      return size;
    }
    try {
      Object value = codec.decode(input);
      String listed =
          Arrays.deepToString(
              new Object[] {value instanceof KeyedInput<?> keyed ? keyed.input() : value});
      String text = ControlCharacters.toLine(listed.substring(1, listed.length() - 1));
      return text.codePointCount(0, text.length()) <= MAX_CHARACTERS
          ? text
          : text.substring(0, text.offsetByCodePoints(0, MAX_CHARACTERS)) + "...";
    } catch (Throwable _) { // the constructor and toString are user code, and the task must end
      return size;
    }
  }
}
