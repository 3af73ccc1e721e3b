package io.cusinart.cli.submit;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs a program until all its non-daemon threads have ended, as the Java launcher does (JLS 12.8).
 * The runtime's threads do not count, so a program that leaves its client open still exits.
 */
final class ProgramThreads {
  private static final Duration NOTICE_DELAY = Duration.ofSeconds(10);

  private ProgramThreads() {}

  /**
   * Calls {@code main} on a new thread of that name, which ends with the call, because other
   * threads may join it. Blocks.
   *
   * @return the exit status that {@code main} has returned
   */
  static int run(Callable<Integer> main, PrintWriter err) throws InterruptedException {
    Set<Thread> earlier = Thread.getAllStackTraces().keySet();
    var status = new FutureTask<>(main);
    Thread.currentThread().setName("cusinart-submit");
    join(Thread.ofPlatform().name("main").daemon(false).start(status));
    awaitOthers(earlier, err);
    try {
      return status.get();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    }
  }

  private static void awaitOthers(Set<Thread> earlier, PrintWriter err) {
    long noticeNanos = System.nanoTime() + NOTICE_DELAY.toNanos();
    boolean noticed = false;
    for (List<Thread> left = remaining(earlier); !left.isEmpty(); left = remaining(earlier)) {
      if (!noticed && System.nanoTime() - noticeNanos >= 0) {
        noticed = true;
        err.printf(
            "cusinart submit: main has ended; the program exits when its %s non-daemon threads end, such as [%s]%n",
            left.size(), left.getFirst().getName());
      }
      join(left.getFirst(), NOTICE_DELAY);
    }
  }

  private static void join(Thread thread) {
    while (thread.isAlive()) {
      join(thread, NOTICE_DELAY);
    }
  }

  private static void join(Thread thread, Duration timeout) {
    try {
      var _ = thread.join(timeout);
    } catch (InterruptedException _) {
      // A program may interrupt all threads of its group, which does not end it.
    }
  }

  private static List<Thread> remaining(Set<Thread> earlier) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(each -> !each.isDaemon() && !earlier.contains(each) && !isOfRuntime(each))
        .toList();
  }

  /**
   * Recognizes the runtime's threads by their name, and those of its libraries by their class
   * (Netty) or their handler (Pekko). A program's copy of these libraries has another class loader.
   */
  private static boolean isOfRuntime(Thread thread) {
    Thread.UncaughtExceptionHandler handler = thread.getUncaughtExceptionHandler();
    return thread.getName().startsWith("cusinart-")
        || isOfRuntime(thread.getClass())
        || (handler != null && isOfRuntime(handler.getClass()));
  }

  private static boolean isOfRuntime(Class<?> type) {
    return ProgramThreads.class.getClassLoader().equals(type.getClassLoader());
  }
}
