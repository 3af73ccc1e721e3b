package io.cusinart.core.protocol.context;

import io.cusinart.api.ContextPropagator;
import io.cusinart.api.TaskContext;
import io.cusinart.core.services.Registration;
import io.cusinart.core.transport.security.RateLimitedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.LoggerFactory;

/**
 * The context propagators of a node or of a shipped build. Their failures are logged at a limited
 * rate, and never thrown. Thread-safe.
 */
public final class Propagators {

  /** Ends the search of a class loader whose list of providers cannot be read. */
  private static final int MAX_FAILED_PROVIDERS = 10;

  private record Scope(ContextPropagator propagator, AutoCloseable restored) {}

  private final List<ContextPropagator> all;
  private final RateLimitedLog log;

  private Propagators(List<ContextPropagator> all, RateLimitedLog log) {
    this.all = List.copyOf(all);
    this.log = log;
  }

  /** Returns exactly these propagators. */
  public static Propagators of(List<ContextPropagator> propagators) {
    return new Propagators(
        propagators, new RateLimitedLog(LoggerFactory.getLogger(Propagators.class)));
  }

  /**
   * Returns these propagators, followed by those of other classes that {@link ServiceLoader} finds
   * with a class loader.
   */
  public Propagators withProvidersOf(ClassLoader loader) {
    var found = new ArrayList<>(all);
    Iterator<ServiceLoader.Provider<ContextPropagator>> providers =
        ServiceLoader.load(ContextPropagator.class, loader).stream().iterator();
    int failures = 0;
    while (failures < MAX_FAILED_PROVIDERS) {
      try {
        if (!providers.hasNext()) {
          break;
        }
        ServiceLoader.Provider<ContextPropagator> next = providers.next();
        if (found.stream().noneMatch(next.type()::isInstance)) {
          found.add(next.get());
        }
      } catch (ServiceConfigurationError | LinkageError failed) {
        failures++;
        log.add("A ContextPropagator cannot be loaded, and is not used: [%s]".formatted(failed));
      }
    }
    return new Propagators(found, log);
  }

  /**
   * Returns the headers of a task that the calling thread submits.
   *
   * @param inherited the headers of the parent task, which captured ones of the same name replace
   */
  public Map<String, String> capture(Map<String, String> inherited) {
    Map<String, String> headers = inherited;
    for (ContextPropagator each : all) {
      try {
        headers = addWithinLimit(headers, each);
      } catch (RuntimeException | Error failed) { // the user's code
        logFailure(each, "capture a context", failed);
      }
    }
    return headers;
  }

  private Map<String, String> addWithinLimit(
      Map<String, String> headers, ContextPropagator propagator) {
    Map<String, String> captured = propagator.capture();
    if (captured.isEmpty()) {
      return headers;
    }
    Map<String, String> merged = ContextHeaders.merge(headers, captured);
    int bytes = ContextHeaders.sizeOf(ContextHeaders.ofPropagators(merged));
    if (bytes <= ContextHeaders.MAX_BYTES) {
      return merged;
    }
    log.add(
        String.format(
            Locale.ROOT,
            "The headers of [%s] are not sent: with them a task's headers have [%d] bytes, over the limit of [%d]; capture fewer or shorter values",
            propagator.getClass().getName(),
            bytes,
            ContextHeaders.MAX_BYTES));
    return headers;
  }

  /** Restores a task's context on the calling thread, which must close the result. */
  public Registration restore(Map<String, String> headers, TaskContext task) {
    var scopes = new ArrayDeque<Scope>(all.size());
    for (ContextPropagator each : all) {
      try {
        scopes.push(new Scope(each, each.restore(headers, task)));
      } catch (RuntimeException | Error failed) { // the user's code
        logFailure(each, "restore a context", failed);
      }
    }
    return () -> scopes.forEach(this::close);
  }

  private void close(Scope scope) {
    try (var _ = scope.restored()) {
      // Like any resource of a try statement, a scope may be null.
    } catch (Exception | Error failed) { // the user's code
      logFailure(scope.propagator(), "close a context", failed);
    }
  }

  private void logFailure(ContextPropagator propagator, String action, Throwable failed) {
    StackTraceElement[] stack = failed.getStackTrace();
    log.add(
        "The propagator [%s] has failed to %s, and the task continues: [%s]%s"
            .formatted(
                propagator.getClass().getName(),
                action,
                failed,
                stack.length == 0 ? "" : " at " + stack[0]));
  }
}
