package io.cusinart.core.transport;

/** Thrown by a {@link StreamHandler} to reject a stream. The peer receives the reason. */
public final class StreamRejectedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The end of the reason with which a node refuses a protocol that it lacks. Peers match it. */
  static final String MISSING_PROTOCOL = "] is not in use on this node";

  /** Returns the exception for a protocol that this node does not use. */
  public static StreamRejectedException missingProtocol(String protocol) {
    return new StreamRejectedException("the protocol [" + protocol + MISSING_PROTOCOL);
  }

  /** Creates an exception with the reason, one line for the peer. */
  public StreamRejectedException(String why) {
    super(why, null, false, false);
  }

  /** Returns the reason that the peer receives. */
  String why() {
    return String.valueOf(getMessage());
  }
}
