package io.cusinart.core.transport.security;

import io.cusinart.api.internal.ControlCharacters;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected requests, one line each, to the logger {@code cusinart.audit}. The rate is limited
 * by {@link RateLimitedLog}. Thread-safe.
 */
public final class AuditLog {

  /** The name of the logger, which rejected connections use as well. */
  public static final String LOGGER = "cusinart.audit";

  private static final int MAX_LENGTH = 500;

  private final RateLimitedLog lines;

  /** Creates a log with its own rate limit, so that other floods do not suppress its lines. */
  public AuditLog() {
    this(System::nanoTime);
  }

  AuditLog(LongSupplier nanos) {
    this.lines = new RateLimitedLog(LoggerFactory.getLogger(LOGGER), nanos);
  }

  /**
   * Logs a rejected request.
   *
   * @param who the requester: name and roles, as far as known, and address
   * @param what the request
   */
  public void refused(String who, String what, String why) {
    lines.add("refused %s to %s: %s".formatted(sanitize(what), sanitize(who), sanitize(why)));
  }

  /**
   * Shortens text from a peer and replaces its control characters, so that it cannot forge lines.
   */
  private static String sanitize(String text) {
    String shown = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "…";
    return ControlCharacters.mask(shown);
  }
}
