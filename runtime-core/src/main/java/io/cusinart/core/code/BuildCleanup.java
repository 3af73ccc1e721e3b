package io.cusinart.core.code;

import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does for a build what the end of its JVM would do for a program. A step that fails or hangs does
 * not keep the others from running. Stateless.
 */
final class BuildCleanup {

  private static final Logger LOG = LoggerFactory.getLogger(BuildCleanup.class);

  /** Time for each step that runs code of the program. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

  /** Time for the threads of stopped executors and closed values to end. */
  private static final Duration THREAD_TIMEOUT = Duration.ofMillis(200);

  private BuildCleanup() {}

  /**
   * Releases the resources of a build that has no running task. Blocks.
   *
   * @return the threads of the build that are still running
   */
  static List<Thread> run(LoadedBuild build) {
    ShippedClassLoader loader = build.shippedLoader();
    ProgramResources resources = loader.resources();
    closeValues(build);
    runStep(loader, "Running its shutdown hooks", () -> runHooks(resources.takeHooks()));
    runStep(
        loader,
        "Removing its providers",
        () -> {
          attempt("Stopping its executors", resources::stopExecutors);
          attempt("Removing its JDBC drivers", () -> JdkRegistries.deregisterDrivers(loader));
          attempt(
              "Removing its ImageIO plugins", () -> JdkRegistries.deregisterImagePlugins(loader));
          attempt(
              "Removing its providers", () -> JdkRegistries.deregisterSecurityProviders(loader));
          attempt("Removing its MBeans", () -> JdkRegistries.deregisterMBeans(loader));
          attempt("Stopping its logging", loader.logging());
        });
    attempt("Stopping its processes", resources::stopProcesses);
    attempt("Deleting its temporary files", resources::deleteFiles);
    List<Thread> threads = detachThreads(loader);
    attempt("Closing its files", loader);
    return threads;
  }

  /** Closes the values that the tasks of a build have created. Blocks. */
  static void closeValues(LoadedBuild build) {
    runStep(build.shippedLoader(), "Closing its PerWorker values", build.values());
  }

  private static void runHooks(List<Thread> hooks) throws InterruptedException {
    hooks.forEach(Thread::start);
    for (Thread hook : hooks) {
      hook.join();
    }
  }

  /** Runs code of the program on a thread of its own, and waits for it with a deadline. */
  private static void runStep(ClassLoader loader, String name, AutoCloseable step) {
    Thread thread =
        Thread.ofPlatform().daemon().name("cusinart-unload").unstarted(() -> attempt(name, step));
    thread.setContextClassLoader(loader);
    thread.start();
    if (!awaitEnd(thread, STEP_TIMEOUT)) {
      LOG.warn("A program has ended. [{}] takes longer than [{}]", name, STEP_TIMEOUT);
      thread.interrupt();
    }
  }

  private static void attempt(String name, AutoCloseable step) {
    try {
      step.close();
    } catch (Exception | LinkageError failed) {
      LOG.warn("A program has ended. [{}] has failed", name, failed);
    }
  }

  private static boolean awaitEnd(Thread thread, Duration timeout) {
    try {
      return thread.join(timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Resets the context class loader of the platform threads that were started by a task. Some of
   * them belong to the node or the JDK, and would otherwise keep the build in memory.
   */
  private static List<Thread> detachThreads(ShippedClassLoader loader) {
    List<Thread> threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> loader.equals(thread.getContextClassLoader()))
            .toList();
    long deadlineNanos = System.nanoTime() + THREAD_TIMEOUT.toNanos();
    threads.forEach(thread -> thread.setContextClassLoader(loader.node()));
    return threads.stream()
        .filter(thread -> !awaitEnd(thread, Duration.ofNanos(deadlineNanos - System.nanoTime())))
        .toList();
  }
}
