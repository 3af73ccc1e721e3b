package io.cusinart.api;

/**
 * The delivery guarantee of a task: how often it may run if nodes fail. Immutable.
 *
 * <p>No value of this type promises "exactly once", because no runtime can prevent or undo effects
 * outside the cluster. {@link Outcome} tells afterwards whether a task has run.
 */
public sealed interface Delivery {

  /** At least once, with up to three attempts. */
  Delivery DEFAULT = new AtLeastOnce(3);

  /**
   * At most once: the task is never started twice. If its node fails after the task was sent, the
   * outcome is {@link Outcome.Unknown}.
   */
  record AtMostOnce() implements Delivery {}

  /**
   * At least once: the task is started again on another node if its node is suspected or dead. The
   * body may run several times, even at the same time; exactly one result is delivered.
   *
   * <p>A task that was running on two nodes when they died is not sent to a third, even if attempts
   * are left: it ends as {@link Outcome.Failed} with {@link RuntimeFailure.NodesDied}. Nodes that
   * leave the cluster in an orderly way do not count, nor do those that ran the task in a child
   * JVM, which the workers of the {@code cusinart} command use for a task that was lost.
   *
   * @param attempts maximum number of starts, 1 to 100, including hedges and retries after
   *     failures; if it is above 1, a start is not counted if its worker is drained or restarted
   *     before the task has ended (once for each worker), or lacks a {@linkplain
   *     TaskContext#service service} of the task
   */
  record AtLeastOnce(int attempts) implements Delivery {

    /** Checks the range of {@code attempts}. */
    public AtLeastOnce {
      if (attempts < 1 || attempts > 100) {
        throw new IllegalArgumentException("attempts must be 1 to 100 but is " + attempts);
      }
    }
  }

  /**
   * At least once with up to three attempts, and with a single visible result per key. The worker
   * first looks the key up in the cluster's {@link ResultStore}, and runs the task only if there is
   * no result. It stores the result before it replies. Failures are not stored. With the built-in
   * store, concurrent tasks with one key wait for the first one's result. The body may still run
   * several times, as when a node fails, so its side effects must be idempotent.
   *
   * @param key 1 to 512 characters that identify the work in the whole cluster; in a job, the
   *     prefix of the {@linkplain JobOptions#withKeys keys of its inputs}
   */
  record EffectivelyOnce(String key) implements Delivery {}

  /** Returns a delivery that never starts a task twice. */
  static Delivery atMostOnce() {
    return new AtMostOnce();
  }

  /** Returns a delivery that starts a task up to {@code attempts} times. */
  static Delivery atLeastOnce(int attempts) {
    return new AtLeastOnce(attempts);
  }

  /** Returns a delivery with a single visible result for {@code key}. */
  static Delivery effectivelyOnce(String key) {
    return new EffectivelyOnce(key);
  }
}
