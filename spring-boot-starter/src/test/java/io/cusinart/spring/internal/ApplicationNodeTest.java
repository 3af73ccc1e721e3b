package io.cusinart.spring.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.propagation.Propagator;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.test.annotation.DirtiesContext;

/** An application with metrics and traces, as Spring's test framework starts it. */
@SpringBootTest(
    classes = ApplicationNodeTest.Application.class,
    properties = {"spring.application.name=shop", "spring.main.banner-mode=off"})
@DirtiesContext
@Tag("cluster")
@Timeout(180)
final class ApplicationNodeTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  record Prices(int factor) {}

  record Spans(BlockingQueue<ReadableSpan> ended) implements SpanProcessor {
    @Override
    public void onStart(Context parent, ReadWriteSpan span) {}

    @Override
    public boolean isStartRequired() {
      return false;
    }

    @Override
    public void onEnd(ReadableSpan span) {
      ended.add(span);
    }

    @Override
    public boolean isEndRequired() {
      return true;
    }
  }

  static final class SoldOutException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SoldOutException(String message) {
      super(message);
    }
  }

  @SpringBootConfiguration(proxyBeanMethods = false)
  @AutoConfigurationPackage
  @ImportAutoConfiguration(CusinartAutoConfiguration.class)
  static final class Application {

    @Bean
    @Primary
    Prices prices() {
      return new Prices(10);
    }

    @Bean
    Prices discountedPrices() {
      return new Prices(9);
    }

    @Bean
    Spans spans() {
      return new Spans(new LinkedBlockingQueue<>());
    }

    @Bean
    MeterRegistry registry() {
      return new SimpleMeterRegistry();
    }

    @Bean
    SdkTracerProvider tracerProvider(Spans spans) {
      return SdkTracerProvider.builder().addSpanProcessor(spans).build();
    }

    @Bean
    Tracer tracer(SdkTracerProvider provider) {
      return new OtelTracer(provider.get("test"), new OtelCurrentTraceContext(), _ -> {});
    }

    @Bean
    Propagator propagator(SdkTracerProvider provider) {
      var formats = ContextPropagators.create(W3CTraceContextPropagator.getInstance());
      return new OtelPropagator(formats, provider.get("test"));
    }
  }

  private final ConfigurableApplicationContext context;
  private final ExecutionEngine engine;
  private final MeterRegistry registry;

  @Autowired
  ApplicationNodeTest(
      ConfigurableApplicationContext context, ExecutionEngine engine, MeterRegistry registry) {
    this.context = context;
    this.engine = engine;
    this.registry = registry;
  }

  private int priceOf(int article) {
    return engine
        .submit((Integer n, TaskContext task) -> n * task.service(Prices.class).factor(), article)
        .join();
  }

  /** The application imports only the starter, because the class path has parts of two Boots. */
  @Test
  void bootFindsTheAutoConfiguration() {
    assertThat(ImportCandidates.load(AutoConfiguration.class, null))
        .contains(CusinartAutoConfiguration.class.getName());
  }

  @Test
  void taskGetsThePrimaryBean() {
    assertThat(priceOf(7)).isEqualTo(70);
  }

  @Test
  void exceptionOfTheApplicationIsTheCauseOfTheFailure() {
    DistributedComputation<Integer, Integer> buy =
        (article, _) -> {
          throw new SoldOutException("article " + article);
        };

    assertThatThrownBy(() -> engine.submit(buy, 7).join())
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .cause()
        .isInstanceOf(SoldOutException.class)
        .hasMessage("article 7");
  }

  @Test
  void taskHasTheMdcOfItsSubmitterAndASpanOnlyInsideATrace() throws InterruptedException {
    DistributedComputation<Integer, String> describe =
        (_, task) -> {
          Span current = task.service(Tracer.class).currentSpan();
          return MDC.get("user") + (current == null ? "" : " in " + current.context().spanId());
        };
    Tracer tracer = context.getBean(Tracer.class);
    Span request = tracer.nextSpan().name("request").start();

    String traced;
    try (var _ = MDC.putCloseable("user", "ada")) {
      assertThat(engine.submit(describe, 1).join()).isEqualTo("ada");
      try (var _ = tracer.withSpan(request)) {
        traced = engine.submit(describe, 2).join();
      }
    }

    ReadableSpan span = context.getBean(Spans.class).ended().take();
    assertThat(traced).isEqualTo("ada in " + span.getSpanContext().getSpanId());
    assertThat(span.getName()).isEqualTo("cusinart task");
    assertThat(span.getSpanContext().getTraceId()).isEqualTo(request.context().traceId());
    assertThat(span.getParentSpanContext().getSpanId()).isEqualTo(request.context().spanId());
  }

  @Test
  void registryOfTheApplicationCountsTasks() {
    var completed = registry.get("cusinart_executor_tasks_total").tag("outcome", "completed");
    double before = completed.counter().count();

    assertThat(priceOf(1)).isEqualTo(10);

    await().atMost(TIMEOUT).until(() -> completed.counter().count() > before);
  }

  @Test
  void stoppedContextIsDownAndStartsAnotherNodeForTheSameEngineBean() {
    var indicator = context.getBean("cusinartHealthIndicator", HealthIndicator.class);
    Supplier<Status> status = () -> requireNonNull(indicator.health()).getStatus();
    var first = engine.nodes().getFirst().id();

    context.stop();
    try {
      assertThat(status.get()).isEqualTo(Status.DOWN);
      assertThatThrownBy(() -> priceOf(1)).isInstanceOf(RuntimeFailure.Unavailable.class);
      assertThat(registry.find("cusinart_workers").gauges()).isEmpty();
    } finally {
      context.start();
    }

    assertThat(priceOf(2)).isEqualTo(20);
    assertThat(engine.nodes().getFirst().id()).isNotEqualTo(first).asString().startsWith("shop-");
    assertThat(registry.find("cusinart_workers").gauges()).isNotEmpty();
    await().atMost(TIMEOUT).until(status::get, Status.UP::equals);
    var startup = context.getBean("cusinartStartupHealthIndicator", HealthIndicator.class);
    assertThat(requireNonNull(startup.health()).getStatus()).isEqualTo(Status.UP);
  }
}
