package io.cusinart.state.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The numbered changes of this replica that have not been sent to all other workers. Thread-safe.
 *
 * <p>Changes collect in their slots until they are sealed, and then share the next number. A number
 * whose deltas are not in the log is a gap, which a receiver closes by comparing all buckets.
 *
 * <p>Nothing is encoded or joined under a lock of the log, so an event loop may seal and read it.
 */
final class ChangeLog {

  /** The size at which the oldest entries are dropped. */
  static final int MAX_BYTES = 8 << 20;

  /** The memory of a delta beside its encoded bytes. */
  private static final int DELTA_BYTES = 100;

  /**
   * Has all deltas with a number above {@code after} and at most {@code upTo}, and maybe earlier
   * ones.
   */
  record Span(long after, long upTo, List<LoggedDelta> deltas) {
    long bytes() {
      long sum = 0;
      for (LoggedDelta delta : deltas) {
        sum += delta.bytes() + DELTA_BYTES;
      }
      return sum;
    }
  }

  /** Guards the next three fields, and may be taken while a slot commits a change. */
  private final Object updates = new Object();

  private List<BucketSlot> changed = new ArrayList<>();
  private long sealed;
  private volatile long lastChange;

  private final AtomicLong lastLocalWrite = new AtomicLong();
  private final Deque<Span> entries = new ArrayDeque<>();
  private long bytes;
  private long lastGap;
  private volatile long dropped;
  private volatile long encoded;
  private volatile Runnable listener = () -> {};

  /**
   * Creates an empty log.
   *
   * @param first the number of the initial content; above the numbers of earlier replicas in the
   *     same incarnation
   */
  ChangeLog(long first) {
    this.sealed = first;
  }

  /** Sets the action that runs when there is more to send. It must not block. */
  void setListener(Runnable next) {
    listener = next;
  }

  long lastChange() {
    return lastChange;
  }

  /** Returns a number that covers the writes for which no other worker had to answer. */
  long lastLocalWrite() {
    return lastLocalWrite.get();
  }

  /** Records that the changes so far include a write at the level {@code local}. */
  void markLocalWrite() {
    if (lastLocalWrite.get() < lastChange) {
      lastLocalWrite.accumulateAndGet(lastChange, Math::max);
    }
  }

  /** Records that a slot has got its first unsent change. */
  void add(BucketSlot slot) {
    synchronized (updates) {
      changed.add(slot);
      lastChange = sealed + 1;
    }
    listener.run();
  }

  private List<BucketSlot> takeChanged(boolean always) {
    synchronized (updates) {
      List<BucketSlot> taken = changed;
      changed = new ArrayList<>();
      if (always || !taken.isEmpty()) {
        sealed++;
        lastChange = sealed;
      }
      return taken;
    }
  }

  /** Moves the unsent changes into the log, and returns the latest number. */
  synchronized long seal() {
    return seal(false);
  }

  private long seal(boolean always) {
    List<BucketSlot> slots = takeChanged(always);
    var deltas = new ArrayList<LoggedDelta>();
    long size = 0;
    for (BucketSlot slot : slots) {
      var delta = new LoggedDelta(slot.id().ordinal(), slot.takeUnsent());
      deltas.add(delta);
      size += delta.bytes() > PeerWire.PART_BYTES ? MAX_BYTES + 1 : delta.bytes();
    }
    if (size > MAX_BYTES) {
      dropAll();
    } else if (!deltas.isEmpty()) {
      entries.add(new Span(sealed - 1, sealed, deltas));
      bytes += entries.getLast().bytes();
      trim(0);
    }
    return sealed;
  }

  /** Encodes the sealed deltas, so that those for a silent worker take little memory. */
  void encode() {
    Span span = since(encoded);
    span.deltas().forEach(LoggedDelta::encode);
    encoded = span.upTo();
  }

  /**
   * Returns a new number that is a gap: a worker that confirms it has all that this replica has.
   * The earlier deltas are still sent, so that no write waits for the repair.
   */
  synchronized long addGap() {
    lastGap = seal(true);
    listener.run();
    return lastGap;
  }

  /** Drops all changes without encoding them, because there is no other worker. */
  synchronized void discard() {
    takeChanged(false).forEach(BucketSlot::takeUnsent);
    dropAll();
  }

  private void dropAll() {
    trim(sealed);
    dropped = sealed;
  }

  /** Returns the highest number whose deltas are no longer in the log, or never were. */
  long dropped() {
    return dropped;
  }

  /** Drops the entries up to a number, and those that exceed the size limit. */
  synchronized void trim(long upTo) {
    while (!entries.isEmpty() && (entries.getFirst().upTo() <= upTo || bytes > MAX_BYTES)) {
      dropped = entries.getFirst().upTo();
      bytes -= entries.removeFirst().bytes();
    }
  }

  /** Returns the logged deltas after a number, in a span that begins after the last gap. */
  synchronized Span since(long number) {
    long after = sealed;
    var deltas = new ArrayList<LoggedDelta>();
    for (Span entry : entries.reversed()) {
      if (entry.upTo() <= number) {
        break;
      }
      after = Math.max(lastGap, entry.after());
      deltas.addAll(entry.deltas().reversed());
    }
    return new Span(after, sealed, deltas.reversed());
  }
}
