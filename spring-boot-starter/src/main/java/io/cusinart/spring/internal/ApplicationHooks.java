package io.cusinart.spring.internal;

import io.cusinart.api.ContextPropagator;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.protocol.context.MdcPropagator;
import io.cusinart.core.support.MicrometerMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Connects a node to the beans of an application. The nested classes are loaded only if their
 * optional libraries are present. Stateless.
 */
final class ApplicationHooks {

  private ApplicationHooks() {}

  static NodeHooks of(BeanFactory beans) {
    NodeHooks hooks =
        NodeHooks.NONE
            .withServiceLookup(type -> findService(beans, type))
            .withPropagator(new MdcPropagator());
    if (isPresent("io.micrometer.core.instrument.MeterRegistry")) {
      hooks = WithMetrics.add(hooks, beans);
    }
    // After the MDC, so that the span of a task replaces the identifiers of its submitter's span.
    if (isPresent("io.micrometer.tracing.Tracer")) {
      hooks = WithTracing.add(hooks, beans);
    }
    for (var each : beans.getBeanProvider(ContextPropagator.class).orderedStream().toList()) {
      hooks = hooks.withPropagator(each);
    }
    return hooks;
  }

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, ApplicationHooks.class.getClassLoader());
  }

  /** A node without state must refuse a task, and not hand it the starter's proxy of that state. */
  private static Optional<?> findService(BeanFactory beans, Class<?> type) {
    return findBean(beans, type)
        .filter(bean -> !(bean instanceof StateManager && NodeProxy.isProxy(bean)));
  }

  /** Returns the only bean of a type, or the primary one. */
  private static <T> Optional<T> findBean(BeanFactory beans, Class<T> type) {
    return Optional.ofNullable(beans.getBeanProvider(type).getIfUnique());
  }

  private static final class WithMetrics {
    static NodeHooks add(NodeHooks hooks, BeanFactory beans) {
      return findBean(beans, MeterRegistry.class)
          .map(registry -> hooks.withMetrics(new MicrometerMetrics(registry)))
          .orElse(hooks);
    }
  }

  private static final class WithTracing {
    static NodeHooks add(NodeHooks hooks, BeanFactory beans) {
      return findBean(beans, Tracer.class)
          .flatMap(tracer ->
              findBean(beans, Propagator.class).map(format -> new TracePropagator(tracer, format)))
          .map(hooks::withPropagator)
          .orElse(hooks);
    }
  }
}
