package io.cusinart.spring.internal;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.servlet.HandlerExceptionResolver;

/** The beans for {@code cusinart.spring.unwrap-exceptions}. */
@Configuration(proxyBeanMethods = false)
@Conditional(WebExceptionConfiguration.Enabled.class)
final class WebExceptionConfiguration {

  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return ExceptionUnwrapper.isEnabled(context.getEnvironment());
    }
  }

  @Bean
  ExceptionUnwrapper cusinartExceptionUnwrapper(
      ApplicationContext context, NodeLifecycle lifecycle) {
    return new ExceptionUnwrapper(lifecycle::listedExceptions, context.getClassLoader());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {"org.springframework.web.servlet.DispatcherServlet", "jakarta.servlet.Servlet"})
  static final class Mvc {
    @Bean
    @Fallback
    MvcExceptionResolver cusinartExceptionResolver(
        ExceptionUnwrapper unwrapper, ObjectProvider<HandlerExceptionResolver> resolvers) {
      return new MvcExceptionResolver(unwrapper, resolvers);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.web.reactive.DispatcherHandler")
  static final class WebFlux {
    @Bean
    @Fallback
    WebFluxExceptionAdapter cusinartExceptionAdapter(
        ExceptionUnwrapper unwrapper, List<HandlerAdapter> others) {
      return new WebFluxExceptionAdapter(unwrapper, others);
    }
  }
}
