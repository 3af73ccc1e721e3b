package io.cusinart.core.node;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ContextPropagator;
import io.cusinart.core.plugins.ServiceRegistry;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.services.Metrics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections between a node and the application that embeds it: the context of requests, the
 * application's objects, and its metrics. Immutable; the hooks are called concurrently.
 */
public final class NodeHooks {

  /** No hooks. */
  public static final NodeHooks NONE = new NodeHooks(List.of(), null, Metrics.NONE);

  private final List<ContextPropagator> propagators;
  private final @Nullable Function<Class<?>, Optional<?>> serviceLookup;
  private final Metrics metrics;

  private NodeHooks(
      List<ContextPropagator> propagators,
      @Nullable Function<Class<?>, Optional<?>> serviceLookup,
      Metrics metrics) {
    this.propagators = propagators;
    this.serviceLookup = serviceLookup;
    this.metrics = metrics;
  }

  /**
   * Returns a copy with one more propagator. Propagators restore a context in the order in which
   * they were added, and are closed in the reverse order.
   */
  public NodeHooks withPropagator(ContextPropagator propagator) {
    requireNonNull(propagator, "propagator");
    return new NodeHooks(
        Stream.concat(propagators.stream(), Stream.of(propagator)).toList(),
        serviceLookup,
        metrics);
  }

  /**
   * Returns a copy with the function that {@link io.cusinart.api.TaskContext#service} asks for a
   * type that no service of the node provides. It is called on the task's thread at each request,
   * and returns an instance of the type, or nothing. Its exceptions are thrown to the task.
   */
  public NodeHooks withServiceLookup(Function<Class<?>, Optional<?>> lookup) {
    return new NodeHooks(propagators, requireNonNull(lookup, "lookup"), metrics);
  }

  /**
   * Returns a copy with a registry that receives the node's metrics, whether or not the node also
   * serves them at an HTTP port. The node removes its gauges when it ends.
   */
  public NodeHooks withMetrics(Metrics registry) {
    return new NodeHooks(propagators, serviceLookup, requireNonNull(registry, "registry"));
  }

  /** Returns these propagators, and those that the application's class loader declares. */
  Propagators propagators(ClassLoader loader) {
    return Propagators.of(propagators).withProvidersOf(loader);
  }

  /** Creates a node's registry of services, with its propagators and its state session. */
  ServiceRegistry createRegistry(CompletionStage<?> programReady, Propagators ofNode) {
    var registry = new ServiceRegistry(programReady, serviceLookup);
    registry.provideBuiltIn(Propagators.class, ofNode);
    registry.provideBuiltIn(StateSession.class, new StateSession());
    return registry;
  }

  Metrics metrics() {
    return metrics;
  }
}
