package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A value that loses no write. Concurrent writes are kept side by side until a {@link
 * ConflictResolver} merges them, on the first node that reads the value.
 *
 * @param <T> the type of the value, which must be serializable by the runtime
 */
public interface Versioned<T> extends Replicated<Optional<T>> {

  @Override
  Versioned<T> at(Consistency consistency);

  /**
   * Returns the result of the resolver for all versions or, if it keeps them, the latest one by the
   * clocks of the nodes.
   */
  @Override
  CompletionStage<Optional<T>> get();

  /**
   * Replaces the value that {@link #get} returns. Other versions that the resolver keeps are not
   * affected. A write that has arrived since the caller's last read is replaced too, so use {@link
   * #update} to build on the current value.
   */
  CompletionStage<Void> set(T value);

  /** Returns all concurrent writes, latest first. There is a conflict if there is more than one. */
  CompletionStage<List<Version<T>>> versions();

  /** Replaces all versions by one value. */
  CompletionStage<Void> resolve(T value);

  /** Returns the most recently resolved conflicts, latest first. */
  CompletionStage<List<Merge<T>>> history();

  @Override
  default Blocking<T> blocking() {
    return new Blocking<>(this);
  }

  /** The blocking view of a versioned value. */
  final class Blocking<T> extends BlockingHandle<Optional<T>> {

    private final Versioned<T> handle;

    private Blocking(Versioned<T> handle) {
      super(handle);
      this.handle = handle;
    }

    /** Replaces the value that {@link #get} returns. */
    public void set(T value) {
      Stages.join(handle.set(value));
    }

    /** Returns all concurrent writes, latest first. */
    public List<Version<T>> versions() {
      return Stages.join(handle.versions());
    }

    /** Replaces all versions by one value. */
    public void resolve(T value) {
      Stages.join(handle.resolve(value));
    }

    /** Returns the most recently resolved conflicts, latest first. */
    public List<Merge<T>> history() {
      return Stages.join(handle.history());
    }
  }
}
