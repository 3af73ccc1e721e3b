package io.cusinart.core.protocol;

import io.cusinart.core.serialization.Payload;
import java.util.Collections;

/** Replaces results that are too large to be sent by an error. Stateless. */
public final class OversizedReply {

  private OversizedReply() {}

  /**
   * Returns the reply with {@code why} in place of each result, or the reply itself if it has none.
   * Small results in the same message as a large one are lost too; large results travel alone
   * unless the limit is very low.
   */
  public static Reply without(Reply reply, String why) {
    return switch (reply) {
      case Reply.Completed completed -> new Reply.Unusable(completed.key(), why);
      case Reply.Partial(AttemptKey key, Reply.Results results, Reply.Timing timing) ->
          new Reply.Partial(key, without(results, why), timing);
      case Reply.Finished done ->
          new Reply.Finished(done.key(), without(done.results(), why), done.timing(), done.load());
      case Reply.WithWrites both -> new Reply.WithWrites(without(both.reply(), why), both.writes());
      default -> reply;
    };
  }

  private static Reply.Results without(Reply.Results results, String why) {
    int count = results.count();
    // A BatchEncoder writes a missing value as a byte of 0.
    return new Reply.Results(
        results.first(),
        count,
        new Payload(new byte[count]),
        Collections.nCopies(count, new Reply.Flaw("", why, "")));
  }
}
