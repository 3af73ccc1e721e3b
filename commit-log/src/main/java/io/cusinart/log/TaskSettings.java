package io.cusinart.log;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Options;

/** The settings with which a group's processor runs its tasks. Immutable. */
record TaskSettings(Options options, boolean keyOrder, int maxRepeats) {

  static final TaskSettings DEFAULT =
      new TaskSettings(Options.DEFAULT, false, RepeatPolicy.UNLIMITED);

  TaskSettings {
    requireNonNull(options, "options");
    if (maxRepeats < 0) {
      throw new IllegalArgumentException("repeats must be 0 or more but is " + maxRepeats);
    }
  }

  /** The slower copy of a hedged task would run beside the next record of its key. */
  Options taskOptions() {
    return new Options(
        options.target(),
        options.delivery(),
        options.timeout(),
        options.priority(),
        options.hedged() && !keyOrder,
        options.retryFailures());
  }
}
