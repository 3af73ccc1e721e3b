package io.cusinart.core.internal.spawned;

import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The number and the answer of each caller's last batch on a worker, by which no batch runs twice
 * or after a later one. Uses no clock or thread. Thread-safe.
 *
 * <p>A caller is kept until it can send no further copy. Beyond the limits, the oldest answers and
 * callers go earlier, and a copy that may concern them is answered as forgotten.
 */
final class ReplyCache {
  /** The time that a copy may spend in the network and in queues. */
  private static final long TRANSIT_MILLIS = 60_000;

  private static final int BYTES_PER_VALUE = 32;

  /** One proxy. Its batches take turns at {@link #lock}; the cache guards the other fields. */
  static final class Caller {
    final ReentrantLock lock = new ReentrantLock();
    private final long program;
    private long number;
    private Answer answer = Answer.FORGOTTEN;
    private long bytes;
    private long expiryMillis;
    private int users;

    private Caller(long program) {
      this.program = program;
    }
  }

  private final int maxCallers;
  private final long maxBytes;

  // Both begin with the one that was used least recently.
  private final Map<Long, Caller> callers = new LinkedHashMap<>(16, 0.75f, true);
  private final SequencedSet<Caller> withAnswers = new LinkedHashSet<>();

  private long bytes;

  /** The time until which a caller that was removed may still send a copy. */
  private long unsureUntilMillis = Long.MIN_VALUE;

  ReplyCache(int maxCallers, long maxBytes) {
    this.maxCallers = maxCallers;
    this.maxBytes = maxBytes;
  }

  /** Returns the caller of a batch, which is kept until {@link #release}. */
  synchronized Caller acquire(NumberedCalls batch, long program, long nowMillis) {
    Caller caller = callers.get(batch.caller());
    if (caller == null) {
      caller = new Caller(program);
      caller.number = batch.repeated() && nowMillis < unsureUntilMillis ? batch.number() : 0;
      callers.put(batch.caller(), caller);
    }
    caller.users++;
    caller.expiryMillis = nowMillis + 2 * batch.timeoutMillis() + TRANSIT_MILLIS;
    removeOldCallers(nowMillis);
    return caller;
  }

  /**
   * Returns the answer to a batch that must not run. Otherwise the batch counts as started, and its
   * answer is forgotten until {@link #record}. The thread must hold the caller's lock.
   */
  synchronized Optional<Answer> begin(Caller caller, NumberedCalls batch) {
    if (batch.number() <= caller.number) {
      return Optional.of(batch.number() == caller.number ? caller.answer : Answer.FORGOTTEN);
    }
    caller.number = batch.number();
    forgetAnswer(caller);
    if (batch.calls().isEmpty()) {
      caller.answer = Answer.NOT_STARTED;
      return Optional.of(caller.answer);
    }
    return Optional.empty();
  }

  /** Keeps the answer to the caller's last batch, even if it alone exceeds the limit. */
  synchronized void record(Caller caller, Answer answer) {
    caller.answer = answer;
    caller.bytes = sizeOf(answer.failure());
    for (byte[] value : answer.values()) {
      caller.bytes += value.length + BYTES_PER_VALUE;
    }
    bytes += caller.bytes;
    withAnswers.add(caller);
    while (bytes > maxBytes && withAnswers.size() > 1) {
      forgetAnswer(withAnswers.getFirst());
    }
  }

  private static long sizeOf(ActorTask.@Nullable Failure failure) {
    if (failure == null) {
      return 0;
    }
    byte[] exceptions = failure.exceptions();
    return 2L * (failure.message().length() + failure.stack().length())
        + (exceptions == null ? 0 : exceptions.length);
  }

  synchronized void release(Caller caller) {
    caller.users--;
  }

  /** Removes the callers of a program's actors, which have ended. */
  synchronized void endProgram(long program) {
    for (Iterator<Caller> all = callers.values().iterator(); all.hasNext(); ) {
      Caller caller = all.next();
      if (caller.program == program) {
        forgetAnswer(caller);
        all.remove();
      }
    }
  }

  private void removeOldCallers(long nowMillis) {
    for (Iterator<Caller> all = callers.values().iterator(); all.hasNext(); ) {
      Caller caller = all.next();
      if (callers.size() <= maxCallers && caller.expiryMillis > nowMillis) {
        return;
      }
      if (caller.users == 0) {
        unsureUntilMillis = Math.max(unsureUntilMillis, caller.expiryMillis);
        forgetAnswer(caller);
        all.remove();
      }
    }
  }

  private void forgetAnswer(Caller caller) {
    withAnswers.remove(caller);
    bytes -= caller.bytes;
    caller.bytes = 0;
    caller.answer = Answer.FORGOTTEN;
  }

  synchronized int countCallers() {
    return callers.size();
  }
}
