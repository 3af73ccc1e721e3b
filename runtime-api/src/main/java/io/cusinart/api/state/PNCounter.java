package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.concurrent.CompletionStage;

/** A counter that can grow and shrink. Its value is the sum of the changes of all nodes. */
public interface PNCounter extends Replicated<Long> {

  @Override
  PNCounter at(Consistency consistency);

  /**
   * Adds to the counter.
   *
   * @param by may be negative
   * @return completes with the new value as known to this node
   */
  CompletionStage<Long> increment(long by);

  /** Adds one to the counter. */
  default CompletionStage<Long> increment() {
    return increment(1);
  }

  /** Subtracts one from the counter. */
  default CompletionStage<Long> decrement() {
    return increment(-1);
  }

  @Override
  default Blocking blocking() {
    return new Blocking(this);
  }

  /** The blocking view of a counter. */
  final class Blocking extends BlockingHandle<Long> {

    private final PNCounter handle;

    private Blocking(PNCounter handle) {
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

    /** Subtracts one and returns the new value. */
    public long decrement() {
      return Stages.join(handle.decrement());
    }
  }
}
