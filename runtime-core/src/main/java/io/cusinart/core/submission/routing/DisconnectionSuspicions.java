package io.cusinart.core.submission.routing;

import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.support.mailbox.Mailbox;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * The suspicions against nodes that refuse connections. Used by one actor.
 *
 * <p>If nothing listens at a node's port, its process is probably dead. This is noticed within
 * milliseconds, while missing heartbeats take seconds. It is no proof, so a suspicion ends when a
 * channel opens again, or after {@link #TIMEOUT}, by which time the failure detector would have
 * suspected a dead node too. Refusals after that are ignored until a channel opens.
 *
 * @param <C> the type of the actor's messages
 */
final class DisconnectionSuspicions<C> {

  /**
   * Maximum duration of a suspicion, longer than the time for which the failure detector tolerates
   * missing heartbeats.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(6);

  private enum State {
    SUSPECTED,
    /** The suspicion has ended: heartbeats have arrived, and further refusals are ignored. */
    EXPIRED
  }

  private record TimerKey(long incarnation) {}

  private final NodeManager nodes;
  private final Mailbox<C> timers;
  private final LongFunction<C> expired;
  private final Map<Long, State> states = new HashMap<>();

  /**
   * Creates the suspicions of an actor, and removes those from before its restart, because no other
   * actor would remove them.
   *
   * @param expired creates the message on which the actor must call {@link #expire}
   */
  DisconnectionSuspicions(NodeManager nodes, Mailbox<C> timers, LongFunction<C> expired) {
    this.nodes = nodes;
    this.timers = timers;
    this.expired = expired;
    nodes.nodes().forEach(node -> nodes.trust(node.incarnation(), Suspicion.DISCONNECTED));
  }

  /**
   * Suspects a node that seems to be gone. Returns false if an earlier suspicion has already
   * expired.
   */
  boolean suspect(long incarnation) {
    State state = states.get(incarnation);
    if (state == null) {
      states.put(incarnation, State.SUSPECTED);
      nodes.suspect(incarnation, Suspicion.DISCONNECTED);
      timers.startSingleTimer(new TimerKey(incarnation), expired.apply(incarnation), TIMEOUT);
    }
    return state != State.EXPIRED;
  }

  /** Ends a suspicion after its timeout. */
  void expire(long incarnation) {
    states.replace(incarnation, State.EXPIRED);
    trust(incarnation);
  }

  /** Ends a suspicion because a channel to the node has opened. */
  void clear(long incarnation) {
    states.remove(incarnation);
    trust(incarnation);
  }

  /** Forgets a node whose channel is no longer wanted. Its suspicion ends after its timeout. */
  void forget(long incarnation) {
    states.remove(incarnation);
  }

  private void trust(long incarnation) {
    timers.cancelTimer(new TimerKey(incarnation));
    nodes.trust(incarnation, Suspicion.DISCONNECTED);
  }
}
