package io.cusinart.core.support.exit;

/**
 * Thrown in shipped code in place of a call that would end the worker's JVM. It is an {@link
 * Error}, so that handlers of {@code Exception} do not run, as they would not after the real call.
 */
public final class ExitError extends Error {

  private static final long serialVersionUID = 1;

  ExitError(String method, int status) {
    super(
        "the task called %s(%s), which would end the worker; return or throw an exception instead"
            .formatted(method, status));
  }
}
