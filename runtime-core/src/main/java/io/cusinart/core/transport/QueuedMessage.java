package io.cusinart.core.transport;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;

/**
 * A message that waits to be sent. Immutable.
 *
 * @param <S> the type of the messages of the channel
 */
sealed interface QueuedMessage<S> {

  /** Memory in bytes that a queued message needs in addition to its estimated size. */
  int OVERHEAD = 64;

  /** Returns 0, an odd number for a request, or the next number for its reply. */
  long correlation();

  /** Returns the estimated size in bytes. */
  int weight();

  /** Returns the number of bytes that count towards the limit of the queue. */
  default long queuedSize() {
    return OVERHEAD + (long) weight();
  }

  /** A message of the channel's user. */
  record Content<S>(S message, long correlation, int weight) implements QueuedMessage<S> {}

  /**
   * Tells the sender of a request that its reply could not be sent. Its correlation is that of no
   * request, and its only field is one that no message has.
   */
  record ReplyFailure<S>(String why, long request) implements QueuedMessage<S> {

    private static final int WHY = 1_000;
    private static final int MAX_CHARACTERS = 500;

    /** Cuts a long reason. */
    public ReplyFailure {
      why = why.substring(0, Math.min(why.length(), MAX_CHARACTERS));
    }

    @Override
    public long correlation() {
      return PendingRequests.failureOf(request);
    }

    @Override
    public int weight() {
      return why.length();
    }

    void write(ByteBuf target) {
      var _ = new ProtobufWriter(target).text(WHY, why);
    }

    /** Reads the reason. */
    static String read(ProtobufReader source) {
      String why = "";
      for (int field; (field = source.next()) != 0; ) {
        if (field == WHY) {
          why = source.text();
        } else {
          source.skip();
        }
      }
      return why;
    }
  }
}
