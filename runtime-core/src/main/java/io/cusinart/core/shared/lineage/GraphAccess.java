package io.cusinart.core.shared.lineage;

import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The lock of a {@link ResultGraph}, outside which its decisions are carried out. Thread-safe.
 *
 * <p>The lock of a task may be held while this one is taken, but never the other way round.
 */
final class GraphAccess {

  private final ResultGraph graph = new ResultGraph(new Collector());
  private final BlockService blocks;

  // Guarded by the graph.
  private List<Runnable> actions = new ArrayList<>();
  private Map<PeerId, List<TaskId>> releases = new HashMap<>();

  private final class Collector implements ResultGraph.Effects {
    @Override
    public void runLater(Runnable action) {
      actions.add(action);
    }

    @Override
    public void release(PeerId holder, TaskId run) {
      releases.computeIfAbsent(holder, _ -> new ArrayList<>()).add(run);
    }
  }

  GraphAccess(BlockService blocks) {
    this.blocks = blocks;
  }

  /** Changes the graph and carries out the effects. The caller must not hold the lock of a task. */
  void update(Consumer<ResultGraph> change) {
    var _ =
        apply(
            locked -> {
              change.accept(locked);
              return true;
            },
            Runnable::run);
  }

  /** Calls the graph, and carries out any effects on another thread. */
  <T> T call(Function<ResultGraph, T> function) {
    return apply(function, Thread::startVirtualThread);
  }

  /** Calls the graph, and passes its effects to an executor. */
  <T> T apply(Function<ResultGraph, T> function, Executor executor) {
    T result;
    List<Runnable> toRun;
    Map<PeerId, List<TaskId>> toRelease;
    synchronized (graph) {
      result = function.apply(graph);
      if (actions.isEmpty() && releases.isEmpty()) {
        return result;
      }
      toRun = actions;
      toRelease = releases;
      actions = new ArrayList<>();
      releases = new HashMap<>();
    }
    executor.execute(() -> {
      toRun.forEach(Runnable::run);
      toRelease.forEach(blocks::release);
    });
    return result;
  }
}
