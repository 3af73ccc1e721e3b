package io.cusinart.core.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.TaskHandle;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a shared result or of one of its parts. Only its {@link ResultRef} is encoded; a
 * decoded handle reads the inputs that its node has fetched for running tasks. Thread-safe.
 *
 * @param <T> type of the value
 */
public final class ResultHandle<T> implements SharedResult<T> {

  /** The origin of a handle's value: its owner, or the inputs of the tasks on a worker. */
  public interface Source {

    /** Returns the value, or the elements of a part. May block. */
    @Nullable Object read(ResultRef ref);

    /** Returns the first run of the result's task; empty for a decoded handle. */
    default Optional<TaskHandle<Long>> task() {
      return Optional.empty();
    }

    /** Returns whether the owner has closed the result. */
    default boolean isClosed() {
      return false;
    }

    /** Closes the result. */
    default void close() {}
  }

  private final ResultRef ref;
  private final transient Source source;

  /** Creates a handle. */
  public ResultHandle(ResultRef ref, Source source) {
    this.ref = ref;
    this.source = source;
  }

  /** Returns the result or part that this handle stands for. */
  public ResultRef ref() {
    return ref;
  }

  /** Returns the origin of the value. */
  public Source source() {
    return source;
  }

  /** Returns whether this is the copy of a handle that a task has received. */
  public boolean isBorrowed() {
    return source.task().isEmpty();
  }

  /** Returns whether the owner has closed the result. */
  public boolean isClosed() {
    return source.isClosed();
  }

  @Override
  public TaskHandle<Long> task() {
    return source
        .task()
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "only the submitter of the shared result %s has its task; in a task, call get()"
                    .formatted(ref.result())));
  }

  @Override
  public <E> Shared<Iterable<E>> part(int index) {
    if (index < 0) {
      throw new IllegalArgumentException("the index of a part must be at least 0 but is " + index);
    }
    return new ResultHandle<>(new ResultRef(ref.result(), index), source);
  }

  @Override
  @SuppressWarnings({"unchecked", "NullAway"}) // The computation has returned a T.
  public T get() {
    return (T) source.read(ref);
  }

  @Override
  public void close() {
    if (ref.part() == ResultRef.WHOLE) {
      source.close();
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ResultHandle<?> handle && ref.equals(handle.ref);
  }

  @Override
  public int hashCode() {
    return ref.hashCode();
  }

  @Override
  public String toString() {
    String part = ref.part() == ResultRef.WHOLE ? "" : ", part " + ref.part();
    return "SharedResult[" + ref.result() + part + "]";
  }
}
