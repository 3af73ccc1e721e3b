package io.cusinart.core.analysis;

import java.util.Optional;
import java.util.random.RandomGenerator;

/** The ways in which copies of a captured object make a program wrong. */
public enum CopyMistake {
  /** The task changes an object, and never looks at it. */
  LOST_WRITES(
      Use.WRITE,
      "only writes to",
      "the program would never see that; return the values as results, and combine them in the program"),
  /** Several tasks take numbers from one counter. */
  SEPARATE_COUNTS(
      Use.ADVANCE,
      "counts with",
      "each would count for itself; return the values and combine the results, or use a counter of task.state()"),
  /** Several tasks draw from one generator. */
  REPEATED_NUMBERS(
      Use.ADVANCE,
      "draws from",
      "they would repeat the same random numbers; create the generator inside the task, with a seed from its input, or call ThreadLocalRandom.current() there");

  final Use evidence;
  private final String action;
  private final String advice;

  CopyMistake(Use evidence, String action, String advice) {
    this.evidence = evidence;
    this.action = action;
    this.advice = advice;
  }

  /** Returns the advice for a generator or an atomic that cannot even be copied. */
  public static Optional<String> adviceFor(Class<?> type) {
    if (RandomGenerator.class.isAssignableFrom(type)) {
      return Optional.of(REPEATED_NUMBERS.explain());
    }
    return Variable.isAtomic(type) ? Optional.of(SEPARATE_COUNTS.explain()) : Optional.empty();
  }

  private String explain() {
    return "tasks work on copies, so " + advice;
  }

  String describe(String variable, Site site) {
    return "%s %s at %s, but %s".formatted(action, variable, site, explain());
  }
}
