package io.cusinart.core.submission;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one job, which share a flow in the submitter's queue. The time for which they are
 * held there does not count towards their timeout. Thread-safe.
 */
public final class TaskGroup {

  /** The size of the unread outcomes of a stream at which its job pauses. */
  private static final long MAX_UNREAD_BYTES = 16L << 20;

  /** The call that has started a job. */
  public enum Kind {
    /** A {@code map}, whose inputs start in order. */
    MAP,
    /** A {@code mapAll}, whose longest inputs start first. */
    MAP_ALL,
    /** A {@code stream}, which pauses while its caller has not read many results. */
    STREAM,
    /** An executor service, whose tasks are unrelated. */
    EXECUTOR,
    /** The calls of {@code submitShared}, whose tasks are unrelated. */
    SHARED
  }

  /** Number of results that workers have read from the result store. */
  final AtomicLong reused = new AtomicLong();

  /** True once an input of this job is known to end JVMs, so that the rest runs in child JVMs. */
  volatile boolean crashes;

  /** Null until a worker returns a task for lack of a copy of its captures. */
  volatile @Nullable CopyCredits copyCredits;

  private final Kind kind;
  private final AtomicLong receivedBytes = new AtomicLong();
  private final AtomicLong largestResultBytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicBoolean stalled = new AtomicBoolean();
  private final AtomicInteger unsent = new AtomicInteger();
  private final AtomicReference<@Nullable Runnable> onSent = new AtomicReference<>();
  private volatile long latestResultBytes;
  private volatile long storedBytes;
  private volatile boolean dispatched;
  private volatile boolean hasResult;

  /** Creates a group without tasks. */
  public TaskGroup(Kind kind) {
    this.kind = kind;
  }

  /** Returns the call that has started the job. */
  public Kind kind() {
    return kind;
  }

  synchronized CopyCredits requireCopyCredits() {
    CopyCredits credits = copyCredits;
    if (credits == null) {
      credits = new CopyCredits();
      copyCredits = credits;
    }
    return credits;
  }

  /** Changes the number of held tasks that have never been sent. */
  void addUnsent(int change) {
    unsent.addAndGet(change);
    if (change < 0 && onSent.get() != null) {
      Runnable action = onSent.getAndSet(null);
      if (action != null) {
        action.run();
      }
    }
  }

  /**
   * Tests if fewer tasks than this are held and have never been sent. If not, {@code wake} is run
   * once when that may have changed; it must not block.
   */
  public boolean hasFewerUnsent(int limit, Runnable wake) {
    if (unsent.get() < limit) {
      return true;
    }
    onSent.set(wake);
    return unsent.get() < limit;
  }

  boolean hasUnsentTasks() {
    return unsent.get() > 0;
  }

  void recordDispatch() {
    dispatched = true;
  }

  /** Records that an input has timed out without a worker, so that later ones do not wait again. */
  void recordNoWorker() {
    dispatched = false;
  }

  /** Returns whether a map has had a worker, so that it waits if all its workers are gone. */
  boolean isUnderWay() {
    return dispatched && isMap();
  }

  /** Returns whether all tasks have the same computation. */
  boolean isMap() {
    return kind != Kind.EXECUTOR && kind != Kind.SHARED;
  }

  /** Records that a task has stalled. Returns whether it is the first input of a map that has. */
  boolean recordStall() {
    return isMap() && !stalled.getAndSet(true);
  }

  /** Returns the number of results that workers have read from the result store. */
  public long reusedResults() {
    return reused.get();
  }

  void recordReceived(int results, long bytes) {
    latestResultBytes = bytes / results;
    if (kind == Kind.MAP_ALL) {
      receivedBytes.addAndGet(bytes);
      largestResultBytes.accumulateAndGet(bytes / results, Math::max);
    }
  }

  /** Returns the encoded size of the results that a {@code mapAll} has received. */
  public long receivedBytes() {
    return receivedBytes.get();
  }

  /** Returns the encoded size of the largest result of a {@code mapAll}; batches count by mean. */
  public long largestResultBytes() {
    return largestResultBytes.get();
  }

  /** Returns the mean encoded size of the results in the latest reply, or 0. */
  public long latestResultBytes() {
    return latestResultBytes;
  }

  /** Records the size of a result that stays on its worker. */
  public void recordStored(long bytes) {
    storedBytes = bytes;
  }

  /** Returns the size of the latest result that has stayed on its worker, or 0. */
  long storedBytes() {
    return storedBytes;
  }

  void recordResult(long bytes) {
    if (kind == Kind.STREAM) {
      unreadBytes.addAndGet(bytes);
      hasResult = true;
    }
  }

  /**
   * Tests if this is a stream without a result so far. It sends single inputs, one for each thread,
   * because its results may be larger than those of earlier jobs with the same computation.
   */
  public boolean awaitsFirstResult() {
    return kind == Kind.STREAM && !hasResult;
  }

  boolean isPaused() {
    return unreadBytes.get() > MAX_UNREAD_BYTES;
  }

  /** Records that the caller has read all results. Returns whether that has ended a pause. */
  public boolean resultsRead() {
    return unreadBytes.getAndSet(0) > MAX_UNREAD_BYTES;
  }
}
