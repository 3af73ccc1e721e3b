package io.cusinart.testkit.services;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.support.mailbox.EarlyMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The calls and messages of one protocol to one peer. Its connection is opened at the first use,
 * and again with backoff for as long as the peer is a member. Not thread-safe.
 */
final class SimulatedPeerLink<Q, R> {

  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
  private static final Duration MAX_GATHERING = Duration.ofNanos(50_000);

  private enum State {
    IDLE,
    OPENING,
    OPEN,
    BACKING_OFF,
    CLOSED
  }

  private final SimulatedPeers peers;
  private final SimulatedProcess process;
  private final PeerId peer;
  private final PeerProtocol<Q, R> protocol;
  private final PeerHandler<Q, R> handler;
  private final Set<SimulatedCall<R>> pending = new LinkedHashSet<>();
  private final List<SimulatedPacket<R>> outbox = new ArrayList<>();
  private final EarlyMessages<SimulatedPacket<R>> early;
  private State state = State.IDLE;
  private Duration backoff = MIN_BACKOFF;
  private String closeReason = "";
  private long outboxBytes;
  private long openedNanos;
  private @Nullable SimulatedConnection connection;
  private @Nullable SimulatedPeerServer<?, ?> server;

  SimulatedPeerLink(
      SimulatedPeers peers, PeerId peer, PeerProtocol<Q, R> protocol, PeerHandler<Q, R> handler) {
    this.peers = peers;
    this.process = peers.process();
    this.peer = peer;
    this.protocol = protocol;
    this.handler = handler;
    this.early = new EarlyMessages<>(protocol.limits().maxQueuedBytes());
  }

  PeerId peer() {
    return peer;
  }

  CompletionStage<R> call(Q request, Duration timeout) {
    var call = new SimulatedCall<>(new SimulatedFuture<R>(peers.simulation()));
    byte[] bytes = Messages.encode(protocol.requests(), request);
    RuntimeFailure refusal = refusal(bytes.length);
    if (refusal != null) {
      call.reply().completeExceptionally(refusal);
      return call.reply();
    }
    pending.add(call);
    process.executeAfter(
        timeout.toNanos(),
        handler.blocks(),
        () -> fail(call, "no reply within " + timeout.toMillis() + " ms"));
    enqueue(new SimulatedPacket<>(bytes, call), protocol.requests().keepsOrder(request));
    return call.reply();
  }

  private @Nullable RuntimeFailure refusal(int bytes) {
    if (bytes > protocol.limits().maxMessageBytes()) {
      return tooLarge(bytes);
    }
    if (state == State.CLOSED) {
      return unavailable(closeReason);
    }
    if (pending.size() >= protocol.limits().maxPendingCalls()) {
      return unavailable("%d calls wait for it".formatted(pending.size()));
    }
    return isFull(bytes) ? unavailable("%d bytes wait for it".formatted(queuedBytes())) : null;
  }

  private RuntimeFailure tooLarge(int bytes) {
    return new RuntimeFailure.Invalid(
        "a message has %d bytes, the protocol [%s] allows %d"
            .formatted(bytes, protocol.name(), protocol.limits().maxMessageBytes()));
  }

  private boolean isFull(int bytes) {
    return queuedBytes() + bytes > protocol.limits().maxQueuedBytes();
  }

  private long queuedBytes() {
    return outboxBytes + (connection == null ? 0 : connection.queuedBytes());
  }

  /**
   * Sends a message, or keeps it for the first connection. Drops it if the connection was lost, and
   * closes one that is full.
   */
  void send(Q message) {
    byte[] bytes = Messages.encode(protocol.requests(), message);
    if (bytes.length > protocol.limits().maxMessageBytes()) {
      throw tooLarge(bytes.length);
    }
    if (state != State.OPEN) {
      early.offer(new SimulatedPacket<>(bytes, null), bytes.length, peers.simulation().nowNanos());
    }
    if (state == State.IDLE) {
      open();
    } else if (state == State.OPEN && isFull(bytes.length)) {
      loseConnection(queuedBytes() + " bytes wait for it");
    } else if (state == State.OPEN) {
      enqueue(new SimulatedPacket<>(bytes, null), protocol.requests().keepsOrder(message));
    }
  }

  private void enqueue(SimulatedPacket<R> packet, boolean keepsOrder) {
    if (state == State.OPEN && !keepsOrder) {
      transmit(List.of(packet), false);
      return;
    }
    outbox.add(packet);
    outboxBytes += packet.bytes().length;
    if (state == State.IDLE) {
      open();
    } else if (state == State.OPEN && outbox.size() == 1) {
      flushSoon();
    }
  }

  /** Sends what gathers within a moment together. */
  private void flushSoon() {
    long delay = peers.simulation().between(Duration.ZERO, MAX_GATHERING);
    process.executeAfter(delay, false, this::flush);
  }

  private void flush() {
    if (state == State.OPEN && !outbox.isEmpty()) {
      var frame = List.copyOf(outbox);
      clearOutbox();
      transmit(frame, true);
    }
  }

  private void clearOutbox() {
    outbox.clear();
    outboxBytes = 0;
  }

