package io.cusinart.core.serialization;

/**
 * Thrown if this node does not have a class that is needed to decode a value, or has a different
 * build of it. The bytes are valid, and other nodes may be able to read them. The message is one
 * line with the remedy.
 */
public final class IncompatibleClassException extends UnsupportedTypeException {

  private static final long serialVersionUID = 1L;

  private final long identity;

  IncompatibleClassException(long identity, String why) {
    super(why);
    this.identity = identity;
  }

  /** Returns the {@link ClassFingerprint} of the sender's class. */
  public long identity() {
    return identity;
  }

  /** Returns the message without its advice. */
  public String problem() {
    return String.valueOf(getMessage()).split(";", 2)[0];
  }
}
