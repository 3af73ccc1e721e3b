package io.cusinart.core.node;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.execution.WorkerPools;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The control of a started node, which lasts through all its incarnations. Thread-safe. */
record RunningNodeControl(RejoinState state, Supplier<Incarnation> current, NodeShutdown shutdown)
    implements NodeControl {

  @Override
  public Optional<PoolUsage> poolUsage() {
    return current.get().components().pools().map(WorkerPools::usage);
  }

  @Override
  public int countLongTasks() {
    return current.get().components().pools().map(WorkerPools::countLongTasks).orElse(0);
  }

  @Override
  public void recordEvent(EventDetails event) {
    state.diagnostics().recordEvent(event);
  }

  @Override
  public void setClusterSize(int size, String by) {
    state.live().shared().setForAllNodes("Membership::Size", Integer.toString(size), by);
  }

  @Override
  public CompletionStage<Void> whenReplicated(boolean shrinking) {
    return state.membership().whenReplicated(shrinking);
  }

  @Override
  public void rejectTasks() {
    current.get().components().pools().ifPresent(pools -> pools.drain(Duration.ZERO));
  }

  @Override
  public Optional<String> handOver() {
    return state.handover().proceed();
  }

  @Override
  public void startClosing() {
    Thread.ofPlatform().daemon(false).name("cusinart-close").start(shutdown::close);
  }
}
