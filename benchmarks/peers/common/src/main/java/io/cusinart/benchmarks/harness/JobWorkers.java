package io.cusinart.benchmarks.harness;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets the driver remove workers from the cluster and add them again, through files in the parent
 * of their directories. The JVMs of the other systems keep running, so that their jobs do not
 * compete with three cold starts for the CPU. Immutable.
 *
 * @param address the address of the driver, or of the worker that is served
 */
public record JobWorkers(MemberAddress address) {

  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /**
   * A worker that has joined the cluster.
   *
   * @param pid the id of its process
   * @param node leaves the cluster when it is closed
   */
  public record Joined(long pid, Closeable node) {}

  /** Runs a worker in this JVM until the process is killed. */
  void serve(JobPeer peer) throws IOException, InterruptedException {
    System.setProperty(Job.WORKER, Integer.toString(address.index()));
    serve(() -> new Joined(ProcessHandle.current().pid(), peer.startWorker(address)));
  }

  /**
   * Starts and stops a worker as the driver asks, until the calling thread is interrupted.
   *
   * @param start starts the worker, and waits until it has joined
   */
  public void serve(Supplier<Joined> start) throws IOException, InterruptedException {
    awaitStarted(address.index() - 1);
    while (true) {
      Joined worker = start.get();
      try (var _ = worker.node()) {
        Files.writeString(marker("pid", address.index()), Long.toString(worker.pid()));
        Files.write(marker("started", address.index()), List.of());
        while (address.index() == 1 || !Files.exists(leaveRequest())) {
          Thread.sleep(POLL);
        }
      }
      Path left = Files.write(marker("left", address.index()), List.of());
      while (Files.exists(leaveRequest())) {
        Thread.sleep(POLL);
      }
      Files.delete(left);
    }
  }

  /**
   * Waits until the first {@code count} workers have started. Nodes start one at a time, because
   * concurrent cold starts on few cores can delay heartbeats until members are removed.
   */
  public void awaitStarted(int count) throws InterruptedException {
    for (int worker = 1; worker <= count; worker++) {
      Path started = marker("started", worker);
      await("worker " + worker + " to start", () -> Files.exists(started));
    }
  }

  /** Returns the id of the last worker's current process. */
  long lastPid() throws IOException {
    return Long.parseLong(Files.readString(marker("pid", address.members())));
  }

  /** Kills the last worker, which no longer counts as started. */
  void killLast() throws IOException {
    Files.delete(marker("started", address.members()));
    if (!ProcessHandle.of(lastPid()).map(ProcessHandle::destroyForcibly).orElse(false)) {
      throw new MeasurementFailure("the last worker could not be killed");
    }
  }

  /** Removes all workers except the first, and waits until they have left. */
  void shrink() throws IOException, InterruptedException {
    Files.createFile(leaveRequest());
    for (int worker = 2; worker <= address.members(); worker++) {
      Path left = marker("left", worker);
      await("worker " + worker + " to leave", () -> Files.exists(left));
    }
  }

  /** Lets the removed workers, if any, join again. Returns immediately. */
  void grow() throws IOException {
    Files.deleteIfExists(leaveRequest());
  }

  /** Waits for a change of membership. */
  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new MeasurementFailure(
            "timed out after %d s waiting for %s".formatted(TIMEOUT.toSeconds(), what));
      }
      Thread.sleep(POLL);
    }
  }

  private Path leaveRequest() {
    return address.directory().resolveSibling("leave");
  }

  private Path marker(String event, int worker) {
    return address.directory().resolveSibling(event + "-" + worker);
  }
}
