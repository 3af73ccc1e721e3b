package io.cusinart.core.membership.monitoring;

/** A member of the cluster, as the failure detector sees it. Immutable. */
public record RingMember(long incarnation, boolean worker, Phase phase) {
  /** The part of its membership that a member is in. */
  public enum Phase {
    JOINING,
    /** Up, or leaving. */
    UP,
    /** Down or exiting. Pekko removes such a member once it is reported as unreachable. */
    ENDED
  }

  /** Returns whether this is a worker that is up. */
  public boolean isUpWorker() {
    return worker && phase == Phase.UP;
  }
}
