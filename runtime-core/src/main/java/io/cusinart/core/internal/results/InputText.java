package io.cusinart.core.internal.results;

import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.Arrays;

/** Describes the encoded input of a task for people. Runs user code. Stateless. */
public final class InputText {
  private static final int MAX_CHARACTERS = 120;
  private static final int MAX_DECODED_BYTES = 1 << 20;

  private InputText() {}

  /** Returns the beginning of an input's text as one line, or its size if it cannot be decoded. */
  public static String of(UserObjectCodec codec, Payload input) {
    if (input.size() > MAX_DECODED_BYTES) {
      return sizeOf(input);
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
      return sizeOf(input);
    }
  }

  /** Returns the text that stands for an input which is not decoded. */
  public static String sizeOf(Payload input) {
    return "(not shown: " + input.size() + " bytes)";
  }
}
