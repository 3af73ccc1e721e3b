package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A single value. Of concurrent writes, the latest wins, by the clocks of the nodes. A write that
 * follows another always replaces it.
 *
 * @param <T> the type of the value, which must be serializable by the runtime
 */
public interface LwwRegister<T> extends Replicated<Optional<T>> {

  @Override
  LwwRegister<T> at(Consistency consistency);

  /** Replaces the value. */
  CompletionStage<Void> set(T value);

  @Override
  default Blocking<T> blocking() {
    return new Blocking<>(this);
  }

  /** The blocking view of a register. */
  final class Blocking<T> extends BlockingHandle<Optional<T>> {

    private final LwwRegister<T> handle;

    private Blocking(LwwRegister<T> handle) {
      super(handle);
      this.handle = handle;
    }

    /** Replaces the value. */
    public void set(T value) {
      Stages.join(handle.set(value));
    }
  }
}
