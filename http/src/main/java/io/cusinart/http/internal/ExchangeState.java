package io.cusinart.http.internal;

/** The state of a connection or a request, which determines its deadline. */
public enum ExchangeState {
  /** The server has the next step, as in a long poll. There is no deadline. */
  BUSY,
  /** The client has to send the rest of a request, or read a reply, within the stall timeout. */
  WAITING,
  /** The client has to begin a request within the idle timeout. */
  IDLE,
  /** A session that has not been used yet. It stays open unless another client needs its place. */
  UNUSED,
  /**
   * A session between requests. It loses its place to another client only after the idle timeout.
   */
  QUIET
}
