package io.cusinart.core.actors;

import io.cusinart.core.actors.ActorEnvelope.Letter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The credit-based flow control of one session, in both directions. As in QUIC (RFC 9000, section
 * 4.1), a credit is an absolute position in the stream of bytes, so it can be repeated. A letter
 * waits at its sender until it begins below the credit. Pure; not thread-safe.
 */
final class FlowControl {

  /** The bytes that a peer may send ahead while the mailbox has room. */
  static final int WINDOW_BYTES = 1 << 20;

  /** Part of the protocol, because both sides must count alike. */
  private static final int LETTER_OVERHEAD_BYTES = 128;

  /** Part of the protocol too. */
  private static final long FIRST_POSITION = 1;

  private final Queue<Letter> held = new ArrayDeque<>();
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
    boolean admitted = held.isEmpty() && sendPosition < sendLimit;
    if (admitted) {
      sendPosition += sizeOf(letter);
    } else {
      held.add(letter);
      heldBytes += sizeOf(letter);
    }
    return admitted;
  }

  void onCredit(long credit) {
    sendLimit = credit;
  }

  /** Removes the oldest held letter if it may be sent now. */
  @Nullable Letter release() {
    Letter letter = sendPosition < sendLimit ? held.poll() : null;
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
    return held.size();
  }

  /** Counts a letter. A reply is refunded, since a handler with a full mailbox may wait for it. */
  void onReceived(Letter letter) {
    receivePosition += sizeOf(letter);
    if (letter.kind() != Letter.MESSAGE) {
      receiveLimit += sizeOf(letter);
    }
  }

  /** Lets the peer send a whole window from here. */
  void openWindow() {
    receiveLimit = Math.max(receiveLimit, receivePosition + WINDOW_BYTES);
  }

  /** Returns whether the peer is stalled, or soon will be, unless it learns of the credit. */
  boolean isCreditDue() {
    long growth = receiveLimit - announcedLimit;
    return growth >= WINDOW_BYTES / 2 || (growth > 0 && receivePosition >= announcedLimit);
  }

  /** Returns the credit for an envelope that is about to be sent. */
  long announceCredit() {
    announcedLimit = receiveLimit;
    return receiveLimit;
  }
}
