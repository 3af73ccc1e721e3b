package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import io.cusinart.core.submission.placement.FailureKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Recognizes the exceptions of a body after which another attempt may succeed: a {@link
 * RuntimeFailure.Unavailable}, also inside exceptions that only wrap it. Stateless.
 */
final class TransientFailures {

  /** Ends the search in a cycle of causes. */
  private static final int MAX_WRAPPERS = 20;

  private static final long MAX_DELAY_NANOS = TimeUnit.DAYS.toNanos(1);

  private TransientFailures() {}

  /** Returns the delay before another attempt, or 0 if the failure is not transient. */
  static long retryAfterNanos(Throwable thrown) {
    try {
      Throwable cause = thrown;
      for (int depth = 0; cause != null && isWrapper(cause) && depth < MAX_WRAPPERS; depth++) {
        cause = cause.getCause();
      }
      return cause instanceof RuntimeFailure.Unavailable unavailable ? delayOf(unavailable) : 0;
    } catch (RuntimeException | Error _) { // from getCause of a user's subclass
      return 0;
    }
  }

  /** Tests if an exception is, or was caused by, this very instance. */
  @SuppressWarnings("ReferenceEquality") // A user's exception may override equals.
  static boolean isCausedBy(Throwable thrown, Throwable cause) {
    return ExceptionCodec.chainOf(thrown).stream().anyMatch(each -> each == cause);
  }

  private static boolean isWrapper(Throwable thrown) {
    return thrown instanceof CompletionException
        || thrown instanceof ExecutionException
        || thrown instanceof UncheckedIOException
        || thrown instanceof IOException
        || thrown.getClass() == RuntimeException.class;
  }

  private static long delayOf(RuntimeFailure.Unavailable failure) {
    Duration delay = Objects.requireNonNullElse(failure.retryAfter(), Duration.ZERO);
    long nanos = TimeUnit.NANOSECONDS.convert(delay);
    return FailureKind.encodeTransient(Math.min(nanos, MAX_DELAY_NANOS));
  }
}
