package io.cusinart.core.internal.names;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.Optional;

/**
 * A failure of the runtime inside a call or the factory of a named actor. The caller knows it by
 * the name of its class, and so tells it from the exceptions of the program. Has no stack trace.
 */
public abstract sealed class NamedFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private NamedFailure(String message) {
    super(message, null, false, false);
  }

  /** Returns the exception for the caller; empty if the class is none of these. */
  public static Optional<RuntimeFailure> meaningOf(String type, String message) {
    if (type.equals(NotNow.class.getName())) {
      return Optional.of(new RuntimeFailure.Unavailable(message, Duration.ZERO));
    }
    if (type.equals(Refused.class.getName())) {
      return Optional.of(new RuntimeFailure.Invalid(message));
    }
    return type.equals(Interrupted.class.getName())
        ? Optional.of(new RuntimeFailure.Indeterminate(message))
        : Optional.empty();
  }

  /** The request has not run, but may later. */
  static final class NotNow extends NamedFailure {
    private static final long serialVersionUID = 1L;

    NotNow(String message) {
      super(message);
    }
  }

  /** The call has not run, and never will. */
  static final class Refused extends NamedFailure {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  /** The call was interrupted, and its object has ended without saving. */
  static final class Interrupted extends NamedFailure {
    private static final long serialVersionUID = 1L;

    Interrupted(String message) {
      super(message);
    }
  }
}
