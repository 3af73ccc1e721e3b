package io.cusinart.core.leases;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The lease of one client at one worker. Times are those of a {@link RunningClock}. */
final class Lease {
  private final NodeInfo client;
  private final Duration length;
  private final Optional<PeerIdentity> identity;
  private @Nullable LeaseLink link;
  private long attempt;
  private long heardNanos;
  private long closedNanos;

  /** True if the stream has been closed in a way that suggests that the client's process ended. */
  private boolean reset;

  Lease(NodeInfo client, Duration length, Optional<PeerIdentity> identity) {
    this.client = client;
    this.length = length;
    this.identity = identity;
  }

  NodeInfo client() {
    return client;
  }

  Duration length() {
    return length;
  }

  /** Returns whether a request comes from the holder of this lease. */
  boolean isHeldBy(Request request, Optional<PeerIdentity> certificate) {
    return client.id().equals(request.client().id()) && identity.equals(certificate);
  }

  /** Returns whether a later stream than that of this request is open. */
  boolean supersedes(Request request) {
    return link != null && attempt > request.attempt();
  }

  Optional<LeaseLink> link() {
    return Optional.ofNullable(link);
  }

  /** Returns whether this is the current stream of the lease. */
  @SuppressWarnings("ReferenceEquality") // links have no other identity
  boolean uses(LeaseLink candidate) {
    return link == candidate;
  }

  void onOpened(LeaseLink opened, long newAttempt, long nowNanos) {
    link = opened;
    attempt = newAttempt;
    reset = false;
    heardNanos = nowNanos;
  }

  void onHeard(long nowNanos) {
    heardNanos = nowNanos;
  }

  void onClosed(boolean wasReset, long nowNanos) {
    link = null;
    reset = wasReset;
    closedNanos = nowNanos;
  }

  /** Records that the client has outlived the reset, which therefore says nothing any more. */
  void excuseReset() {
    reset = false;
  }

  /** Returns the time since the stream was closed in any way; 0 while it is open. */
  long closedNanos(long nowNanos) {
    return link == null ? nowNanos - closedNanos : 0;
  }

  long silentNanos(long nowNanos) {
    return nowNanos - heardNanos;
  }

  /** Returns the time since the stream was reset; 0 if it was not. */
  long resetNanos(long nowNanos) {
    return reset ? nowNanos - closedNanos : 0;
  }
}
