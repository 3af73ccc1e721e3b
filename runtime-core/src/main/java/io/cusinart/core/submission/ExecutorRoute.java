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

  /**
   * Returns whether a task of this size that was not accepted should wait, because a channel is
   * being opened or is full.
   */
  default boolean acceptsLater(int bytes) {
    return false;
  }

  /**
   * Returns whether a request would pass messages that wait for a channel. The executor may then
   * report an attempt as missing whose order or result can still arrive.
   */
  default boolean overtakesChannel() {
    return false;
  }

  /** Sends a request. */
  void send(Request request);
}
