package io.cusinart.core.serialization;

/**
 * Thrown if this node does not have a class that is needed to decode a value, or has a different
 * build of it. The bytes are valid, and other nodes may be able to read them. The message is one
 * line with the remedy.
 */
public final class IncompatibleClassException extends UnsupportedTypeException {

  private static final long serialVersionUID = 1L;

  private final long identity;
  private final boolean needsOtherJava;

  IncompatibleClassException(long identity, String why) {
    this(identity, why, false);
  }

  private IncompatibleClassException(long identity, String why, boolean needsOtherJava) {
    super(why);
    this.identity = identity;
    this.needsOtherJava = needsOtherJava;
  }

  /** Returns the exception for a class whose version this JVM does not support. */
  static IncompatibleClassException ofJava(String why) {
    return new IncompatibleClassException(0, why, true);
  }

  /** Tests if this node has the class, in a version that its JVM does not support. */
  public boolean needsOtherJava() {
    return needsOtherJava;
  }

  /**
   * Returns the {@link ClassFingerprint} of the sender's class; 0 if it {@link #needsOtherJava}.
   */
  public long identity() {
    return identity;
  }

  /** Returns the message without its advice. */
  public String problem() {
    return String.valueOf(getMessage()).split(";", 2)[0];
  }
}
