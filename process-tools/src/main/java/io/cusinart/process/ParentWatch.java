package io.cusinart.process;

import java.io.File;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends a child process when its parent has ended. For parents that are killed with SIGKILL and
 * cannot end their children themselves. Stateless and thread-safe.
 */
public final class ParentWatch {

  /** System property with the parent's process id. */
  public static final String PARENT_PID = "cusinart.parent.pid";

  /** Exit status of a child whose parent has ended. */
  public static final int EXIT_STATUS = 75;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private ParentWatch() {}

  /**
   * Halts this JVM with {@link #EXIT_STATUS} within a few seconds after the process of {@link
   * #PARENT_PID} has ended. Does nothing without that property, so every main method may call it.
   * Returns immediately. Shutdown hooks do not run, because they could wait for the parent.
   *
   * @throws IllegalArgumentException if the property is not a number
   */
  public static void exitWithParent() {
    String pid = System.getProperty(PARENT_PID);
    if (pid == null) {
      return;
    }
    ProcessHandle.of(parse(pid)).ifPresentOrElse(ParentWatch::watch, ParentWatch::halt);
  }

  // ProcessHandle.onExit needs a thread of the common pool, all of which a program may keep busy.
  private static void watch(ProcessHandle parent) {
    var folder = new File("/proc/" + parent.pid());
    Thread.ofPlatform()
        .daemon()
        .name("cusinart-parent-watch")
        .start(() -> {
          // On Linux, isAlive opens a file, and is false if this process has no free descriptor.
          while (parent.isAlive() || folder.exists()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            // A program may interrupt all threads of its group, which would end every wait at once.
            boolean _ = Thread.interrupted();
          }
          halt();
        });
  }

  private static long parse(String pid) {
    try {
      return Long.parseLong(pid);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "%s must be a process id but is [%s]".formatted(PARENT_PID, pid), e);
    }
  }

  private static void halt() {
    Runtime.getRuntime().halt(EXIT_STATUS);
  }
}
