package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.Tells;
import io.cusinart.core.services.Registration;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** The tells of a node's own program, whose failures the end of the node reports. Thread-safe. */
final class ProgramTells implements AttemptScoped {
  final Tells tells = new Tells();

  @Override
  public Registration openScope() {
    throw new RuntimeFailure.Invalid("a task cannot use the tells of its worker's program");
  }

  /** Waits for the tells so far, each of which has a timeout. */
  @Override
  public Optional<String> abandonUnfinished() {
    try {
      return (BodyThreads.isCurrent() ? tells.takeFailures() : tells.finish(null, false))
          .map(RuntimeFailure::getMessage);
    } catch (CancellationException _) {
      return Optional.of("the thread was interrupted before all tells had run");
    }
  }
}
