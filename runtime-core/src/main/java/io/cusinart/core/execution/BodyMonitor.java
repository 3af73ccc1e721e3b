package io.cusinart.core.execution;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/**
 * Watches what the bodies of a node wait for and leave behind, and warns their programs. {@link
 * #onAnswered} is thread-safe; the rest is used only by the sweep.
 */
final class BodyMonitor {

  /** Time for a child process to end after its task has stopped it. */
  private static final long EXIT_NANOS = 2_000_000_000L;

  private static final int MAX_WATCHED = 64;

  private record Cancelled(long program, String computation, List<Process> children, long nanos) {}

  private final Supplier<TaskScopes> scopes;
  private final ParkedBodies parked;
  private final BlockedBodies blocked = new BlockedBodies();
  private final BlockingQueue<Cancelled> cancelled = new LinkedBlockingQueue<>(MAX_WATCHED);

  BodyMonitor(PoolThreads threads, Supplier<TaskScopes> scopes) {
    this.scopes = scopes;
    this.parked = new ParkedBodies(threads, KernelThreads::cpuTimeOf);
  }

  /** Watches the child processes of an attempt if it was cancelled, unless too many are watched. */
  void onAnswered(TaskAttempt attempt) {
    if (attempt.cancelled() && !attempt.processes().isEmpty()) {
      var _ =
          cancelled.offer(
              new Cancelled(
                  attempt.program(), describe(attempt), attempt.processes(), System.nanoTime()));
    }
  }

  /** Sends the warnings that are due, and returns the state of the pool's parked bodies. */
  ParkedBodies.Result sweep(WorkerPool cpu, long nowNanos) {
    while (!cancelled.isEmpty() && nowNanos - cancelled.element().nanos() >= EXIT_NANOS) {
      Cancelled first = cancelled.remove();
      first.children().stream()
          .filter(Process::isAlive)
          .findFirst()
          .ifPresent(child -> warnOfChild(first, child));
    }
    List<RunningBody> bodies = cpu.bodies();
    if (cpu.capacity().idle() == 0) {
      blocked.inspect(bodies, nowNanos).forEach(this::warnOfBlocking);
    }
    return parked.inspect(bodies, nowNanos);
  }

  private void warnOfChild(Cancelled task, Process child) {
    scopes
        .get()
        .warnProgram(
            task.program(),
            "child-process",
            ("A cancelled task of [%s] has left its child process [%s] running until the program ends;"
                    + " destroy the process and its descendants in a finally block")
                .formatted(task.computation(), child.pid()));
  }

  private void warnOfBlocking(TaskAttempt attempt) {
    scopes
        .get()
        .warnProgram(
            attempt.program(),
            "blocking",
            ("Tasks of [%s] hold the threads of the cpu pool but use almost no CPU time; if they wait for"
                    + " I/O, wrap the computation in DistributedComputation.blocking(...) to run more of them at once")
                .formatted(describe(attempt)));
  }

  private static String describe(TaskAttempt attempt) {
    String name = attempt.computationName();
    int lambda = name.indexOf("$$Lambda");
    return lambda < 0 ? name : "a lambda in " + name.substring(0, lambda);
  }
}
