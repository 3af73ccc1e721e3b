package io.cusinart.childjvms.driver;

import io.cusinart.core.support.exit.ChildProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** The child JVM that runs the {@code main} of a program. Thread-safe. */
final class DriverProcess {

  /** Processes that the program has started may keep its pipes open after its exit. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration DESCENDANTS_INTERVAL = Duration.ofSeconds(1);

  private final Process process;

  /** The descendants when they were last listed, which is impossible after the exit. */
  private volatile List<ProcessHandle> descendants = List.of();

  private volatile long graceEndNanos = System.nanoTime();

  /**
   * Starts the process, sends it its lease, and copies its output.
   *
   * @param onExit receives the exit status once the output is complete
   */
  DriverProcess(ProcessBuilder command, DriverLease lease, DriverOutput output, IntConsumer onExit)
      throws IOException {
    Process started = command.start();
    this.process = started;
    Thread.Builder threads = Thread.ofPlatform().daemon().name("cusinart-driver-" + started.pid());
    threads.start(() -> lease.sendTo(started.getOutputStream()));
    List<Thread> readers =
        List.of(
            threads.start(() -> copy(started.getInputStream(), false, output)),
            threads.start(() -> copy(started.getErrorStream(), true, output)));
    threads.start(() -> onExit.accept(awaitExit(readers, output)));
  }

  private static void copy(InputStream pipe, boolean stderr, DriverOutput output) {
    byte[] buffer = new byte[DriverOutput.MAX_FRAME_BYTES];
    try (pipe) {
      for (int length; (length = pipe.read(buffer)) > 0; ) {
        output.append(stderr, buffer, length);
      }
    } catch (IOException | InterruptedException _) {
      // A broken pipe is the end of the output.
    }
  }

  private int awaitExit(List<Thread> readers, DriverOutput output) {
    while (true) {
      try {
        while (!process.waitFor(DESCENDANTS_INTERVAL)) {
          List<ProcessHandle> found = ChildProcesses.descendantsOf(process.toHandle());
          if (process.isAlive()) {
            descendants = found;
          }
        }
        output.onExit();
        for (Thread reader : readers) {
          var _ = reader.join(DRAIN_TIMEOUT);
        }
        return process.exitValue();
      } catch (InterruptedException _) {
        // This thread has no other purpose, and ends with the process.
      }
    }
  }

  /**
   * Sends SIGTERM to the process and its descendants, and SIGKILL to those that are left after the
   * grace period. Does not block.
   */
  void stop(Duration grace) {
    graceEndNanos = System.nanoTime() + grace.toNanos();
    List<ProcessHandle> family = family().toList();
    family.forEach(ProcessHandle::destroy);
    CompletableFuture.delayedExecutor(
            grace.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
        .execute(
            () -> Stream.concat(family.stream(), family()).forEach(ProcessHandle::destroyForcibly));
  }

  /** Returns the known descendants that have outlived the process, with their own. */
  List<ProcessHandle> orphans() {
    return descendants.stream()
        .filter(ProcessHandle::isAlive)
        .flatMap(
            each -> Stream.concat(Stream.of(each), ChildProcesses.descendantsOf(each).stream()))
        .toList();
  }

  /** Kills the orphans, after the rest of the grace period of a {@link #stop}. Blocks. */
  void killOrphans() {
    List<ProcessHandle> orphans = orphans();
    CompletableFuture.allOf(
            orphans.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, graceEndNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
        .join();
    orphans.forEach(ProcessHandle::destroyForcibly);
  }

  /** Handles are used because {@link Process#destroy} would close the pipes. */
  private Stream<ProcessHandle> family() {
    return process.isAlive()
        ? Stream.concat(
            Stream.of(process.toHandle()),
            ChildProcesses.descendantsOf(process.toHandle()).stream())
        : Stream.empty();
  }
}
