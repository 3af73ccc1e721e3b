package io.cusinart.core.node.restarts;

import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One worker's consent to a restart, which at most one worker holds at a time. Pure; thread-safe.
 *
 * <p>A worker restarts only with the permits of all workers, its own included. This is Maekawa's
 * mutual exclusion (1985) with the whole cluster as the quorum. The holder keeps the permits while
 * it is away, because the membership alone does not tell that it will return.
 */
final class RestartPermit {

  /** A holder that is up renews its permits every second, so its release must have been lost. */
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration TIME_SLICE = Duration.ofSeconds(15);

  private record Grant(PeerId holder, long round, long nanos, long firstNanos) {}

  private @Nullable Grant grant;

  /** Grants or renews the permit, or returns the other worker that holds it. */
  synchronized Optional<PeerId> claim(
      PeerId claimant, long round, MembershipView view, long nowNanos) {
    Optional<PeerId> other = findHolder(view, nowNanos).filter(each -> !each.equals(claimant));
    if (other.isEmpty()) {
      grant =
          grant == null
              ? new Grant(claimant, round, nowNanos, nowNanos)
              : new Grant(claimant, Math.max(round, grant.round()), nowNanos, grant.firstNanos());
    }
    return other;
  }

  /** Tests if a worker has held the permit for so long that another may go first. */
  synchronized boolean isPreemptible(PeerId holder, long nowNanos) {
    return grant != null
        && grant.holder().equals(holder)
        && nowNanos - grant.firstNanos() > TIME_SLICE.toNanos();
  }

  /** Takes the permit back, unless a later claim has overtaken this release. */
  synchronized void release(PeerId holder, long round) {
    if (grant != null && grant.holder().equals(holder) && grant.round() <= round) {
      grant = null;
    }
  }

  synchronized Optional<PeerId> findHolder(MembershipView view, long nowNanos) {
    if (grant != null && hasEnded(grant, view, nowNanos)) {
      grant = null;
    }
    return Optional.ofNullable(grant).map(Grant::holder);
  }

  private static boolean hasEnded(Grant grant, MembershipView view, long nowNanos) {
    long ageNanos = nowNanos - grant.nanos();
    return view.nodes().stream()
        .filter(each -> each.id().equals(grant.holder().id()) && each.state() == NodeState.UP)
        .findFirst()
        .map(up ->
            up.incarnation() != grant.holder().incarnation()
                || ageNanos > RENEWAL_TIMEOUT.toNanos())
        .orElse(ageNanos > RETURN_TIMEOUT.toNanos());
  }
}
