package io.cusinart.core.actors;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.actors.ActorEnvelope.Letter;
import io.cusinart.core.plugins.ServiceLookup;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a link to each other worker, and drives it by the network and a timer. Thread-safe. */
final class ActorLinks implements PeerHandler<ActorEnvelope, ActorEnvelope> {

  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration LINGER = Duration.ofNanos(300_000);
  private static final int MAX_ENVELOPE_BYTES = ActorCodec.MAX_BYTES + 2 * LetterBatch.FULL_BYTES;
  private static final RecordCodec<ActorEnvelope> CODEC =
      RecordCodec.of(ActorEnvelope.class).withoutRoundTripCheck();

  private final KernelServices node;
  private final ActorLink.Listener listener;
  private final Consumer<PeerId> onRejoined;
  private final ActorWarnings warnings;
  private final long maxQueuedBytes;
  private final long maxHeldBytes;
  private final Map<PeerId, ActorLink> links = new LinkedHashMap<>();
  private PeerId self;
  private CompletableFuture<Void> nothingHeld = CompletableFuture.completedFuture(null);
  private @Nullable PeerClient<ActorEnvelope, ActorEnvelope> client;
  private boolean flushScheduled;
  private boolean closed;

  /**
   * Creates links that are not started yet.
   *
   * @param onRejoined called with each incarnation of this node after {@code self}
   * @param maxQueuedBytes the size of the letters that may wait for each peer in any case
   */
  ActorLinks(
      KernelServices node,
      PeerId self,
      ActorLink.Listener listener,
      Consumer<PeerId> onRejoined,
      ActorWarnings warnings,
      long maxQueuedBytes) {
    this.node = node;
    this.self = self;
    this.listener = listener;
    this.onRejoined = onRejoined;
    this.warnings = warnings;
    this.maxQueuedBytes = maxQueuedBytes;
    this.maxHeldBytes = Math.max(node.maxHeapBytes() / 4, maxQueuedBytes);
  }

  /** Takes part in the protocol of an actor until the registration is closed. */
  Registration start(String actor) {
    long unreadBytes =
        Math.max(maxQueuedBytes, FlowControl.MAX_IN_FLIGHT_BYTES + MAX_ENVELOPE_BYTES);
    var limits = new PeerProtocol.Limits(TICK, 1, MAX_ENVELOPE_BYTES, unreadBytes);
    PeerClient<ActorEnvelope, ActorEnvelope> client =
        node.peers().register(new PeerProtocol<>("actor-" + actor, CODEC, CODEC, limits), this);
    synchronized (this) {
      this.client = client;
    }
    Registration members = node.membership().onChange(view -> onMembership(view, client));
    var _ = node.scheduler().after(TICK, this::onTick);
    return () -> {
      close();
      members.close();
      client.close();
    };
  }

  private synchronized void close() {
    closed = true;
    flushAll();
    links.clear();
  }

  private synchronized void onMembership(MembershipView view, PeerClient<ActorEnvelope, ?> client) {
    boolean rejoined = !view.self().equals(self);
    List<PeerId> members = view.joined() && !closed ? view.others() : List.of();
    for (PeerId peer : List.copyOf(links.keySet())) {
      if (rejoined || !members.contains(peer)) {
        Objects.requireNonNull(links.remove(peer)).close("it or this node has left the cluster");
      }
    }
    if (rejoined) {
      self = view.self();
      onRejoined.accept(self);
    }
    for (PeerId peer : members) {
      if (!links.containsKey(peer)) {
        var link = new ActorLink(peer, envelope -> client.send(peer, envelope), listener);
        links.put(peer, link);
        link.sendHeartbeat();
      }
    }
  }

  private synchronized void onTick() {
    if (!closed) {
      var _ = node.scheduler().after(TICK, this::onTick);
      links.values().forEach(ActorLink::onTick);
      checkNothingHeld();
    }
  }

  /**
   * Sends a letter, or returns false if its session has ended.
   *
   * @param from the incarnation of this node in which the session has come up
   */
  synchronized boolean send(PeerId from, PeerId to, long session, Letter letter) {
    ActorLink link = links.get(to);
    if (link == null
        || !from.equals(self)
        || !link.send(session, letter, node.scheduler().nanoTime())) {
      return false;
    }
    if (link.heldBytes() > maxQueuedBytes) {
      limitBacklog();
    }
    if (link.needsFlush() && !flushScheduled) {
      flushScheduled = true;
      var _ = node.scheduler().after(LINGER, this::flushAll);
    }
    return true;
  }

  /** Gives up the peer that is furthest behind if too much waits for all of them together. */
  private void limitBacklog() {
    if (links.values().stream().mapToLong(ActorLink::heldBytes).sum() > maxHeldBytes) {
      ActorLink slowest =
          Collections.max(links.values(), Comparator.comparingLong(ActorLink::heldBytes));
      warnings.onBacklogDropped(slowest.peer(), slowest.heldBytes(), maxHeldBytes);
      slowest.dropBacklog();
    }
  }

  /** Returns the number of letters that wait for credit. */
  synchronized int heldLetters() {
    return links.values().stream().mapToInt(ActorLink::heldLetters).sum();
  }

  /** Returns a future that completes when no letter waits for credit. It is for one caller. */
  synchronized CompletableFuture<Void> whenNothingIsHeld() {
    nothingHeld = new CompletableFuture<>();
    checkNothingHeld();
    return nothingHeld;
  }

  /**
   * Returns a future that completes when the peers have received what was sent, or after a tick,
   * because closing the protocol discards what is on its way. A call follows the messages on their
   * stream, so its refusal confirms them.
   */
  synchronized CompletableFuture<Void> whenReceived() {
    flushAll();
    return CompletableFuture.allOf(
        links.values().stream()
            .filter(ActorLink::hasSentLetters)
            .map(link -> probe(link.peer(), TICK))
            .map(call -> call.handle((_, _) -> true).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Runs an action if a worker answers that it does not run this actor. */
  void ifActorIsMissing(PeerId worker, Duration timeout, Runnable action) {
    var _ =
        probe(worker, timeout)
            .whenComplete((_, failure) -> {
              if (failure != null && ServiceLookup.isRefusal(PeerClient.causeOf(failure))) {
                action.run();
              }
            });
  }

  /** Makes a call, which every peer refuses. */
  private synchronized CompletionStage<ActorEnvelope> probe(PeerId peer, Duration timeout) {
    var empty = new ActorEnvelope(0, 0, false, List.of(), 0, false);
    return Objects.requireNonNull(client).call(peer, empty, timeout);
  }

  private void checkNothingHeld() {
    if (!nothingHeld.isDone() && heldLetters() == 0) {
      nothingHeld.complete(null);
    }
  }

  /** Lets the peers continue after the mailbox was full. */
  synchronized void grantCredit() {
    links.values().forEach(ActorLink::grantCredit);
  }

  private synchronized void flushAll() {
    flushScheduled = false;
    links.values().forEach(ActorLink::flush);
  }

  @Override
  public synchronized void onConnected(PeerId to) {
    ActorLink link = links.get(to);
    if (link != null) {
      link.sendHeartbeat();
    }
  }

  @Override
  public synchronized void onMessages(PeerId from, List<ActorEnvelope> envelopes) {
    ActorLink link = links.get(from);
    if (link != null) {
      envelopes.forEach(link::onEnvelope);
      checkNothingHeld();
    }
  }

  @Override
  public CompletionStage<ActorEnvelope> onRequest(PeerId from, ActorEnvelope request) {
    throw new RuntimeFailure.Invalid("the protocol of an actor has no calls");
  }
}
