package io.cusinart.process;

/**
 * A shutdown hook that can be removed, for cleanup if this JVM ends early through Ctrl-C or
 * SIGTERM. Thread-safe.
 */
public final class ShutdownGuard {

  private final Thread hook;

  private ShutdownGuard(Thread hook) {
    this.hook = hook;
  }

  /**
   * Registers an action to run when this JVM ends, concurrently with other shutdown hooks.
   *
   * @throws IllegalStateException if this JVM is already shutting down
   */
  public static ShutdownGuard run(String name, Runnable action) {
    Thread hook = Thread.ofPlatform().name(name).unstarted(action);
    Runtime.getRuntime().addShutdownHook(hook);
    return new ShutdownGuard(hook);
  }

  /** Removes the hook. Has no effect while this JVM is shutting down. */
  public void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The hooks are already running; the JDK has no method to check that beforehand.
    }
  }
}
