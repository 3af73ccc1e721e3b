package io.cusinart.core.plugins;

import io.cusinart.api.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** The provided objects that tasks must wait for, because they are not ready. Thread-safe. */
public final class ServiceGates {

  private record Gate(Object service, CompletionStage<?> ready, Runnable onWait) {}

  private final List<Gate> closed = new CopyOnWriteArrayList<>();

  ServiceGates() {}

  /**
   * Makes the tasks that ask for an object wait.
   *
   * @param ready must complete normally within a few seconds
   * @param onWait runs each time before a task waits
   */
  @SuppressWarnings("ReferenceEquality") // A service may define equals as it likes.
  public void closeUntil(Object service, CompletionStage<?> ready, Runnable onWait) {
    var gate = new Gate(service, ready, onWait);
    closed.add(gate);
    var _ = ready.thenRun(() -> closed.removeIf(each -> each == gate));
  }

  /** Returns an object when it is ready. Blocks. */
  @SuppressWarnings("ReferenceEquality") // A service may define equals as it likes.
  <T> T awaitReady(T service) {
    if (!closed.isEmpty()) {
      for (Gate each : closed) {
        if (each.service() == service) {
          each.onWait().run();
          var _ = Stages.join(each.ready());
        }
      }
    }
    return service;
  }
}
