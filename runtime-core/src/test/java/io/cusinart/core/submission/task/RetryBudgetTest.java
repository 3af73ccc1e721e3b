package io.cusinart.core.submission.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The budget over virtual time. */
final class RetryBudgetTest {

  private static final long SECOND = 1_000_000_000;
  private static final long START = -5 * SECOND;

  private final RetryBudget budget = new RetryBudget(START);

  private int withdrawAll(long nowNanos) {
    int count = 0;
    while (budget.withdraw(nowNanos)) {
      count++;
    }
    return count;
  }

  @Test
  void newBudgetHoldsExactlyTheReserve() {
    assertThat(withdrawAll(START)).isEqualTo((int) RetryBudget.RESERVE);
    assertThat(budget.withdraw(START)).isFalse();
  }

  // Fails if a task adds nothing.
  @Test
  void eachTaskAddsItsFractionToTheBudget() {
    var _ = withdrawAll(START);
    for (int i = 0; i < 1_000; i++) {
      budget.deposit();
    }

    assertThat(withdrawAll(START)).isBetween(199, 200);
  }

  @Test
  void timeAddsTokensToTheBudget() {
    var _ = withdrawAll(START);

    assertThat(withdrawAll(START + SECOND)).isEqualTo((int) RetryBudget.PER_SECOND);
    assertThat(withdrawAll(START + SECOND + SECOND / 40)).isZero();
    assertThat(withdrawAll(START + SECOND + SECOND / 20)).isEqualTo(1);
  }

  // Fails if the savings are not capped.
  @Test
  void savingsAreLimitedToTheReserve() {
    for (int i = 0; i < 100_000; i++) {
      budget.deposit();
    }

    assertThat(withdrawAll(START + 3_600 * SECOND)).isEqualTo((int) RetryBudget.RESERVE);
  }

  // Fails if a late clock reading sets the clock back, so that its interval counts twice.
  @Test
  void lateClockReadingsAddNoTokens() {
    var _ = withdrawAll(START);
    assertThat(withdrawAll(START + SECOND)).isEqualTo((int) RetryBudget.PER_SECOND);
    assertThat(withdrawAll(START)).isZero();

    assertThat(withdrawAll(START + SECOND)).isZero();
  }

  @Test
  void budgetSurvivesOverflowOfTheNanoClock() {
    var late = new RetryBudget(Long.MAX_VALUE - SECOND / 2);
    while (late.withdraw(Long.MAX_VALUE - SECOND / 2)) {
      // Empties the budget.
    }

    assertThat(late.withdraw(Long.MIN_VALUE + SECOND / 2)).isTrue();
  }

  /**
   * Withdrawals never exceed the reserve, the fraction of the tasks, and the rate times the time.
   */
  @Test
  void withdrawalsNeverExceedTheBudget() {
    long seed = TestSeed.get();
    var random = new Random(seed);
    long now = START;
    long latest = now;
    long moves = 0;
    long tasks = 0;
    for (int i = 0; i < 200_000; i++) {
      now += random.nextLong(-SECOND / 100, SECOND / 50);
      latest = Math.max(latest, now);
      if (random.nextInt(10) == 0) {
        budget.deposit();
        tasks++;
      }
      moves += budget.withdraw(now) ? 1 : 0;
      double most =
          RetryBudget.RESERVE
              + RetryBudget.FRACTION * tasks
              + RetryBudget.PER_SECOND * (latest - START) / SECOND;
      assertThat((double) moves).as("seed %d, step %d", seed, i).isLessThanOrEqualTo(most + 1e-3);
    }
    assertThat(moves).as("seed %d", seed).isGreaterThan((long) RetryBudget.RESERVE);
  }
}
