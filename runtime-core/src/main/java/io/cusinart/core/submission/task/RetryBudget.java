package io.cusinart.core.submission.task;

/**
 * Limits the attempts that may turn out to be unnecessary: moves away from suspected nodes, or
 * hedges. Thread-safe.
 *
 * <p>It is a token bucket. Each new task adds a fraction of a token, a few more are added per
 * second, and each such attempt takes one. An unstable connection therefore cannot double the load:
 * apart from a reserve for the tasks of one node, only a fraction of all tasks can be moved.
 * Attempts that are known to be lost are replaced without a token. Hedges have a separate, smaller
 * budget.
 *
 * @see <a href="https://sre.google/sre-book/handling-overload/">Site Reliability Engineering,
 *     "Handling Overload": per-client retry budget</a>
 */
public final class RetryBudget {

  /** Tokens that each new task adds. */
  public static final double FRACTION = 0.2;

  /** Initial and maximum number of tokens. */
  static final double RESERVE = 2_000;

  /** Tokens that are added per second, so that submitters with few tasks have some too. */
  public static final double PER_SECOND = 20;

  private static final double NANOS_PER_SECOND = 1e9;

  /** Initial and maximum number of tokens for hedges. */
  static final double HEDGE_RESERVE = 10;

  /**
   * Tokens for hedges that are added per second, so that submitters with few tasks have some too.
   */
  static final double HEDGES_PER_SECOND = 1;

  private final double fraction;
  private final double perSecond;
  private final double reserve;
  private double tokens;
  private long lastNanos;

  /** Creates a full budget. */
  public RetryBudget(long nowNanos) {
    this(nowNanos, RESERVE);
  }

  /**
   * Creates a full budget.
   *
   * @param reserve initial and maximum number of tokens
   */
  public RetryBudget(long nowNanos, double reserve) {
    this(nowNanos, FRACTION, PER_SECOND, reserve);
  }

  /**
   * Creates a full budget.
   *
   * @param fraction tokens per new task
   * @param reserve initial and maximum number of tokens
   */
  public RetryBudget(long nowNanos, double fraction, double perSecond, double reserve) {
    this.lastNanos = nowNanos;
    this.fraction = fraction;
    this.perSecond = perSecond;
    this.reserve = reserve;
    this.tokens = reserve;
  }

  /**
   * Creates a full budget for hedges.
   *
   * @param fraction tokens per new task; 0 disables hedges
   */
  public static RetryBudget forHedges(long nowNanos, double fraction) {
    return fraction > 0
        ? new RetryBudget(nowNanos, fraction, HEDGES_PER_SECOND, HEDGE_RESERVE)
        : new RetryBudget(nowNanos, 0, 0, 0);
  }

  /** Adds the tokens of one new task. */
  public synchronized void deposit() {
    tokens = Math.min(reserve, tokens + fraction);
  }

  /** Takes a token; returns false if there is none. */
  public synchronized boolean withdraw(long nowNanos) {
    long passed = nowNanos - lastNanos;
    // Threads may call this method with times that are out of order. The check ensures that no
    // interval is counted twice.
    if (passed > 0) {
      lastNanos = nowNanos;
      tokens = Math.min(reserve, tokens + passed / NANOS_PER_SECOND * perSecond);
    }
    if (tokens < 1) {
      return false;
    }
    tokens -= 1;
    return true;
  }
}
