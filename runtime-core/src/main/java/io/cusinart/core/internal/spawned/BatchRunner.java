package io.cusinart.core.internal.spawned;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs each numbered batch once, and repeats its answer for its copies. Thread-safe. */
final class BatchRunner {

  /** The pairs of a node and an actor whose last answers are kept for repeated batches. */
  private static final int MAX_CALLERS = 100_000;

  /** The answers may take this fraction of the heap. */
  private static final int HEAP_DIVISOR = 16;

  /** The calls of a batch. */
  interface Calls {
    /**
     * Runs them.
     *
     * @throws InterruptedException if none has started
     */
    Results run() throws InterruptedException;
  }

  private final ReplyCache cache;

  BatchRunner(long heapBytes) {
    this.cache = new ReplyCache(MAX_CALLERS, heapBytes / HEAP_DIVISOR);
  }

  /** Returns the answer to a batch. Waits for an earlier batch or copy of the same caller. */
  Answer run(NumberedCalls batch, long program, TaskContext task, Calls calls)
      throws InterruptedException {
    long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    ReplyCache.Caller caller = cache.acquire(batch, program, nowMillis);
    try {
      BodyThreads.lockWithoutSlot(caller.lock);
      try {
        Optional<Answer> known = cache.begin(caller, batch);
        return known.isPresent() ? known.get() : runOnce(caller, task, calls);
      } finally {
        caller.lock.unlock();
      }
    } finally {
      cache.release(caller);
    }
  }

  private Answer runOnce(ReplyCache.Caller caller, TaskContext task, Calls calls) {
    Answer answer;
    try {
      answer = Answer.of(calls.run(), task.cancelled());
    } catch (InterruptedException _) {
      answer = Answer.NOT_STARTED;
    }
    cache.record(caller, answer);
    return answer;
  }

  void endProgram(long program) {
    cache.endProgram(program);
  }
}
