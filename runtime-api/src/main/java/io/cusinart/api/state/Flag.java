package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.concurrent.CompletionStage;

/** A boolean that is initially false. If it is enabled and disabled concurrently, it is enabled. */
public interface Flag extends Replicated<Boolean> {

  @Override
  Flag at(Consistency consistency);

  /** Sets the flag to true. */
  CompletionStage<Void> enable();

  /** Sets the flag to false. */
  CompletionStage<Void> disable();

  @Override
  default Blocking blocking() {
    return new Blocking(this);
  }

  /** The blocking view of a flag. */
  final class Blocking extends BlockingHandle<Boolean> {

    private final Flag handle;

    private Blocking(Flag handle) {
      super(handle);
      this.handle = handle;
    }

    /** Sets the flag to true. */
    public void enable() {
      Stages.join(handle.enable());
    }

    /** Sets the flag to false. */
    public void disable() {
      Stages.join(handle.disable());
    }
  }
}
