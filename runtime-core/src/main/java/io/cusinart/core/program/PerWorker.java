package io.cusinart.core.program;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import java.io.Serializable;
import java.util.UUID;

/**
 * A handle to a value that each worker creates for itself, such as a model or a connection pool.
 * Any task may capture the handle. Only the factory is serialized, never the value. Thread-safe.
 *
 * <pre>{@code
 * PerWorker<Model> model = PerWorker.of(() -> Model.load(path));
 * engine.mapAll((String text, TaskContext task) -> model.get(task).classify(text), texts);
 * }</pre>
 *
 * <p>A worker calls the factory when a task first asks for the value, and closes the value when the
 * program ends. All tasks of the program on that worker use the value, so it must be thread-safe.
 *
 * <p>If the factory fails or its task is cancelled, the next task calls it again. Prefer this
 * handle to a static field, which nothing closes, and whose class stays unusable for the rest of
 * the run if its initializer fails.
 *
 * @param <T> type of the value
 */
public interface PerWorker<T> {

  /**
   * Creates the value on a worker.
   *
   * @param <T> type of the value
   */
  @FunctionalInterface
  interface Factory<T> extends Serializable {
    /** Returns a new value, which must not be null. */
    T create() throws Exception;
  }

  /**
   * Releases the resources of a value.
   *
   * @param <T> type of the value
   */
  @FunctionalInterface
  interface Closer<T> extends Serializable {
    /** Closes a value. The worker logs an exception. */
    void close(T value) throws Exception;
  }

  /** The values of one program on one worker. A {@link TaskContext} provides it as a service. */
  interface Store {
    /** Returns the value with this id, which is created unless it exists. Blocks. */
    <T> T get(UUID id, Factory<T> factory, Closer<? super T> closer);
  }

  /** Returns a new handle. Its value is closed if it is {@link AutoCloseable}. */
  static <T> PerWorker<T> of(Factory<T> factory) {
    return of(factory, PerWorkerHandle.DefaultCloser.INSTANCE);
  }

  /** Returns a new handle whose value is closed by {@code closer}. */
  static <T> PerWorker<T> of(Factory<T> factory, Closer<? super T> closer) {
    return new PerWorkerHandle<>(
        UUID.randomUUID(), requireNonNull(factory, "factory"), requireNonNull(closer, "closer"));
  }

  /**
   * Returns the value on the worker that runs this task. Blocks while it is created. If the factory
   * throws an exception, only this call fails, and the next one calls the factory again.
   *
   * @throws IllegalStateException if the factory throws a checked exception, which is the cause; an
   *     unchecked exception is thrown as it is
   * @throws RuntimeFailure.Invalid if the factory returns null, or the worker has too many values
   */
  T get(TaskContext task);
}