  private void transmit(List<SimulatedPacket<R>> frame, boolean keepsOrder) {
    SimulatedConnection open = requireNonNull(connection);
    SimulatedPeerServer<?, ?> there = requireNonNull(server);
    long bytes = 0;
    for (SimulatedPacket<R> each : frame) {
      bytes += each.bytes().length;
      if (each.call() != null) {
        each.call().markSent();
      }
    }
    open.addQueued(bytes);
    long read = -bytes;
    Runnable handling =
        () -> {
          open.addQueued(read);
          there.receive(frame, this::onReply);
        };
    Runnable arrival = () -> there.process().execute(false, handling);
    if (keepsOrder) {
      open.toServer().send(arrival);
    } else {
      open.toServer().sendUnordered(arrival);
    }
  }

  private void onReply(SimulatedCall<R> call, byte[] reply, @Nullable RuntimeFailure failure) {
    process.execute(
        handler.blocks(),
        () -> {
          if (!pending.remove(call)) {
            return;
          }
          if (failure != null) {
            note("gets a failure from", failure.getMessage());
            call.reply().completeExceptionally(failure);
          } else {
            R value = Messages.decode(protocol.replies(), reply);
            note("gets a reply from", value);
            call.reply().complete(value);
          }
        });
  }

  /** Ends a call without a reply, sorted by what the caller may do next. */
  private void fail(SimulatedCall<R> call, String reason) {
    if (pending.remove(call)) {
      if (!call.sent() && outbox.removeIf(each -> call.equals(each.call()))) {
        outboxBytes = outbox.stream().mapToLong(each -> each.bytes().length).sum();
      }
      call.reply()
          .completeExceptionally(
              call.sent()
                  ? new RuntimeFailure.Indeterminate(
                      "node %s was called and has not replied: %s".formatted(peer, reason))
                  : unavailable(reason));
    }
  }

  private RuntimeFailure unavailable(String reason) {
    return new RuntimeFailure.Unavailable(
        "node %s was not called: %s".formatted(peer, reason), Duration.ofSeconds(1));
  }

  private void note(String event, @Nullable Object detail) {
    peers.simulation().note(process.node().id(), event, peer, protocol.name(), detail);
  }

  private void open() {
    state = State.OPENING;
    var opening =
        new SimulatedConnection(
            peers.simulation(), peers.network(), process, peer.id(), this::onLost);
    connection = opening;
    PeerId self = process.node().peer();
    opening.toServer().send(() -> knock(opening, self));
    process.executeAfter(OPEN_TIMEOUT.toNanos(), false, () -> giveUpOpening(opening));
  }

  private void giveUpOpening(SimulatedConnection opening) {
    if (state == State.OPENING && opening.equals(connection)) {
      loseConnection("no connection within 5 s");
    }
  }

  /** Asks the process that now runs on the peer's node to accept a connection. */
  private void knock(SimulatedConnection opening, PeerId self) {
    SimulatedProcess there = peers.network().processOf(peer.id());
    if (there == null) {
      opening.refuse("the connection was refused");
      return;
    }
    there.execute(
        false,
        () -> {
          Optional<SimulatedPeerServer<?, ?>> accepted =
              there.peers().accept(opening, self, peer, protocol.name());
          accepted.ifPresent(handlerThere ->
              opening
                  .toClient()
                  .send(() -> process.execute(false, () -> opened(opening, handlerThere))));
        });
  }

  private void opened(SimulatedConnection opening, SimulatedPeerServer<?, ?> accepted) {
    if (state != State.OPENING || !opening.equals(connection)) {
      return;
    }
    note("is connected to", "");
    state = State.OPEN;
    server = accepted;
    openedNanos = peers.simulation().nowNanos();
    var waiting = List.copyOf(outbox);
    outbox.clear();
    early.takeAll().forEach(each -> enqueue(each, true));
    process.dispatch(handler.blocks(), () -> handler.onConnected(peer));
    outbox.addAll(waiting);
    flushSoon();
  }

  private void loseConnection(String reason) {
    requireNonNull(connection).closeByClient();
    onLost(reason);
  }

  /** Opens the connection again later; the pause grows until a connection has lasted. */
  private void onLost(String reason) {
    if (state == State.CLOSED) {
      return;
    }
    note("has no connection to", reason);
    long lasted = peers.simulation().nowNanos() - openedNanos;
    if (state == State.OPEN && lasted > MAX_BACKOFF.toNanos()) {
      backoff = MIN_BACKOFF;
    }
    early.expire(peers.simulation().nowNanos());
    state = State.BACKING_OFF;
    end(reason);
    process.executeAfter(backoff.toNanos(), false, this::retryNow);
    Duration doubled = backoff.multipliedBy(2);
    backoff = doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
  }

  private void end(String reason) {
    connection = null;
    server = null;
    clearOutbox();
    for (SimulatedCall<R> each : List.copyOf(pending)) {
      process.dispatch(handler.blocks(), () -> fail(each, reason));
    }
  }

  /** Opens the connection again without waiting for the end of the backoff. */
  void retryNow() {
    if (state == State.BACKING_OFF) {
      open();
    }
  }

  /** Closes the connection for good. */
  void close(String reason) {
    if (connection != null) {
      connection.closeByClient();
    }
    state = State.CLOSED;
    closeReason = reason;
    end(reason);
  }
}
