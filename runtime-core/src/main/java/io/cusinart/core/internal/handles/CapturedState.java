package io.cusinart.core.internal.handles;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An object that a function has captured in order to modify it, so that a copy of it is a mistake.
 * It refers to no class of the user, and so keeps no build loaded. Immutable.
 *
 * @param type the name of the object's class
 * @param identity the identity hash code of the object
 */
public record CapturedState(Kind kind, String type, int identity) {

  /** The kinds of such objects. */
  public enum Kind {
    /** A generator of random numbers. */
    GENERATOR(
        "the copies repeat the same random numbers",
        "create the generator inside the task, with a seed from its input, or call ThreadLocalRandom.current() there"),
    /** An atomic, an adder or an accumulator. */
    ATOMIC(
        "the program never sees their updates",
        "return the values and combine the results, or use a counter of task.state()");

    private final String effect;
    private final String remedy;

    Kind(String effect, String remedy) {
      this.effect = effect;
      this.remedy = remedy;
    }

    /** Returns the kind of the objects of a class, or null if they are of none. */
    public static @Nullable Kind of(Class<?> type) {
      if (RandomGenerator.class.isAssignableFrom(type)) {
        return GENERATOR;
      }
      for (Class<?> each = type; each != null; each = each.getSuperclass()) {
        if (each.getPackageName().equals("java.util.concurrent.atomic")) {
          return ATOMIC;
        }
      }
      return null;
    }

    /** Returns what goes wrong with copies, and what to do instead. */
    public String advice() {
      return effect + "; " + remedy;
    }
  }
}
