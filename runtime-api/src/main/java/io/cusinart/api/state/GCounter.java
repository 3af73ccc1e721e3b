package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.concurrent.CompletionStage;

/** A counter that can only grow. Its value is the sum of the increments of all nodes. */
public interface GCounter extends Replicated<Long> {

  @Override
  GCounter at(Consistency consistency);

  /**
   * Adds to the counter.
   *
   * @param by at least 0
   * @return completes with the new value as known to this node
   */
  CompletionStage<Long> increment(long by);

  /** Adds one to the counter. */
  default CompletionStage<Long> increment() {
    return increment(1);
  }

  @Override
  default Blocking blocking() {
    return new Blocking(this);
  }

  /** The blocking view of a grow-only counter. */
  final class Blocking extends BlockingHandle<Long> {

    private final GCounter handle;

    private Blocking(GCounter handle) {
      super(handle);
      this.handle = handle;
    }

    /** Adds to the counter and returns the new value. */
    public long increment(long by) {
      return Stages.join(handle.increment(by));
    }

    /** Adds one and returns the new value. */
    public long increment() {
      return Stages.join(handle.increment());
    }
  }
}
