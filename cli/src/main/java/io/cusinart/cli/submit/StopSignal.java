package io.cusinart.cli.submit;

import io.cusinart.childjvms.driver.ProgramName;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays the end of the JVM after Ctrl-C or SIGTERM, so that the command can cancel its program.
 * SIGHUP cancels nothing, because a closed terminal is a lost connection. Thread-safe.
 */
final class StopSignal implements AutoCloseable {

  private static final Duration SEND_TIMEOUT = Duration.ofSeconds(12);

  /** Longer than the time after which a worker kills a cancelled program. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(15);

  private final ProgramName name;
  private final Consumer<String> notices;
  private final CountDownLatch sent = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean mayRun;
  private volatile boolean received;

  private StopSignal(ProgramName name, Consumer<String> notices) {
    this.name = name;
    this.notices = notices;
  }

  /** Begins to watch for the signal. */
  static StopSignal watch(ProgramName name, Consumer<String> notices) {
    var signal = new StopSignal(name, notices);
    Runtime.getRuntime().addShutdownHook(new Thread(signal::onShutdown, "cusinart-cancel"));
    return signal;
  }

  /** Records whether the program may be running; otherwise there is nothing to cancel. */
  void setMayRun(boolean newMayRun) {
    mayRun = newMayRun;
  }

  /** Tests if the program has to be cancelled, and the worker has not confirmed that yet. */
  boolean isPending() {
    return received && sent.getCount() > 0;
  }

  void onCancelled() {
    sent.countDown();
  }

  private void onShutdown() {
    if (Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("SIGHUP handler"))) {
      return;
    }
    received = true;
    try {
      if (mayRun && !sent.await(SEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        notices.accept(
            "%1$s could not be cancelled and may still run; try `cusinart cancel %1$s`"
                .formatted(name));
      } else if (mayRun) {
        var _ = closed.await(END_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets the JVM end. */
  @Override
  public void close() {
    sent.countDown();
    closed.countDown();
  }
}
