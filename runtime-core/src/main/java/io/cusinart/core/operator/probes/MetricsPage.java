package io.cusinart.core.operator.probes;

import io.cusinart.core.operator.probes.HealthPages.Page;
import io.cusinart.core.services.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /metrics}. A thread of its own renders it, so that a slow gauge cannot delay the
 * answers to probes; requests that arrive meanwhile share the result. Thread-safe.
 */
final class MetricsPage {

  private static final String REGISTRY_CLASS =
      "io/micrometer/prometheusmetrics/PrometheusMeterRegistry.class";

  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final Page NO_MICROMETER =
      new Page(
          501,
          "metrics need Micrometer; add the dependency io.micrometer:micrometer-registry-prometheus\n");

  private static final Page BUSY =
      new Page(503, "an earlier scrape has not ended; a thread dump shows the gauge that blocks\n");

  private final @Nullable PrometheusMetrics registry =
      MetricsPage.class.getClassLoader().getResource(REGISTRY_CLASS) == null
          ? null
          : new PrometheusMetrics();

  /** The requests for which the page is being rendered. Guarded by this. */
  private final List<Consumer<Page>> waiting = new ArrayList<>();

  Metrics metrics() {
    return registry == null ? Metrics.NONE : registry;
  }

  /** Passes the page to {@code reply}, which must not block, on any thread. */
  synchronized void request(Consumer<Page> reply) {
    if (waiting.size() >= HealthServer.MAX_CONNECTIONS) {
      reply.accept(BUSY);
      return;
    }
    if (waiting.isEmpty()) {
      Thread.ofPlatform().daemon().name("cusinart-scrape").start(() -> replyToAll(render()));
    }
    waiting.add(reply);
  }

  private Page render() {
    try {
      return registry == null ? NO_MICROMETER : new Page(200, CONTENT_TYPE, registry.scrape());
    } catch (RuntimeException | Error failed) {
      return new Page(500, "the metrics cannot be collected: " + failed + "\n");
    }
  }

  private synchronized void replyToAll(Page page) {
    waiting.forEach(reply -> reply.accept(page));
    waiting.clear();
  }

  void close() {
    if (registry != null) {
      registry.close();
    }
  }
}
