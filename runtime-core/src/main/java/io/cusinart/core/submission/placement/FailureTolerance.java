package io.cusinart.core.submission.placement;

/**
 * The number of consecutive failures that the bad inputs of one computation explain. Not
 * thread-safe.
 *
 * <p>It is twice the longest recent streak that has ended by itself on <i>another</i> worker, so
 * that a worker that fails most of its tasks does not excuse itself.
 */
final class FailureTolerance {

  private static final double MAX = 32;
  private static final double DECAY_PER_SUCCESS = 1 - 1.0 / 1_024;

  private long highestOn;
  private double highest;
  private double highestElsewhere;

  /** Records a success, which has followed this many bad inputs on its worker. */
  void succeeded(long incarnation, int badInputs) {
    highest *= DECAY_PER_SUCCESS;
    highestElsewhere *= DECAY_PER_SUCCESS;
    double sample = Math.min(2.0 * badInputs, MAX);
    if (incarnation != highestOn) {
      highestElsewhere = Math.max(highestElsewhere, Math.min(sample, highest));
    }
    if (sample > highest) {
      highest = sample;
      highestOn = incarnation;
    }
  }

  int on(long incarnation) {
    return (int) (incarnation == highestOn ? highestElsewhere : highest);
  }
}
