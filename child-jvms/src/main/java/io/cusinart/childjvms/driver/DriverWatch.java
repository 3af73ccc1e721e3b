package io.cusinart.childjvms.driver;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Halts a driver with its descendants when its {@link DriverLease} is over, or when its worker has
 * died. It uses no disk, which may hang. Stateless and thread-safe.
 */
public final class DriverWatch {

  private static final int EXIT_STATUS = 75;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private DriverWatch() {}

  /** Begins to watch the lease on the standard input, which is empty afterwards. */
  public static void start(PrintWriter err) {
    var pipe = new LeasePipe();
    if (pipe.readEndMillis() == 0) {
      err.println(
          "cusinart submit: the worker has sent no lease or has ended it; restart the worker if its jars have been replaced");
    }
    haltIfOver(pipe);
    Thread.ofPlatform().daemon().name("cusinart-lease-watch").start(() -> watch(pipe));
  }

  private static void watch(LeasePipe pipe) {
    while (true) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      // A program may interrupt all threads of its group, which would end every wait at once.
      boolean _ = Thread.interrupted();
      haltIfOver(pipe);
    }
  }

  /** Shutdown hooks do not run, because the next attempt may have started already. */
  private static void haltIfOver(LeasePipe pipe) {
    // The clock is read first, so that the renewals during a pause of this process count.
    if (System.currentTimeMillis() >= pipe.readEndMillis()) {
      try {
        killDescendants();
      } finally {
        Runtime.getRuntime().halt(EXIT_STATUS);
      }
    }
  }

  static void killDescendants() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
