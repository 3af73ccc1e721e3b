package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.Tells;
import io.cusinart.core.services.Registration;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The tells of a node's own program, whose failures the end of the node reports. Thread-safe. */
public final class ProgramTells implements AttemptScoped {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  final Tells tells = new Tells();
  private final BooleanSupplier cancelled;

  /** Creates the tells of a program, with a test of whether its engine has cancelled its tasks. */
  ProgramTells(BooleanSupplier cancelled) {
    this.cancelled = cancelled;
  }

  @Override
  public Registration openScope() {
    throw new RuntimeFailure.Invalid("a task cannot use the tells of its worker's program");
  }

  /** Waits for the tells so far, each of which has a timeout, unless the engine has given up. */
  public void awaitAnswers() {
    var _ =
        Polling.await(
            Duration.ofDays(30),
            POLL_INTERVAL,
            () -> !tells.hasUnanswered() || cancelled.getAsBoolean());
  }

  @Override
  public Optional<String> abandonUnfinished() {
    if (BodyThreads.isCurrent()) {
      return tells.takeFailures().map(RuntimeFailure::getMessage);
    }
    awaitAnswers();
    boolean unanswered = tells.hasUnanswered();
    return tells
        .takeFailures()
        .map(RuntimeFailure::getMessage)
        .or(() ->
            Optional.of("the program has ended before all its tells had run")
                .filter(_ -> unanswered));
  }
}
