package io.cusinart.testkit.computation;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.code.WorkerValues;
import io.cusinart.core.execution.AttemptScopes;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.KernelServices;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The services of one run of a {@link TaskHarness}: the objects that the test has given it, and for
 * other types those of a node. Without a given node, it starts one on first use. Thread-safe.
 */
final class HarnessServices implements AutoCloseable {

  /** The objects, the node and the engine that a test has given to the harness. Immutable. */
  record Given(
      Map<Class<?>, Object> objects,
      Optional<KernelServices> node,
      Optional<ExecutionEngine> engine) {

    static final Given NONE =
        new Given(
            Map.of(ProgramEnvironment.class, ProgramEnvironment.EMPTY),
            Optional.empty(),
            Optional.empty());

    Given with(Class<?> type, Object service) {
      var all = new HashMap<>(objects);
      all.put(type, service);
      return new Given(Map.copyOf(all), node, engine);
    }
  }

  private final Given given;
  private final WorkerValues values = new WorkerValues();
  private final AttemptScopes views = new AttemptScopes();
  private @Nullable LocalCluster cluster;

  HarnessServices(Given given) {
    this.given = given;
  }

  <T> T service(Class<T> type) {
    Object object =
        given
            .objects()
            .getOrDefault(type, type == PerWorker.Store.class ? values.storeOf(0) : null);
    return type.cast(
        views.viewOf(
            object != null ? object : given.node().orElseGet(this::ownNode).service(type)));
  }

  /** Fails a body that has returned with unfinished work, as a worker does. */
  void requireFinished() {
    views.onTaskEnd(true);
  }

  private synchronized KernelServices ownNode() {
    if (cluster == null) {
      cluster = Cusinart.local(1);
    }
    return cluster.nodes().getFirst().services();
  }

  @Override
  public synchronized void close() {
    views.close();
    values.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
