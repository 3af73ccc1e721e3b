package io.cusinart.spring.internal;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/** Passes the exception of a task to the other resolvers of Spring MVC. Thread-safe. */
record MvcExceptionResolver(
    ExceptionUnwrapper unwrapper, ObjectProvider<HandlerExceptionResolver> resolvers)
    implements HandlerExceptionResolver, Ordered {

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception thrown) {
    Exception original = unwrapper.unwrap(thrown).orElse(null);
    if (original == null) {
      return null;
    }
    for (HandlerExceptionResolver each : resolvers.orderedStream().toList()) {
      ModelAndView resolved = each.resolveException(request, response, handler, original);
      if (resolved != null) {
        return resolved;
      }
    }
    if (original instanceof RuntimeException unchecked) {
      throw unchecked; // Filters may choose the status, as those of Spring Security do.
    }
    return null;
  }
}
