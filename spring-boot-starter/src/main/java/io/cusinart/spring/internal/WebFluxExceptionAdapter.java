package io.cusinart.spring.internal;

import java.util.List;
import java.util.Optional;
import org.springframework.core.Ordered;
import org.springframework.web.reactive.DispatchExceptionHandler;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Wraps the other adapters of WebFlux, so that handlers get the exception of a task. Thread-safe.
 */
record WebFluxExceptionAdapter(ExceptionUnwrapper unwrapper, List<HandlerAdapter> others)
    implements HandlerAdapter, Ordered {

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public boolean supports(Object handler) {
    return adapterOf(handler).isPresent();
  }

  @Override
  public Mono<HandlerResult> handle(ServerWebExchange exchange, Object handler) {
    return Mono.defer(() -> adapterOf(handler).orElseThrow().handle(exchange, handler))
        .doOnNext(this::unwrapLaterErrors)
        .onErrorMap(this::unwrap);
  }

  private Optional<HandlerAdapter> adapterOf(Object handler) {
    return others.stream().filter(each -> each.supports(handler)).findFirst();
  }

  /** The publisher that a controller returns fails only while the result is written. */
  private void unwrapLaterErrors(HandlerResult result) {
    DispatchExceptionHandler own = result.getExceptionHandler();
    result.setExceptionHandler((exchange, thrown) ->
        own == null ? Mono.error(unwrap(thrown)) : own.handleError(exchange, unwrap(thrown)));
  }

  private Throwable unwrap(Throwable thrown) {
    return unwrapper.unwrap(thrown).<Throwable>map(original -> original).orElse(thrown);
  }
}
