package io.cusinart.spring.internal;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Applies, even if the starter is disabled, when another artifact of Cusinart has brought in the
 * CBOR module that the starter excludes.
 */
@AutoConfiguration
@ConditionalOnClass(name = "org.springframework.web.servlet.config.annotation.WebMvcConfigurer")
@Conditional(CborAutoConfiguration.ModuleInherited.class)
@Order(Ordered.HIGHEST_PRECEDENCE)
final class CborAutoConfiguration implements WebMvcConfigurer {

  static final class ModuleInherited implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return ClassPathWarnings.inheritsCbor();
    }
  }

  private final ObjectProvider<HttpMessageConverter<?>> beans;

  CborAutoConfiguration(ObjectProvider<HttpMessageConverter<?>> beans) {
    this.beans = beans;
  }

  /** An application that writes JSON with Jackson 2 may want CBOR too, and keeps it. */
  @Override
  @SuppressWarnings("removal") // Spring 6 has no other method.
  public void extendMessageConverters(List<HttpMessageConverter<?>> converters) {
    if (converters.stream()
        .noneMatch(each -> hasClass(each, "MappingJackson2HttpMessageConverter"))) {
      converters.removeIf(each ->
          hasClass(each, "MappingJackson2CborHttpMessageConverter")
              && beans.stream().noneMatch(each::equals));
    }
  }

  private static boolean hasClass(Object converter, String simpleName) {
    return converter.getClass().getSimpleName().equals(simpleName);
  }
}
