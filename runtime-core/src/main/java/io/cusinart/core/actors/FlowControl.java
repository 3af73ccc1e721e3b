package io.cusinart.core.actors;

import io.cusinart.core.actors.ActorEnvelope.Letter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The credit-based flow control of one session, in both directions. As in QUIC (RFC 9000, section
 * 4.1), a credit is an absolute position in the stream of bytes, so it can be repeated. A letter
 * waits at its sender until it begins below the credit. Pure; not thread-safe.
 *
 * <p>A handler that waits for a stage does not empty its mailbox, so no credit would come for the
 * reply. While the peer is full, such replies therefore overtake the waiting letters, and may
 * overdraw the credit. They do so at no other time, because they could starve the other letters.
 */
final class FlowControl {

  /** The bytes that a peer may send ahead while the mailbox has room. */
  static final int WINDOW_BYTES = 1 << 20;

  /** Part of the protocol, because both sides must count alike. */
  private static final int LETTER_OVERHEAD_BYTES = 128;

  /** Part of the protocol too. */
  private static final long FIRST_POSITION = 1;

  private static final int MAX_LETTER_BYTES = LETTER_OVERHEAD_BYTES + ActorCodec.MAX_BYTES;

  /** Leaves overtaking replies a window after the largest letter that began below the credit. */
  private static final int OVERDRAFT_BYTES = MAX_LETTER_BYTES + WINDOW_BYTES;

  /** The size of the letters that may be on their way to a peer. */
  static final int MAX_IN_FLIGHT_BYTES = WINDOW_BYTES + OVERDRAFT_BYTES + MAX_LETTER_BYTES;

  private final Queue<Letter> held = new ArrayDeque<>();
  private final Queue<Letter> overtaking = new ArrayDeque<>();
  private boolean peerFull;
  private boolean full;
  private boolean announcedFull;
  private long heldBytes;
  private long sendPosition = FIRST_POSITION;
  private long sendLimit = FIRST_POSITION;
  private long receivePosition = FIRST_POSITION;
  private long receiveLimit = FIRST_POSITION;
  private long announcedLimit = FIRST_POSITION;

  private static int sizeOf(Letter letter) {
    return LETTER_OVERHEAD_BYTES + letter.body().length;
  }

  /** Returns true if a letter may be sent now, and otherwise holds it for {@link #release}. */
  boolean admit(Letter letter) {
    boolean overtakes = peerFull && letter.mayOvertake();
    Queue<Letter> queue = overtakes ? overtaking : held;
    boolean admitted = queue.isEmpty() && (overtakes ? mayOverdraw() : hasCredit());
    if (admitted) {
      sendPosition += sizeOf(letter);
    } else {
      queue.add(letter);
      heldBytes += sizeOf(letter);
    }
    return admitted;
  }

  private boolean hasCredit() {
    return sendPosition < sendLimit;
  }

  private boolean mayOverdraw() {
    return sendPosition < sendLimit + OVERDRAFT_BYTES;
  }

  void onCredit(long credit, boolean nowFull) {
    sendLimit = credit;
    if (nowFull && !peerFull) {
      held.stream().filter(Letter::mayOvertake).forEach(overtaking::add);
      held.removeIf(Letter::mayOvertake);
    }
    peerFull = nowFull;
  }

  /** Removes the next held letter if it may be sent now. */
  @Nullable Letter release() {
    Letter letter = mayOverdraw() ? overtaking.poll() : null;
    if (letter == null && hasCredit()) {
      letter = held.poll();
    }
    if (letter != null) {
      heldBytes -= sizeOf(letter);
      sendPosition += sizeOf(letter);
    }
    return letter;
  }

  long heldBytes() {
    return heldBytes;
  }

  int heldLetters() {
    return held.size() + overtaking.size();
  }

  /** Counts a letter. A reply is refunded, since a handler with a full mailbox may wait for it. */
  void onReceived(Letter letter) {
    receivePosition += sizeOf(letter);
    if (letter.kind() != Letter.MESSAGE) {
      receiveLimit += sizeOf(letter);
    }
  }

  /** Lets the peer send a whole window from here, if the mailbox has room. */
  void updateWindow(boolean room) {
    full = !room;
    if (room) {
      receiveLimit = Math.max(receiveLimit, receivePosition + WINDOW_BYTES);
    }
  }

  boolean isFull() {
    return full;
  }

  /** Returns whether the peer is stalled, or soon will be, unless it learns of the credit. */
  boolean isCreditDue() {
    long growth = receiveLimit - announcedLimit;
    return full != announcedFull
        || growth >= WINDOW_BYTES / 2
        || (growth > 0 && receivePosition >= announcedLimit);
  }

  /** Returns the credit for an envelope that is about to be sent. */
  long announceCredit() {
    announcedLimit = receiveLimit;
    announcedFull = full;
    return receiveLimit;
  }
}
