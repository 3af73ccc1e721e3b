package io.cusinart.core.transport;

import io.cusinart.core.transport.security.AllowedAccounts;
import java.util.concurrent.CompletionException;

/** Thrown when a stream could not be opened. */
public final class NegotiationFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The reason why no stream could be opened. */
  public enum Kind {
    /** The connection was refused: no process listens at the port. */
    CONNECTION_REFUSED,
    /** The peer did not answer, or the network failed. */
    UNREACHABLE,
    /** The peer rejected the stream. */
    STREAM_REFUSED,
    /** A node other than the expected one listens at the address. */
    WRONG_PEER,
    /** All connections to the peer are in use, and the request waited too long or too many wait. */
    POOL_EXHAUSTED,
    /** This node's transport, or the channel is closed. */
    CLOSED
  }

  private final Kind kind;
  private final boolean protocolMissing;

  /** Creates a failure with a message in one line that names the peer. */
  NegotiationFailure(Kind kind, String message) {
    this(kind, message, false);
  }

  NegotiationFailure(Kind kind, String message, boolean protocolMissing) {
    super(message, null, false, false);
    this.kind = kind;
    this.protocolMissing = protocolMissing;
  }

  /** Tests if the peer has answered that it does not use the requested protocol. */
  public boolean isProtocolMissing() {
    return protocolMissing;
  }

  /** Tests if the peer has refused the account of this process, so that a retry is useless. */
  public boolean isAccountRefused() {
    return kind == Kind.STREAM_REFUSED
        && String.valueOf(getMessage()).endsWith(AllowedAccounts.SETTING);
  }

  /** Returns the reason why no stream could be opened. */
  public Kind kind() {
    return kind;
  }

  /**
   * Returns the exception that a stage failed with, without the {@link CompletionException} that
   * dependent stages add.
   */
  public static Throwable causeOf(Throwable failed) {
    Throwable cause = failed.getCause();
    return failed instanceof CompletionException && cause != null ? cause : failed;
  }
}
