package io.cusinart.api.actors;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Options;
import io.cusinart.api.Target;
import java.time.Duration;

/** The options of a spawned actor. Immutable; every {@code with…} method returns a copy. */
public final class ActorOptions {

  /** Any worker, no declared memory, no restart, and a timeout of five minutes. */
  public static final ActorOptions DEFAULT = new ActorOptions(Options.DEFAULT, 0, 0);

  private final Options tasks;
  private final long memoryBytes;
  private final int restarts;

  private ActorOptions(Options tasks, long memoryBytes, int restarts) {
    if (memoryBytes < 0) {
      throw new IllegalArgumentException("memoryBytes must not be negative but is " + memoryBytes);
    }
    if (restarts < 0) {
      throw new IllegalArgumentException("restarts must not be negative but is " + restarts);
    }
    this.tasks = tasks;
    this.memoryBytes = memoryBytes;
    this.restarts = restarts;
  }

  /**
   * Returns a copy with the workers on which the actor may live.
   *
   * <p>Among them, the engine chooses the healthy one with the fewest actors and tasks for each
   * processor.
   */
  public ActorOptions withTarget(Target target) {
    return new ActorOptions(
        tasks.withTarget(requireNonNull(target, "target")), memoryBytes, restarts);
  }

  /** Returns a copy with the time limit of the factory and of each call, at most 30 days. */
  public ActorOptions withTimeout(Duration timeout) {
    return new ActorOptions(tasks.withTimeout(timeout), memoryBytes, restarts);
  }

  /**
   * Returns a copy with the heap that the object needs, which no other actor may declare.
   *
   * <p>The actors of a worker may declare three quarters of its heap together, or more if only one
   * of them declares any. Tasks see only the heap that the object really uses.
   */
  public ActorOptions withMemoryBytes(long bytes) {
    return new ActorOptions(tasks, bytes, restarts);
  }

  /**
   * Returns a copy with which the factory runs again, up to this many times, when the actor's
   * worker has left the cluster. All handles then call the new object, which has lost the state of
   * the old one. A factory that fails is tried again until the timeout. The node that has spawned
   * the actor must still be running.
   *
   * <p>The program prints a warning at each restart.
   */
  public ActorOptions withRestarts(int count) {
    return new ActorOptions(tasks, memoryBytes, count);
  }

  /** Returns the workers on which the actor may live. */
  public Target target() {
    return tasks.target();
  }

  /** Returns the time limit of the factory and of each call. */
  public Duration timeout() {
    return tasks.timeout();
  }

  /** Returns the declared heap; 0 if the object needs little. */
  public long memoryBytes() {
    return memoryBytes;
  }

  /** Returns how often the object may be created again. */
  public int restarts() {
    return restarts;
  }
}
