package io.cusinart.healing.plan;

import java.util.Optional;

/**
 * The next step, or none, with the reason. Later steps are never stored: each is planned on a new
 * snapshot. Immutable.
 *
 * @param reason one line for operators
 */
public record RecoveryPlan(Optional<RecoveryStep> step, String reason) {

  static RecoveryPlan of(RecoveryStep step, String reason) {
    return new RecoveryPlan(Optional.of(step), reason);
  }

  /** Returns the plan to do nothing. */
  public static RecoveryPlan none(String reason) {
    return new RecoveryPlan(Optional.empty(), reason);
  }
}
