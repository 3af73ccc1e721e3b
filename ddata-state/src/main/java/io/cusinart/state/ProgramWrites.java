package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.OpenWrites;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Optional;

/** The writes of a node's own program, whose failures the end of the node reports. Thread-safe. */
final class ProgramWrites implements AttemptScoped {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final OpenWrites writes = new OpenWrites(() -> false);

  /** Returns the writes of a node, which outlast an instance of its state. */
  static ProgramWrites of(KernelServices node) {
    ProgramWrites program = node.findService(ProgramWrites.class).orElse(null);
    if (program == null) {
      program = new ProgramWrites();
      var _ = node.provide(ProgramWrites.class, program);
    }
    return program;
  }

  OpenWrites writes() {
    return writes;
  }

  @Override
  public Registration openScope() {
    throw new RuntimeFailure.Invalid("a task cannot use the writes of its worker's program");
  }

  /** Waits for the ignored writes, since a launcher asks while the node still runs. */
  @Override
  public Optional<String> abandonUnfinished() {
    if (BodyThreads.isCurrent()) {
      return Optional.empty();
    }
    boolean answered = Polling.await(TIMEOUT, POLL_INTERVAL, () -> !writes.hasUnanswered());
    return writes
        .takeFailure()
        .map(RuntimeFailure::getMessage)
        .or(() ->
            Optional.of(
                    "the program has ended before its writes to replicated state had completed; wait for their stages")
                .filter(_ -> !answered));
  }
}
