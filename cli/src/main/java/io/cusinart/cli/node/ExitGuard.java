package io.cusinart.cli.node;

import io.cusinart.core.support.exit.ExitSignal;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Keeps the code of tasks, plugins and libraries from choosing the exit status of a node's process,
 * in which a supervisor would mistake 0 for a drain and 2 for invalid settings. Thread-safe.
 *
 * <p>After {@code System.exit}, the shutdown hook replaces the status. {@code Runtime.halt} runs no
 * hook, so the guard also creates the file that a supervisor names in {@link #RUN_FILE}, and
 * deletes it only if the status is the node's own.
 */
final class ExitGuard {

  /** The exit status which tells a supervisor that a restart is useful. */
  static final int RESTART = 70;

  static final String RUN_FILE = "CUSINART_RUN_FILE";

  /** The additional time in which a node without a data directory hands over its shards. */
  private static final Duration HANDOVER_MARGIN = Duration.ofSeconds(20);

  private final Optional<File> runFile;
  private final String name;
  private final PrintWriter err;
  private final Duration closeTimeout;
  private volatile boolean restarting;
  private volatile IntSupplier closeNode = () -> RESTART;

  // Guarded by this object.
  private boolean expected;
  private boolean unexpected;

  private ExitGuard(Optional<File> runFile, String name, Duration closeTimeout, PrintWriter err) {
    this.closeTimeout = closeTimeout;
    this.runFile = runFile;
    this.name = name;
    this.err = err;
  }

  /**
   * Guards this process. Must be called before the node starts.
   *
   * @param closeTimeout the time that the node gets to close after an unexpected exit
   */
  static ExitGuard install(String name, Duration closeTimeout, PrintWriter err) {
    var guard =
        new ExitGuard(
            Optional.ofNullable(System.getenv(RUN_FILE)).map(File::new), name, closeTimeout, err);
    guard.runFile.ifPresent(guard::create);
    Runtime.getRuntime().addShutdownHook(new Thread(guard::onJvmEnd, "leave"));
    return guard;
  }

  private void create(File file) {
    try {
      boolean _ = file.createNewFile();
    } catch (IOException failed) {
      err.printf(
          "node %s cannot create %s (%s), so it may not be restarted after Runtime.halt%n",
          name, file, failed.getMessage());
    }
  }

  /**
   * Sets the hook's action, which closes the node and returns the status for an unexpected exit.
   */
  void closeWith(IntSupplier action) {
    closeNode = action;
  }

  /** Closes the node on another thread, after which the command exits with {@link #RESTART}. */
  void closeForRestart() {
    restarting = true;
    haltAfter(closeTimeout.plus(HANDOVER_MARGIN));
    Thread.ofPlatform()
        .name("cusinart-restart")
        .start(() -> {
          int _ = closeNode.getAsInt();
        });
  }

  boolean isRestarting() {
    return restarting;
  }

  /** Declares that the command itself exits. Has no effect once other code has called exit. */
  synchronized void expectExit() {
    if (!unexpected) {
      expected = true;
      runFile.ifPresent(File::delete);
    }
  }

  private synchronized boolean detectUnexpectedExit() {
    if (!expected && ExitSignal.wasReceived()) {
      expectExit();
    }
    unexpected = !expected;
    return unexpected;
  }

  private void onJvmEnd() {
    if (!detectUnexpectedExit()) {
      int _ = closeNode.getAsInt();
      return;
    }
    // Closing may wait for the thread that has called exit, which never returns.
    haltAfter(closeTimeout);
    int status = RESTART;
    try {
      status = closeNode.getAsInt();
      if (status == RESTART) {
        err.printf(
            "node %s exits with status %s: a task or plugin has called System.exit, or the node has closed itself; restart it%n",
            name, RESTART);
      } else {
        err.println(NodeProcess.drainedLine(name));
        runFile.ifPresent(File::delete);
      }
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }

  /** Ends the process with {@link #RESTART} if it still runs after this time. */
  static void haltAfter(Duration timeout) {
    CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> Runtime.getRuntime().halt(RESTART));
  }
}
