package io.cusinart.core.protocol.context;

import io.cusinart.api.ContextPropagator;
import io.cusinart.api.TaskContext;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.MDC;

/** Carries each entry of SLF4J's MDC in a header named {@code mdc.KEY}. Stateless. */
public sealed class MdcPropagator implements ContextPropagator {

  private static final String PREFIX = "mdc.";

  /** The propagator of nodes that send no context of their own. */
  public static final class RestoreOnly extends MdcPropagator {

    /** Creates the propagator, for {@link java.util.ServiceLoader}. */
    public RestoreOnly() {}

    @Override
    public Map<String, String> capture() {
      return Map.of();
    }
  }

  /** Creates a propagator that captures and restores the MDC. */
  public MdcPropagator() {}

  @Override
  public Map<String, String> capture() {
    Map<String, String> entries = MDC.getCopyOfContextMap();
    if (entries == null || entries.isEmpty()) {
      return Map.of();
    }
    var headers = new HashMap<String, String>();
    entries.forEach((key, value) -> headers.put(PREFIX + key, value));
    return Collections.unmodifiableMap(headers);
  }

  /** Fills the MDC. Closing the result also removes the entries that the task has added. */
  @Override
  public final AutoCloseable restore(Map<String, String> headers, TaskContext task) {
    Map<String, String> before = MDC.getCopyOfContextMap();
    headers.forEach((name, value) -> {
      if (name.startsWith(PREFIX)) {
        MDC.put(name.substring(PREFIX.length()), value);
      }
    });
    return before == null ? MDC::clear : () -> MDC.setContextMap(before);
  }
}
