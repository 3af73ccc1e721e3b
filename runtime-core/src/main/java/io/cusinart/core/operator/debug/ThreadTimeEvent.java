package io.cusinart.core.operator.debug;

import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/**
 * A periodic event with the CPU time of a thread, by which its samples are weighted. The JDK's own
 * event for that has only percentages, and does not tell Java from native code.
 */
@Name(ThreadTimeEvent.NAME)
@StackTrace(false)
public final class ThreadTimeEvent extends Event {
  /** The name of the event in a recording. */
  public static final String NAME = "cusinart.ThreadTime";

  /** The id that stands for all virtual threads, whose time only their carriers have. */
  public static final long VIRTUAL_THREADS = 0;

  /** The name of the JDK's group of the threads that carry virtual ones. */
  public static final String CARRIER_GROUP = "CarrierThreads";

  /**
   * The activity of a thread at the start of the interval. That at its end would be biased: a loop
   * without a safepoint can hold up the reading, which then always finds the code behind the loop.
   */
  public enum State {
    JAVA,
    NATIVE,
    PARKED
  }

  /** Identifies the recording, because concurrent ones get each other's events. */
  int recording;

  long threadId;

  /** The length of the interval, which ends with this event. */
  @Timespan long interval;

  @Timespan long processorTime;

  /** The name of a {@link State}. */
  String state = "";
}
