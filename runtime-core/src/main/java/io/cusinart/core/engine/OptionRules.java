package io.cusinart.core.engine;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;

/** The rules by which the engine rejects the options of a task. Stateless. */
final class OptionRules {

  private OptionRules() {}

  /** Returns the failure for a target whose key owners this node does not have. */
  static RuntimeFailure unknownOwners(Target.OwnerOf target) {
    return new RuntimeFailure.Invalid(
        target
            .service()
            .map(
                "Target.ownerOf names the service [%s], which is not open on this node; enable it, or open its client here"
                    ::formatted)
            .orElse(
                "Target.ownerOf needs KeyOwners, and this node has none; name the service, open entities or shards on it,"
                    + " give them to Cusinart.start by Extensions.withOwners, or use Target.node or label"));
  }

  /**
   * Checks that the delivery allows the other options.
   *
   * @throws RuntimeFailure.Invalid if it does not, or if several tasks would share one result key
   */
  static void checkDelivery(Options options) {
    if (options.delivery() instanceof Delivery.EffectivelyOnce(String key)) {
      throw new RuntimeFailure.Invalid(
          ("all tasks would share the key [%s] in the ResultStore, and so one result; give a job"
                  + " JobOptions.withKeys, or submit each task with its own key")
              .formatted(key));
    }
    boolean severalAttempts =
        options.delivery() instanceof Delivery.AtLeastOnce(int attempts) && attempts > 1;
    if (options.hedged() && !severalAttempts) {
      throw needsAttempts("withHedging starts a second copy", options.delivery());
    }
    if (options.retryFailures() && !severalAttempts) {
      throw needsAttempts("withRetryOfFailures starts a task again", options.delivery());
    }
  }

  private static RuntimeFailure needsAttempts(String what, Delivery delivery) {
    return new RuntimeFailure.Invalid(
        "%s, which %s does not allow; use Delivery.atLeastOnce with 2 attempts or more"
            .formatted(what, delivery));
  }
}
