package io.cusinart.core.internal.spawned;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ReplyCacheTest {
  private static final UUID ACTOR = new UUID(0, 1);
  private static final long PROGRAM = 5;
  private static final long TIMEOUT_MILLIS = 1_000;

  private final Map<Long, List<Long>> ran = new HashMap<>();

  private static NumberedCalls batch(long caller, long number, boolean repeated) {
    return new NumberedCalls(
        ACTOR, "", 1, caller, number, repeated, TIMEOUT_MILLIS, List.of(new byte[1]));
  }

  /** Delivers a batch. Its answer has 100 bytes, and its number in place of the incarnation. */
  private Answer deliver(ReplyCache cache, NumberedCalls batch, long nowMillis) {
    ReplyCache.Caller caller = cache.acquire(batch, PROGRAM, nowMillis);
    Answer answer =
        cache
            .begin(caller, batch)
            .orElseGet(() -> {
              ran.computeIfAbsent(batch.caller(), _ -> new ArrayList<>()).add(batch.number());
              var fresh = new Answer(batch.number(), List.of(new byte[100]), null, false, false);
              cache.record(caller, fresh);
              return fresh;
            });
    cache.release(caller);
    return answer;
  }

  @Test
  void eachBatchRunsOnceAndInOrderWhenMessagesAreLostOrLate() {
    Random random = TestSeed.random(TestSeed.get());
    var cache = new ReplyCache(10, 1 << 20);
    var network = new ArrayList<NumberedCalls>();
    long[] answered = new long[3];
    for (int step = 0; step < 20_000; step++) {
      int sender = random.nextInt(answered.length);
      network.add(batch(sender, answered[sender] + 1, true));
      if (network.size() > 20) {
        NumberedCalls copy = network.remove(random.nextInt(network.size()));
        int caller = (int) copy.caller();
        if (random.nextInt(4) > 0) {
          Answer answer = deliver(cache, copy, step);
          if (random.nextBoolean() && copy.number() == answered[caller] + 1) {
            assertThat(answer.incarnation()).isEqualTo(++answered[caller]);
          }
        }
      }
    }

    assertThat(ran)
        .hasSize(3)
        .allSatisfy((caller, numbers) ->
            assertThat(numbers)
                .isSorted()
                .doesNotHaveDuplicates()
                .contains(answered[caller.intValue()])
                .hasSize(numbers.getLast().intValue()));
  }

  @Test
  void questionKeepsItsBatchFromStartingLater() {
    var cache = new ReplyCache(10, 1 << 20);
    var question = new NumberedCalls(ACTOR, "", 1, 1, 1, true, TIMEOUT_MILLIS, List.of());

    assertThat(deliver(cache, question, 0)).isEqualTo(Answer.NOT_STARTED);
    assertThat(deliver(cache, batch(1, 1, false), 0)).isEqualTo(Answer.NOT_STARTED);
    assertThat(ran).isEmpty();
  }

  @Test
  void copyDoesNotRunAgainAfterTheLimitsHaveRemovedItsAnswerOrCaller() {
    for (ReplyCache cache : List.of(new ReplyCache(10, 200), new ReplyCache(1, 1 << 20))) {
      ran.clear();
      var _ = deliver(cache, batch(1, 1, false), 0);
      var _ = deliver(cache, batch(2, 1, false), 0);

      assertThat(deliver(cache, batch(1, 1, true), 0).forgotten()).isTrue();
      assertThat(deliver(cache, batch(1, 2, false), 0).count()).isOne();
      assertThat(ran.get(1L)).containsExactly(1L, 2L);
    }
  }

  @Test
  void callersAreRemovedWhenTheyCanSendNoCopyOrTheirProgramEnds() {
    var cache = new ReplyCache(10, 1 << 20);
    var _ = deliver(cache, batch(1, 1, false), 0);
    var _ = deliver(cache, batch(2, 1, false), 100_000);
    assertThat(cache.countCallers()).isOne();

    cache.endProgram(PROGRAM);
    assertThat(cache.countCallers()).isZero();
  }
}
