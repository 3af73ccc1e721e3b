package io.cusinart.core.serialization.exceptions;

import org.jspecify.annotations.Nullable;

/**
 * Stands for an exception that has arrived as text, in a chain of causes that continues with an
 * exception of a listed class. It is never thrown.
 */
final class TextException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String text;

  TextException(String text, @Nullable Throwable cause) {
    super(text, cause);
    this.text = text;
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // a log shows the original class, not this one
  public String toString() {
    return text;
  }
}
