package io.cusinart.state.journal;

import io.cusinart.core.storage.files.StallDetector;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Records that the disk of the journal hangs or has failed. Thread-safe; never blocks. */
final class JournalHealth {

  private final StallDetector stalls;
  private volatile Optional<String> failure = Optional.empty();

  JournalHealth(LongSupplier nanos) {
    this.stalls = new StallDetector(nanos);
  }

  StallDetector stalls() {
    return stalls;
  }

  void onFailure(String reason) {
    failure = Optional.of(reason);
  }

  /**
   * Returns the reason to refuse a durable write before it changes anything.
   *
   * @param hasAlternative tests if another worker could take the write; otherwise it waits for a
   *     disk that hangs
   */
  Optional<String> findRefusal(BooleanSupplier hasAlternative) {
    return failure.or(() -> stalls.findStall().filter(_ -> hasAlternative.getAsBoolean()));
  }
}
