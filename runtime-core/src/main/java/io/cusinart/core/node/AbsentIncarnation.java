package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.scheduling.CostModel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stands for the incarnation of a node that joins in the background and has not had one yet. It
 * behaves like one that has ended, so its engine rejects all tasks. Thread-safe.
 */
record AbsentIncarnation(Components components) implements Incarnation {

  static AbsentIncarnation of(RejoinState state) {
    NodeSettings settings = state.settings();
    KernelSettings kernel = settings.kernel();
    NodeDependencies dependencies = state.dependencies();
    NodeInfo self = state.describeSelf(0, NodeState.DOWN);
    var outstanding = new OutstandingWork();
    var views = new ClusterViewBuilder(self.id(), outstanding);
    var tasks =
        new PendingTasks(
            new PendingTasks.Dependencies(
                self.incarnation(),
                kernel.execution(),
                dependencies.scheduler(),
                CostModel.create(kernel.scheduling()),
                outstanding,
                views,
                dependencies.budget(),
                dependencies.stateMachines()),
            Metrics.NONE);
    tasks.abandonAll("this node has not joined its cluster yet");
    var engine =
        new ClusterExecutionEngine(
            tasks,
            dependencies.scheduler().get(),
            state.nodes(),
            dependencies.programs().submitters(),
            kernel);
    return new AbsentIncarnation(
        new Components(
            settings,
            self,
            state.nodes(),
            views,
            engine,
            Optional.empty(),
            () -> CompletableFuture.completedStage(null)));
  }

  @Override
  public NodeInfo self() {
    return components.self();
  }

  @Override
  public void drain() {}

  @Override
  public void terminate() {}

  @Override
  public void abort() {}

  @Override
  public boolean hasCrashed() {
    return false;
  }

  @Override
  public void ping(Runnable onReply) {}

  @Override
  public void down() {}

  @Override
  public CompletionStage<Void> whenEnded() {
    return CompletableFuture.completedStage(null);
  }

  @Override
  public boolean wasRemoved() {
    return false;
  }
}
