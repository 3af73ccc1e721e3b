package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Request;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The context of one element of a batch. Thread-safe.
 *
 * <p>The elements share the batch's limit for progress reports, so only the last one sends any. An
 * element that runs for long becomes the last one, because those behind it are recalled.
 */
final class ElementContext implements TaskContext {

  private record Report(double fraction, String note) {}

  private final TaskAttempt batch;
  private final int element;
  private volatile @Nullable Report latest;

  ElementContext(TaskAttempt batch, int element) {
    this.batch = batch;
    this.element = element;
  }

  @Override
  public TaskId id() {
    return Request.Elements.idOf(batch.id(), element);
  }

  @Override
  public void progress(double fraction, String note) {
    // A batch tolerates a missing note.
    latest = new Report(fraction, Objects.requireNonNullElse(note, ""));
    if (batch.cursor().isAtLast()) {
      sendProgress();
    }
  }

  /** Sends the latest report, if there is one. */
  void sendProgress() {
    Report report = latest;
    if (report != null) {
      batch.progress(report.fraction(), report.note());
    }
  }

  @Override
  public int attempt() {
    return batch.attempt();
  }

  @Override
  public NodeId node() {
    return batch.node();
  }

  @Override
  public Instant deadline() {
    return batch.deadline();
  }

  @Override
  public boolean cancelled() {
    return batch.cancelled();
  }

  @Override
  public ExecutionEngine engine() {
    return batch.engine();
  }

  @Override
  public <T> T service(Class<T> type) {
    return batch.service(type);
  }
}
