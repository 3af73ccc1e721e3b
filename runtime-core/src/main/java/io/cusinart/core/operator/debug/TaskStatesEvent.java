package io.cusinart.core.operator.debug;

import io.cusinart.core.execution.RunningAttempt;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.List;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/**
 * A periodic event with the numbers of tasks by state. The JDK's own events cannot give the share
 * of waiting: they omit waits that outlast the recording, and virtual threads that park.
 */
@Name(TaskStatesEvent.NAME)
@StackTrace(false)
public final class TaskStatesEvent extends Event {
  /** The name of the event in a recording. */
  public static final String NAME = "cusinart.TaskStates";

  int running;
  int waiting;
  int isolated;

  static TaskStatesEvent of(List<RunningAttempt> attempts) {
    var event = new TaskStatesEvent();
    attempts.forEach(each -> each.thread().ifPresent(thread -> event.count(each, thread)));
    return event;
  }

  private void count(RunningAttempt attempt, Thread thread) {
    if (attempt.usesChildJvm()) {
      isolated++;
    } else if (thread.getState() != Thread.State.RUNNABLE || waitsForSocket(thread)) {
      waiting++;
    } else {
      running++;
    }
  }

  /** A platform thread stays runnable in a system call, whereas a virtual one parks. */
  private static boolean waitsForSocket(Thread thread) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
    return info != null
        && info.isInNative()
        && Arrays.stream(thread.getStackTrace())
            .limit(1)
            .anyMatch(frame -> isNetworkClass(frame.getClassName()));
  }

  /** Tests if the native methods of a class wait for the network rather than compute. */
  public static boolean isNetworkClass(String name) {
    return (name.startsWith("sun.nio.ch.") && !name.contains("File"))
        || name.startsWith("io.netty.channel.");
  }
}
