package io.cusinart.benchmarks;

/** Checks the arguments of the commands. Stateless. */
final class Arguments {

  private Arguments() {}

  static void checkRange(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s must be %d to %d but is %d".formatted(option, min, max, value));
    }
  }
}
