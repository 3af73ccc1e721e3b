package io.cusinart.samples.arguments;

import java.util.List;

/**
 * The numeric arguments of a sample's command line. Immutable.
 *
 * @param usage the form of the command, for error messages
 * @param values the arguments as typed
 */
public record Arguments(String usage, List<String> values) {

  /** Makes a defensive copy of the values. */
  public Arguments {
    values = List.copyOf(values);
  }

  /**
   * Returns the integer at an index, or {@code fallback} if the argument is missing.
   *
   * @throws IllegalArgumentException if the argument is not an integer from {@code min} to {@code
   *     max}; the message names the value, the limits and the usage
   */
  public long number(int index, String name, long fallback, long min, long max) {
    if (index >= values.size()) {
      return fallback;
    }
    String text = values.get(index);
    try {
      long number = Long.parseLong(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Text that is not a number is reported below, like a number that is out of range.
    }
    throw new IllegalArgumentException(
        "%s must be a whole number from %s to %s but is [%s]; usage: %s"
            .formatted(name, min, max, text, usage));
  }
}
