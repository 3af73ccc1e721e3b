package io.cusinart.spring.internal;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.state.StateManager;
import io.cusinart.spring.CusinartCustomizer;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The beans of the starter. */
@AutoConfiguration
@Conditional(CusinartAutoConfiguration.Enabled.class)
@Import(WebExceptionConfiguration.class)
final class CusinartAutoConfiguration {

  /** Qualified, so that it is not the name of one of the application's beans. */
  private static final String STATE_MANAGER = "io.cusinart.spring.stateManager";

  private static final String HEALTH_INDICATOR = "cusinartHealthIndicator";

  /** Defined before the other indicator, and only if the application has not replaced that one. */
  private static final String STARTUP_INDICATOR = "cusinartStartupHealthIndicator";

  private static final String BOOT_4_HEALTH =
      "org.springframework.boot.health.contributor.HealthIndicator";
  private static final String HEALTH_ENABLED =
      "${management.health.cusinart.enabled:${management.health.defaults.enabled:true}}";

  /** Unlike Boot's conditions on properties, it accepts on and off, and rejects other words. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getEnvironment().getProperty("cusinart.spring.enabled", Boolean.class, true);
    }
  }

  @Bean
  NodeLifecycle cusinartLifecycle(ApplicationContext context, BeanFactory beans) {
    // The other beans are looked up at the start, because they may depend on the engine.
    return new NodeLifecycle(
        () ->
            new NodeLauncher(
                context.getEnvironment(),
                AutoConfigurationPackages.has(beans)
                    ? AutoConfigurationPackages.get(beans)
                    : List.of(),
                JpaEntities.namesIn(beans),
                beans.getBeanProvider(CusinartCustomizer.class).orderedStream().toList(),
                ApplicationHooks.of(beans)),
        context);
  }

  @Bean(destroyMethod = "")
  ExecutionEngine cusinartEngine(NodeLifecycle lifecycle) {
    return NodeProxy.of(ExecutionEngine.class, () -> lifecycle.node().engine());
  }

  /** Injected only by its qualifier, because it rejects the lambdas that other executors run. */
  @Bean(name = "io.cusinart.spring.executor", defaultCandidate = false, destroyMethod = "shutdown")
  @Qualifier("cusinart")
  @Fallback
  ExecutorService executor(NodeLifecycle lifecycle) {
    return new DeferredExecutor(() -> lifecycle.node().engine(), Options.DEFAULT);
  }

  /** A fallback, because a later auto-configuration may also define one. */
  @Bean(name = STATE_MANAGER, destroyMethod = "")
  @Fallback
  @ConditionalOnClass(name = "io.cusinart.state.StatePlugin")
  @ConditionalOnMissingBean(StateManager.class)
  StateManager stateManager(NodeLifecycle lifecycle) {
    return NodeProxy.of(
        StateManager.class, () -> lifecycle.node().services().service(StateManager.class));
  }

  /** The health indicators for Spring Boot 4. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = BOOT_4_HEALTH)
  @ConditionalOnExpression(HEALTH_ENABLED)
  static final class Boot4Health {
    @Bean(STARTUP_INDICATOR)
    @Fallback
    @ConditionalOnMissingBean(name = {HEALTH_INDICATOR, STARTUP_INDICATOR})
    HealthIndicator startupIndicator(NodeLifecycle lifecycle) {
      return indicatorOf(lifecycle::startupHealth);
    }

    @Bean(HEALTH_INDICATOR)
    @ConditionalOnMissingBean(name = HEALTH_INDICATOR)
    HealthIndicator indicator(NodeLifecycle lifecycle) {
      return indicatorOf(lifecycle::health);
    }

    private static HealthIndicator indicatorOf(Supplier<NodeHealthReport> reports) {
      return () -> {
        NodeHealthReport report = reports.get();
        return Health.status(report.status()).withDetails(report.details()).build();
      };
    }
  }

  /** The health indicators for Spring Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnMissingClass(BOOT_4_HEALTH)
  @ConditionalOnExpression(HEALTH_ENABLED)
  static final class Boot3Health {
    @Bean(STARTUP_INDICATOR)
    @Fallback
    @ConditionalOnMissingBean(name = {HEALTH_INDICATOR, STARTUP_INDICATOR})
    org.springframework.boot.actuate.health.HealthIndicator startupIndicator(
        NodeLifecycle lifecycle) {
      return indicatorOf(lifecycle::startupHealth);
    }

    @Bean(HEALTH_INDICATOR)
    @ConditionalOnMissingBean(name = HEALTH_INDICATOR)
    org.springframework.boot.actuate.health.HealthIndicator indicator(NodeLifecycle lifecycle) {
      return indicatorOf(lifecycle::health);
    }

    private static org.springframework.boot.actuate.health.HealthIndicator indicatorOf(
        Supplier<NodeHealthReport> reports) {
      return () -> {
        NodeHealthReport report = reports.get();
        return org.springframework.boot.actuate.health.Health.status(report.status())
            .withDetails(report.details())
            .build();
      };
    }
  }
}
