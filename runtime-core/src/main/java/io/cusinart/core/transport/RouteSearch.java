package io.cusinart.core.transport;

import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.PoolSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Asks the nodes at some addresses for a connection to one incarnation, until one of them is that
 * node or relays to it. The next address is tried when the previous one has failed or is slow, as
 * in Happy Eyeballs (RFC 8305). Used once. Thread-safe; never blocks.
 */
final class RouteSearch {

  /** The time for an address to accept the socket, before the next one is tried too. */
  private static final Duration CONNECT_DELAY = Duration.ofMillis(300);

  /**
   * The further time for an address that has accepted the socket. The first TLS handshake of a JVM
   * is slow, and a second one at the same time would only delay it.
   */
  private static final Duration ANSWER_DELAY = Duration.ofMillis(1_700);

  /**
   * A socket that leads to the wanted node.
   *
   * @param entry the address that it is connected to
   */
  record Found(RawSocket socket, HostPort entry, boolean relayed) {}

  /**
   * The wanted node.
   *
   * @param wasDirect whether it was last reached at its advertised address
   */
  record Destination(PeerId node, HostPort advertised, boolean wasDirect) {}

  private final ClientRoutes.Parts parts;
  private final Destination destination;
  private final PeerId wanted;
  private final Consumer<Found> onFound;
  private final CompletableFuture<Found> result = new CompletableFuture<>();

  // The following fields are guarded by this object's monitor.
  private final Queue<HostPort> untried;
  private final List<String> failures = new ArrayList<>();
  private int running;

  /**
   * Creates a search.
   *
   * @param onFound called for the result, and for a direct route that was slower
   */
  RouteSearch(
      ClientRoutes.Parts parts,
      Destination destination,
      Collection<HostPort> entries,
      Consumer<Found> onFound) {
    this.parts = parts;
    this.destination = destination;
    this.wanted = destination.node();
    this.untried = new ArrayDeque<>(entries);
    this.onFound = onFound;
  }

  /**
   * Starts the search. It fails with a {@link NegotiationFailure}, whose kind is {@code
   * CONNECTION_REFUSED} only if a relay was refused by the wanted node's port: any address that
   * this node connects to may be a forwarded port, whose refusal says nothing about the node.
   */
  CompletableFuture<Found> start() {
    Duration timeout = Handshakes.patient(parts.pipelines().times().negotiateTimeout());
    after(timeout, result, () -> giveUp("no answer within " + timeout.toMillis() + " ms"));
    tryNext();
    return result;
  }

  private void tryNext() {
    HostPort entry;
    boolean exhausted;
    synchronized (this) {
      entry = result.isDone() ? null : untried.poll();
      running += entry == null ? 0 : 1;
      exhausted = running == 0;
    }
    if (entry != null) {
      attempt(entry);
    } else if (exhausted) {
      giveUp("no other address is known");
    }
  }

  private void attempt(HostPort entry) {
    PoolSettings times = parts.pipelines().times();
    CompletableFuture<RawSocket> opened =
        parts.connector().openSocket(entry, times.connectTimeout());
    CompletableFuture<Void> answered = opened.thenCompose(socket -> ask(entry, socket));
    after(
        CONNECT_DELAY,
        answered,
        () -> after(opened.isDone() ? answerDelay(entry) : Duration.ZERO, answered, this::tryNext));
    var _ =
        answered.whenComplete((_, failed) -> {
          synchronized (this) {
            running--;
            if (failed != null) {
              failures.add(entry + ": " + NegotiationFailure.causeOf(failed).getMessage());
            }
          }
          tryNext();
        });
  }

  /** A node that is known to be at this address is only slow, and a relay would add to its load. */
  private Duration answerDelay(HostPort entry) {
    return destination.wasDirect() && entry.equals(destination.advertised())
        ? timeoutAt(entry)
        : ANSWER_DELAY;
  }

  /** Any other address may be that of a load balancer, where a new attempt reaches another node. */
  private Duration timeoutAt(HostPort entry) {
    Duration timeout = parts.pipelines().times().negotiateTimeout();
    return entry.equals(destination.advertised()) ? Handshakes.patient(timeout) : timeout;
  }

  private CompletableFuture<Void> ask(HostPort entry, RawSocket plain) {
    CompletableFuture<Void> answered =
        parts
            .pipelines()
            .secure(plain, false, timeoutAt(entry))
            .thenCompose(socket ->
                socket
                    .request(RelayService.MAGIC, wanted.incarnation())
                    .thenAccept(outcome -> onAnswer(entry, socket, outcome)));
    after(timeoutAt(entry), answered, plain::close);
    return answered.whenComplete((_, failed) -> {
      if (failed != null) {
        plain.close();
      }
    });
  }

  private void onAnswer(HostPort entry, RawSocket socket, SocketHandover.Outcome outcome) {
    if (outcome.isConnected()) {
      var found = new Found(socket, entry, outcome == SocketHandover.Outcome.RELAYED);
      if (!result.isDone() || !found.relayed()) {
        onFound.accept(found);
      }
      if (!result.complete(found)) {
        socket.close();
      }
      return;
    }
    if (outcome == SocketHandover.Outcome.REFUSED) {
      result.completeExceptionally(
          new NegotiationFailure(
              NegotiationFailure.Kind.CONNECTION_REFUSED,
              "no connection to %s: its port refuses the worker at %s".formatted(wanted, entry)));
    }
    throw new NegotiationFailure(
        NegotiationFailure.Kind.UNREACHABLE, "the worker there cannot reach it");
  }

  private void giveUp(String why) {
    List<String> reasons;
    synchronized (this) {
      reasons = new ArrayList<>(failures);
      if (running > 0 || reasons.isEmpty()) {
        reasons.add(why);
      }
    }
    result.completeExceptionally(
        new NegotiationFailure(
            NegotiationFailure.Kind.UNREACHABLE,
            "no connection to %s: %s".formatted(wanted, String.join("; ", reasons))));
  }

  /** Runs the task after a delay, unless {@code awaited} is complete by then. */
  private void after(Duration delay, CompletableFuture<?> awaited, Runnable task) {
    parts.connector().unlessComplete(delay, awaited, task);
  }
}
