package io.cusinart.core.actors;

import io.cusinart.core.actors.ActorEnvelope.Letter;
import io.cusinart.core.services.PeerId;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state machine of the sessions with one peer. A session delivers a prefix of the letters in
 * each direction: a gap in their sequence numbers ends it, and so does silence. It comes up by the
 * three-way handshake of Bidirectional Forwarding Detection (RFC 5880), so only if both directions
 * work. The higher session number wins. While the receiver's mailbox is full, letters wait in the
 * sender's {@link FlowControl}. Pure; not thread-safe.
 */
final class ActorLink {

  /** Silence is counted in ticks, so that a pause of this process is not blamed on the peer. */
  private static final int MAX_SILENT_TICKS = 10;

  private static final int HOLD_DOWN_TICKS = 5;

  /** The receiver of a link's events. It must not block. */
  interface Listener {

    /** Returns false while peers should send no further messages. */
    boolean hasRoom();

    void onUp(PeerId peer, long session);

    void onLetter(PeerId peer, Letter letter);

    void onDown(PeerId peer, String reason);
  }

  private enum State {
    DOWN,
    INIT,
    UP
  }

  private final PeerId peer;
  private final Consumer<ActorEnvelope> network;
  private final Listener listener;
  private final LetterBatch batch = new LetterBatch();
  private FlowControl flow = new FlowControl();
  private State state = State.DOWN;
  private long session;
  private long sent;
  private long received;
  private int silentTicks;
  private int holdDownTicks;

  ActorLink(PeerId peer, Consumer<ActorEnvelope> network, Listener listener) {
    this.peer = peer;
    this.network = network;
    this.listener = listener;
  }

  /**
   * Sends a letter, or keeps it for {@link #flush} or for more credit. Returns false if that
   * session has ended.
   */
  boolean send(long inSession, Letter letter, long nowNanos) {
    boolean open = state == State.UP && inSession == session;
    if (open && flow.admit(letter)) {
      batch.add(letter, nowNanos);
      if (!batch.mayWait()) {
        flush();
      }
    }
    return open;
  }

  /** Returns the size of the letters that wait for credit. */
  long heldBytes() {
    return flow.heldBytes();
  }

  int heldLetters() {
    return flow.heldLetters();
  }

  boolean hasSentLetters() {
    return sent > 0;
  }

  PeerId peer() {
    return peer;
  }

  boolean needsFlush() {
    return !batch.isEmpty();
  }

  void flush() {
    if (needsFlush()) {
      List<Letter> letters = batch.takeAll();
      var envelope =
          new ActorEnvelope(session, sent, true, letters, flow.announceCredit(), flow.isFull());
      sent += letters.size();
      network.accept(envelope);
    }
  }

  /** Sends the state of this side, which also reveals the loss of its latest letters. */
  void sendHeartbeat() {
    flow.updateWindow(listener.hasRoom());
    network.accept(
        new ActorEnvelope(
            session, sent, state != State.DOWN, List.of(), flow.announceCredit(), flow.isFull()));
  }

  /** Tells the peer that it may send more, if that is so and it needs to know. */
  void grantCredit() {
    flow.updateWindow(listener.hasRoom());
    if (state == State.UP && flow.isCreditDue()) {
      sendHeartbeat();
    }
  }

  void onTick() {
    holdDownTicks = Math.max(0, holdDownTicks - 1);
    if (state != State.DOWN && ++silentTicks > MAX_SILENT_TICKS) {
      endSession("it does not answer");
    } else {
      sendHeartbeat();
    }
  }

  void onEnvelope(ActorEnvelope envelope) {
    if (envelope.session() < session || holdDownTicks > 0) {
      return;
    }
    if (envelope.session() > session) {
      moveTo(envelope.session(), "it has missed messages or heartbeats, or too many were waiting");
    }
    silentTicks = 0;
    if (envelope.sequence() != received) {
      endSession("messages from it were lost");
    } else {
      accept(envelope);
    }
  }

  private void accept(ActorEnvelope envelope) {
    flow.onCredit(envelope.credit(), envelope.full());
    State reached = envelope.heard() ? State.UP : State.INIT;
    if (state != State.UP && state != reached) {
      state = reached;
      sendHeartbeat();
      if (state == State.UP) {
        listener.onUp(peer, session);
      }
    }
    if (state == State.UP) {
      received += envelope.letters().size();
      for (Letter letter : envelope.letters()) {
        flow.onReceived(letter);
        listener.onLetter(peer, letter);
      }
      sendHeld();
      grantCredit();
    }
  }

  private void sendHeld() {
    if (flow.heldLetters() > 0) {
      for (Letter letter = flow.release(); letter != null; letter = flow.release()) {
        batch.addOverdue(letter);
        if (batch.isFull()) {
          flush();
        }
      }
      flush();
    }
  }

  /** Ends the session for good, without telling the peer. */
  void close(String reason) {
    moveTo(session + 1, reason);
  }

  /** Ends the session, and delays the next one, whose greeting may overflow in the same way. */
  void dropBacklog() {
    holdDownTicks = HOLD_DOWN_TICKS;
    endSession("too many messages were waiting for it");
  }

  /** Ends the session, and offers the peer the next one. */
  private void endSession(String reason) {
    moveTo(session + 1, reason);
    sendHeartbeat();
  }

  private void moveTo(long next, String reason) {
    boolean wasUp = state == State.UP;
    state = State.DOWN;
    session = next;
    var _ = batch.takeAll();
    flow = new FlowControl();
    sent = 0;
    received = 0;
    if (wasUp) {
      listener.onDown(peer, reason);
    }
  }
}
