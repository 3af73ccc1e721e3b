package io.cusinart.cli.node;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Exits the process when one of the node's own threads dies of an {@link OutOfMemoryError}. Errors
 * in task code are caught and never get here. Thread-safe.
 */
final class FatalErrorHandler implements Thread.UncaughtExceptionHandler {

  // Fields, because even the first use of a string literal allocates.
  private final String threadPrefix;
  private final byte[] message;
  private final PrintStream err = System.err;
  private final Runtime runtime = Runtime.getRuntime();
  private final Class<?> fatalType = OutOfMemoryError.class;
  private final int exitStatus;

  FatalErrorHandler(String node, int exitStatus) {
    this.threadPrefix = "cusinart-";
    this.exitStatus = exitStatus;
    this.message =
        String.format(
                Locale.ROOT,
                "node %s exits after an OutOfMemoryError with a heap of %d MiB; raise the heap with `up --heap` or -Xmx, or use less memory; `submit --isolate` gives tasks heaps of their own%n",
                node,
                runtime.maxMemory() >> 20)
            .getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void uncaughtException(Thread thread, Throwable thrown) {
    boolean fatal = fatalType.isInstance(thrown) && thread.getName().startsWith(threadPrefix);
    try {
      if (fatal) {
        err.write(message, 0, message.length);
        err.flush();
      }
      err.print("Exception in thread \"" + thread.getName() + "\" ");
      thrown.printStackTrace(err);
    } finally {
      if (fatal) {
        runtime.halt(exitStatus);
      }
    }
  }
}
