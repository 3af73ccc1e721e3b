package io.cusinart.core.internal.spawned;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import java.time.Duration;
import java.time.Instant;

/**
 * The context that an object gets from its factory. Its deadline, cancellation and progress are
 * those of the running call. Thread-safe.
 *
 * @param factory the task of the factory, whose engine and services the object keeps
 * @param timeout that of the actor, which gives the deadline while no call runs
 */
record ActorContext(TaskContext factory, Turns turns, Duration timeout) implements TaskContext {

  @Override
  public TaskId id() {
    return factory.id();
  }

  @Override
  public int attempt() {
    return factory.attempt();
  }

  @Override
  public NodeId node() {
    return factory.node();
  }

  @Override
  public Instant deadline() {
    return turns.task().map(TaskContext::deadline).orElseGet(() -> Instant.now().plus(timeout));
  }

  @Override
  public boolean cancelled() {
    return turns.isInterrupted() || turns.task().filter(TaskContext::cancelled).isPresent();
  }

  @Override
  public void progress(double fraction, String note) {
    turns.task().ifPresent(task -> task.progress(fraction, note));
  }

  @Override
  public ExecutionEngine engine() {
    return factory.engine();
  }

  @Override
  public <T> T service(Class<T> type) {
    return factory.service(type);
  }
}
