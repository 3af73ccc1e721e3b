package io.cusinart.core.submission.routing;

import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.submission.Routes;
import io.cusinart.core.submission.fallback.ExecutorRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The fastest route to each executor: the worker pools of this node, an open channel, or else the
 * fallback. Publishes the routes after each change. Used by one actor.
 */
final class RoutingTable {

  private final ExecutorRegistry<ExecutorRef> executors;
  private final Optional<ExecutorRoute> localPools;
  private final Consumer<Routes> publisher;
  private final Map<Long, ExecutorRoute> channels = new HashMap<>();

  /** The executors that were found by their nodes' profiles, and not in the registry. */
  private final Map<Long, ExecutorRef> direct = new HashMap<>();

  /** Those of them that have not answered since their channel was last wanted. */
  private final Set<Long> opening = new HashSet<>();

  /** Times at which executors lost their channel, in {@link System#nanoTime}. */
  private final Map<Long, Long> downSince = new HashMap<>();

  /**
   * Creates a table of the watched executors in this registry.
   *
   * @param localPools route to the worker pools of this node, if it has any
   */
  RoutingTable(
      ExecutorRegistry<ExecutorRef> executors,
      Optional<ExecutorRoute> localPools,
      Consumer<Routes> publisher) {
    this.executors = executors;
    this.localPools = localPools;
    this.publisher = publisher;
  }

  /**
   * Routes tasks over a channel that has opened. Returns the time at which the previous channel
   * closed, if there was one: requests and replies on it may be lost.
   */
  OptionalLong addChannel(long incarnation, ExecutorRoute route) {
    opening.remove(incarnation);
    channels.put(incarnation, route);
    publish();
    Long downNanos = downSince.remove(incarnation);
    return downNanos == null ? OptionalLong.empty() : OptionalLong.of(downNanos);
  }

  /** Routes tasks through the fallback, because its channel has closed. */
  void removeChannel(long incarnation) {
    channels.remove(incarnation);
    downSince.put(incarnation, System.nanoTime());
    publish();
  }

  /** Adds an executor that was found by its node's profile. Tasks wait until it has answered. */
  void addDirect(long incarnation, ExecutorRef executor) {
    direct.put(incarnation, executor);
    setOpening(incarnation, true);
  }

  /** Sets whether tasks for such an executor have to wait. Returns whether that is a change. */
  boolean setOpening(long incarnation, boolean waits) {
    boolean changed = waits ? opening.add(incarnation) : opening.remove(incarnation);
    if (changed) {
      publish();
    }
    return changed;
  }

  /** Returns whether there is a route to the executor. */
  boolean contains(long incarnation) {
    return direct.containsKey(incarnation) || executors.find(incarnation).isPresent();
  }

  /** Sends the requests that wait for room in a channel. */
  void sendHeld() {
    direct.values().forEach(ExecutorRef::sendHeld);
  }

  /** Forgets all channels. */
  void removeAllChannels() {
    channels.clear();
    publish();
  }

  /** Removes the routes to an executor that is gone. */
  void removeExecutor(long incarnation) {
    Optional.ofNullable(direct.remove(incarnation)).ifPresent(ExecutorRef::discard);
    opening.remove(incarnation);
    channels.remove(incarnation);
    downSince.remove(incarnation);
    publish();
  }

  /** Publishes the routes. Must be called after an executor was added to the registry. */
  void publish() {
    var routes = new HashMap<Long, ExecutorRoute>();
    executors
        .watched()
        .forEach((incarnation, executor) -> routes.put(incarnation, routeTo(executor)));
    direct.forEach((incarnation, executor) -> routes.put(incarnation, routeTo(executor)));
    channels.forEach(routes::replace);
    opening.forEach(incarnation -> routes.replace(incarnation, OpeningRoute.INSTANCE));
    publisher.accept(new Routes(routes));
  }

  private ExecutorRoute routeTo(ExecutorRef executor) {
    return localPools.filter(_ -> executor.isLocal()).orElse(executor);
  }
}
