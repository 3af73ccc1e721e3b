package io.cusinart.core.node;

import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Starts a client under a name that no other node has. A new name can be in use too: the suffix of
 * clients that share a certificate has 24 random bits, so two of a thousand draw the same one with
 * a probability of 3 %.
 */
final class FreeName {

  /** The number of names that are tried, including the first. */
  static final int MAX_ATTEMPTS = 5;

  private FreeName() {}

  /**
   * Returns the result of the first start that succeeds. Throws the failure of the last attempt, or
   * any failure that another name would not fix.
   *
   * @param needsAnotherName tests if a start has failed only because of its name
   * @param rename chooses the name for the next attempt
   */
  static <T> T start(
      Supplier<T> start, Predicate<RuntimeException> needsAnotherName, Runnable rename) {
    for (int attempt = 1; ; attempt++) {
      try {
        return start.get();
      } catch (RuntimeException failed) {
        if (attempt == MAX_ATTEMPTS || !needsAnotherName.test(failed)) {
          throw failed;
        }
        rename.run();
      }
    }
  }
}
