package io.cusinart.core.console;

import java.util.Collection;
import java.util.function.Predicate;

/**
 * Finds an order for changes of which one may allow another, as a lower minimum allows a lower
 * maximum. Stateless.
 */
final class Passes {

  private Passes() {}

  /** Attempts all changes and removes those that succeed, until a pass removes none. */
  static <T> void untilNoneSucceeds(Collection<T> changes, Predicate<T> attempt) {
    boolean progress = true;
    while (progress) {
      progress = changes.removeIf(attempt);
    }
  }
}
