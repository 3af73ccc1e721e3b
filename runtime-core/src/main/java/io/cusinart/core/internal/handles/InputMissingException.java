package io.cusinart.core.internal.handles;

import java.util.List;

/** Thrown if none of the holders of a shared result delivers it. Has no stack trace. */
public final class InputMissingException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient List<InputGate.MissingCopy> missing;

  /** Creates an exception that names the holders that were tried. */
  public InputMissingException(List<InputGate.MissingCopy> missing) {
    super("a shared result cannot be fetched", null, false, false);
    this.missing = List.copyOf(missing);
  }

  /** Returns the holders that were tried. */
  public List<InputGate.MissingCopy> missing() {
    return missing;
  }
}
