package io.cusinart.core.program;

import io.cusinart.api.TaskContext;
import java.util.UUID;

/** The serializable form of a {@link PerWorker}. Copies with the same id have the same value. */
record PerWorkerHandle<T>(UUID id, PerWorker.Factory<T> factory, PerWorker.Closer<? super T> closer)
    implements PerWorker<T> {

  /** Closes a value if it is {@link AutoCloseable}. */
  enum DefaultCloser implements PerWorker.Closer<Object> {
    INSTANCE;

    @Override
    public void close(Object value) throws Exception {
      if (value instanceof AutoCloseable closeable) {
        closeable.close();
      }
    }
  }

  @Override
  public T get(TaskContext task) {
    return task.service(PerWorker.Store.class).get(id, factory, closer);
  }
}
