package io.cusinart.healing;

import java.util.List;

/**
 * The reconciler's latest decision, as {@code cusinart heal} prints it. Immutable.
 *
 * @param leader the node that reconciles
 * @param mode {@code off}, {@code advise} or {@code act}
 * @param step the next step; empty if there is none
 * @param acts whether that step is carried out, and not only advised
 * @param reason the reason for the step, or for doing nothing, followed by the health issues that
 *     affect the decision
 * @param underWay steps that have begun and not ended
 */
public record HealingStatus(
    String leader, String mode, String step, boolean acts, String reason, List<String> underWay) {

  /** Copies the list. */
  public HealingStatus {
    underWay = List.copyOf(underWay);
  }
}
