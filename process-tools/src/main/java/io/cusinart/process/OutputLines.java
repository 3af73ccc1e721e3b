package io.cusinart.process;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The output of a process: its last lines, with listeners and waiting threads. Thread-safe.
 *
 * <p>There are two locks, always acquired in this order. {@code delivery} is held while listeners
 * run and ensures that each receives the lines in order, including those replayed to a new
 * listener. {@code state} guards the other fields and is never held while a listener runs, so
 * listeners may query the process.
 *
 * <p>The condition of a waiting thread is tested by the thread that adds the line. If the waiting
 * thread tested the lines itself, a line could already be dropped when the thread wakes up.
 */
final class OutputLines {

  /** Number of lines that are kept. */
  static final int MAX_LINES = 2_000;

  private final ReentrantLock delivery = new ReentrantLock();
  private final List<Consumer<String>> listeners = new ArrayList<>();

  private final ReentrantLock state = new ReentrantLock();
  private final Condition changed = state.newCondition();
  private final ArrayDeque<String> kept = new ArrayDeque<>();
  private final List<PendingLine> pending = new ArrayList<>();
  private long count;
  private boolean ended;

  private static final class PendingLine {
    private final Predicate<String> condition;
    private @Nullable String found;
    private @Nullable RuntimeException thrown;

    PendingLine(Predicate<String> condition) {
      this.condition = condition;
    }

    boolean done() {
      return found != null || thrown != null;
    }

    void test(String line) {
      if (done()) {
        return;
      }
      try {
        found = condition.test(line) ? line : null;
      } catch (RuntimeException e) { // from the caller's condition; rethrown on the waiting thread
        thrown = e;
      }
    }
  }

  void add(String line) {
    delivery.lock();
    try {
      keep(line);
      listeners.forEach(listener -> notify(listener, line));
    } finally {
      delivery.unlock();
    }
  }

  private void keep(String line) {
    state.lock();
    try {
      if (kept.size() == MAX_LINES) {
        kept.removeFirst();
      }
      kept.addLast(line);
      count++;
      pending.forEach(each -> each.test(line));
      if (pending.stream().anyMatch(PendingLine::done)) {
        changed.signalAll();
      }
    } finally {
      state.unlock();
    }
  }

  private static void notify(Consumer<String> listener, String line) {
    try {
      listener.accept(line);
    } catch (RuntimeException e) { // must not stop the reading thread, or the child would block
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  void listen(Consumer<String> listener) {
    delivery.lock();
    try {
      last(MAX_LINES).forEach(line -> notify(listener, line));
      listeners.add(listener);
    } finally {
      delivery.unlock();
    }
  }

  /** Marks the output as complete. Called when the exit status is known. */
  void end() {
    state.lock();
    try {
      ended = true;
      changed.signalAll();
    } finally {
      state.unlock();
    }
  }

  List<String> last(int max) {
    state.lock();
    try {
      return kept.stream().skip(Math.max(0, kept.size() - max)).toList();
    } finally {
      state.unlock();
    }
  }

  long count() {
    state.lock();
    try {
      return count;
    } finally {
      state.unlock();
    }
  }

  /**
   * Waits for the first line that satisfies the condition, among those kept and those to come.
   * Returns null at the end of the output or when the time is over. Blocks.
   */
  @Nullable String await(Predicate<String> condition, long nanos) throws InterruptedException {
    PendingLine line = new PendingLine(condition);
    state.lock();
    try {
      kept.forEach(line::test);
      pending.add(line);
      long remaining = nanos;
      while (!line.done() && !ended && remaining > 0) {
        remaining = changed.awaitNanos(remaining);
      }
      if (line.thrown != null) {
        throw line.thrown;
      }
      return line.found;
    } finally {
      pending.remove(line);
      state.unlock();
    }
  }

  /** Waits for the end of the output. Returns whether it came in time. Blocks. */
  boolean awaitEnd(long nanos) throws InterruptedException {
    state.lock();
    try {
      long remaining = nanos;
      while (!ended && remaining > 0) {
        remaining = changed.awaitNanos(remaining);
      }
      return ended;
    } finally {
      state.unlock();
    }
  }
}
