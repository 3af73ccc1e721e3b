package io.cusinart.testkit.computation;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.Progress;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The context of one run, which can cancel it at a given call of {@link #cancelled}. Thread-safe.
 */
final class HarnessContext implements TaskContext {

  /** Length to which the runtime truncates notes. */
  private static final int LONGEST_NOTE = 200;

  private final int attempt;
  private final Instant deadline;
  private final int cancelAtCheck;
  private final Optional<ExecutionEngine> engine;
  private final HarnessServices services;
  private final Thread body = Thread.currentThread();
  private final List<Progress> progress = new ArrayList<>();
  private int checks;

  HarnessContext(
      int attempt,
      Instant deadline,
      int cancelAtCheck,
      Optional<ExecutionEngine> engine,
      HarnessServices services) {
    this.services = services;
    this.attempt = attempt;
    this.deadline = deadline;
    this.cancelAtCheck = cancelAtCheck;
    this.engine = engine;
  }

  @Override
  public TaskId id() {
    return new TaskId(1, 1);
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public NodeId node() {
    return new NodeId("harness");
  }

  @Override
  public Instant deadline() {
    return deadline;
  }

  @Override
  public synchronized boolean cancelled() {
    checks++;
    if (checks == cancelAtCheck) {
      body.interrupt(); // as the runtime does on a cancellation
    }
    return checks >= cancelAtCheck;
  }

  @Override
  public synchronized void progress(double fraction, String note) {
    String cut = note.length() <= LONGEST_NOTE ? note : note.substring(0, LONGEST_NOTE);
    progress.add(new Progress(Math.clamp(fraction, 0, 1), cut, node(), attempt));
  }

  @Override
  public ExecutionEngine engine() {
    return engine.orElseThrow(() ->
        new IllegalStateException(
            "the computation submits nested tasks; pass an engine to the harness with withEngine"));
  }

  @Override
  public <T> T service(Class<T> type) {
    return services.service(type);
  }

  synchronized List<Progress> progress() {
    return List.copyOf(progress);
  }

  synchronized int checks() {
    return checks;
  }
}
