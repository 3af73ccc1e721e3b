package io.cusinart.core.actors;

import io.cusinart.core.records.plain.PlainMessage;
import java.util.List;

/**
 * The only message of an actor's protocol. Immutable.
 *
 * @param session the number of the session, as its sender knows it
 * @param sequence the number of letters that the sender has sent before in this session
 * @param heard whether the sender has heard the receiver in this session
 * @param letters the content; a heartbeat has none
 * @param credit the limit that {@link FlowControl} sets for the letters in the other direction
 * @param full whether the sender withholds credit, because its mailbox is full
 */
record ActorEnvelope(
    long session, long sequence, boolean heard, List<Letter> letters, long credit, boolean full)
    implements PlainMessage {

  /**
   * A message or a reply.
   *
   * @param request the number of the request that this letter makes or answers; 0 for none. It is
   *     negative if the reply completes a stage
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Letter(int kind, long request, byte[] body) implements PlainMessage {

    static final int MESSAGE = 1;
    static final int REPLY = 2;
    static final int FAILURE = 3;

    /** Tests if this is the reply for a stage, which has no order with other letters. */
    boolean mayOvertake() {
      return kind != MESSAGE && request < 0;
    }
  }
}
