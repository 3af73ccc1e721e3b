package io.cusinart.core.submission;

import io.cusinart.core.protocol.Request;
import java.util.Locale;

/**
 * A route to one executor. Thread-safe and non-blocking. Delivery is not confirmed; a {@link
 * Request.StatusQuery} detects lost requests.
 */
public interface ExecutorRoute {

  /** Returns whether a task of this size can be sent now. */
  default boolean accepts(int bytes) {
    return true;
  }

  /**
   * Returns the reason why a task of this size cannot be sent, and what to do, as text that follows
   * the name of the node.
   */
  default String rejectionReason(int bytes) {
    return String.format(Locale.ROOT, "it accepts no task of %d bytes now", bytes);
  }

  /** Returns whether the route is still being opened, so that a task should wait for it. */
  default boolean isOpening() {
    return false;
  }

  /** Sends a request. */
  void send(Request request);
}
