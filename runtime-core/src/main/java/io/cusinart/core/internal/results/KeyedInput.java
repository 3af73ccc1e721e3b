package io.cusinart.core.internal.results;

import io.cusinart.api.RuntimeFailure;

/**
 * An input with the key under which its result is stored. Immutable if the input is.
 *
 * @param <I> the input of the user's computation
 */
public record KeyedInput<I>(String key, I input) {

  private static final int MAX_KEY_LENGTH = 512;

  /** Checks the length of the key. */
  public KeyedInput {
    if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
      throw new RuntimeFailure.Invalid(
          "the key of a result must have 1 to %d characters but has %d; use a hash of a longer one"
              .formatted(MAX_KEY_LENGTH, key.length()));
    }
  }
}
