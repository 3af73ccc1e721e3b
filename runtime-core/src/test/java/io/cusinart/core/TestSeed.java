package io.cusinart.core;

import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * The seed of all tests with generated inputs. It is 1 unless {@code -Dcusinart.test.seed} sets it;
 * the Maven profile {@code long} sets another one in each build. JUnit loads this class as an
 * extension, which prints the seed when a test fails. Thread-safe.
 */
public final class TestSeed implements TestWatcher {

  private static final String PROPERTY = "cusinart.test.seed";

  /** Creates the extension. Called by JUnit's service loader. */
  public TestSeed() {}

  /**
   * Returns the seed.
   *
   * @throws IllegalArgumentException if the property is not a number
   */
  public static long get() {
    String value = System.getProperty(PROPERTY, "1");
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException wrong) {
      throw new IllegalArgumentException(
          "%s must be a whole number but is [%s]".formatted(PROPERTY, value), wrong);
    }
  }

  /**
   * Returns the generator for one of several consecutive seeds. With {@code new Random(seed)}, the
   * first {@code nextBoolean()} or {@code nextInt(4)} is the same for thousands of them.
   */
  public static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }

  /** Returns the number of seeds to try: a tenth in a build without the slow tests, or else all. */
  public static int count(int all) {
    return Boolean.getBoolean("test.fast") ? Math.ceilDiv(all, 10) : all;
  }

  /** Returns the option that repeats a run with the given seed. */
  public static String option(long seed) {
    return "-D" + PROPERTY + "=" + seed;
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    System.out.println(context.getDisplayName() + " failed with " + option(get()));
  }
}
