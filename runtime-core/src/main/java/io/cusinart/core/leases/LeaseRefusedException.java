package io.cusinart.core.leases;

/** Thrown when a client gets no lease, but can start in another way. */
public final class LeaseRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The reason why the client gets no lease. */
  public enum Kind {
    /** Another node has the client's name, so it needs another one. */
    NAME_TAKEN,
    /** A seed or a worker grants no leases, so the client must join as a member. */
    NEEDS_MEMBERSHIP
  }

  private final Kind kind;

  LeaseRefusedException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  /** Returns the reason why the client gets no lease. */
  public Kind kind() {
    return kind;
  }
}
