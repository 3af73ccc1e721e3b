package io.cusinart.spring.internal;

import io.cusinart.api.ContextPropagator;
import io.cusinart.api.TaskContext;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each attempt of a task a span below the span that submitted it. Tasks that are submitted
 * outside a trace get no span. Thread-safe.
 */
final class TracePropagator implements ContextPropagator {

  private final Tracer tracer;
  private final Propagator propagator;

  TracePropagator(Tracer tracer, Propagator propagator) {
    this.tracer = tracer;
    this.propagator = propagator;
  }

  @Override
  public Map<String, String> capture() {
    TraceContext context = tracer.currentTraceContext().context();
    var headers = new HashMap<String, String>();
    if (context != null) {
      propagator.inject(context, headers, (_, name, value) -> headers.put(name, value));
    }
    return headers;
  }

  @Override
  public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
    if (propagator.fields().stream().noneMatch(headers::containsKey)) {
      return () -> {};
    }
    Span span =
        propagator
            .extract(headers, (_, name) -> headers.get(name))
            .name("cusinart task")
            .kind(Span.Kind.CONSUMER)
            .tag("cusinart.task", task.id().toString())
            .tag("cusinart.attempt", Integer.toString(task.attempt()))
            .tag("cusinart.node", task.node().value())
            .start();
    Tracer.SpanInScope scope = tracer.withSpan(span);
    return () -> {
      try {
        scope.close();
      } finally {
        span.end();
      }
    };
  }
}
