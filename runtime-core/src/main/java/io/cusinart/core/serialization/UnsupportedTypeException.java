package io.cusinart.core.serialization;

import io.cusinart.api.internal.ControlCharacters;

/**
 * Thrown if a value cannot be encoded or bytes cannot be decoded. {@link UserObjectCodec} converts
 * it to {@link io.cusinart.api.RuntimeFailure.Invalid} and adds the path. It has no stack trace:
 * the data is the cause and not the code, and rejecting a malicious message must be cheap.
 */
sealed class UnsupportedTypeException extends RuntimeException permits IncompatibleClassException {

  private static final long serialVersionUID = 1L;
  private static final int MAX_SHOWN = 300;

  UnsupportedTypeException(String why) {
    super(why, null, false, false);
  }

  /**
   * Returns an exception whose message includes the exception that the application or the JDK has
   * thrown.
   */
  static UnsupportedTypeException withCause(String what, Throwable thrown) {
    return new UnsupportedTypeException(what + ": " + oneLine(String.valueOf(thrown)));
  }

  /**
   * Returns text from the network or from a user in a form that fits into one line of a log:
   * shortened and without control characters.
   */
  static String oneLine(String text) {
    return ControlCharacters.toLine(
        text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text);
  }
}
