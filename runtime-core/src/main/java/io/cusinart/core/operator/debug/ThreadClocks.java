package io.cusinart.core.operator.debug;

import io.cusinart.core.operator.debug.ThreadTimeEvent.State;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the CPU times of the platform threads of this JVM. Not thread-safe. */
final class ThreadClocks {
  private record Reading(long totalNanos, State state) {
    static final Reading OF_NEW_THREAD = new Reading(0, State.PARKED);
  }

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private Map<Long, Reading> readings = Map.of();
  private long readNanos;

  /** Creates the clocks, whose first interval begins now. */
  ThreadClocks() {
    var _ = read();
  }

  /** Returns an event for each thread that has run since the last call. Stops no thread. */
  List<ThreadTimeEvent> read() {
    long now = System.nanoTime();
    var events = new ArrayList<ThreadTimeEvent>();
    var next = new HashMap<Long, Reading>();
    for (Thread thread : platformThreads()) {
      // It is negative if the thread has ended, or if a program has turned the clocks off.
      long total = threads.getThreadCpuTime(thread.threadId());
      Reading before = readings.getOrDefault(thread.threadId(), Reading.OF_NEW_THREAD);
      if (total > before.totalNanos()) {
        events.add(eventOf(thread, before, total, now - readNanos));
        next.put(thread.threadId(), new Reading(total, stateOf(thread)));
      } else {
        next.put(thread.threadId(), new Reading(before.totalNanos(), State.PARKED));
      }
    }
    readings = next;
    readNanos = now;
    return events;
  }

  private ThreadTimeEvent eventOf(
      Thread thread, Reading before, long totalNanos, long intervalNanos) {
    ThreadGroup group = thread.getThreadGroup();
    boolean carrier = group != null && group.getName().equals(ThreadTimeEvent.CARRIER_GROUP);
    var event = new ThreadTimeEvent();
    event.threadId = carrier ? ThreadTimeEvent.VIRTUAL_THREADS : thread.threadId();
    event.interval = intervalNanos;
    event.processorTime = totalNanos - before.totalNanos();
    event.state = before.state().name();
    return event;
  }

  private State stateOf(Thread thread) {
    ThreadInfo info = threads.getThreadInfo(thread.threadId());
    if (info != null && info.isInNative()) {
      return State.NATIVE;
    }
    // Unlike its ThreadInfo, a carrier is runnable while it carries a thread.
    return thread.getState() == Thread.State.RUNNABLE ? State.JAVA : State.PARKED;
  }

  private List<Thread> platformThreads() {
    ThreadGroup root = Objects.requireNonNull(Thread.currentThread().getThreadGroup());
    while (root.getParent() != null) {
      root = root.getParent();
    }
    // The spare room is for threads that start meanwhile.
    var all = new Thread[2 * threads.getThreadCount()];
    int count = root.enumerate(all);
    return Stream.of(all).limit(count).toList();
  }
}
