package io.cusinart.process;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Sends signals that the JDK does not support, by the {@code kill} command of the shell, which
 * every POSIX system has.
 */
final class Signals {

  private static final long DEADLINE_SECONDS = 5;

  private Signals() {}

  /** Sends a signal. Blocks for at most 5 seconds. */
  static void send(String signal, long pid, String name) {
    String command = String.format(Locale.ROOT, "kill -%s %d", signal, pid);
    try {
      Process kill =
          new ProcessBuilder("sh", "-c", command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (!kill.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
        kill.destroyForcibly();
        throw new ProcessFailure(
            "[%s] for %s did not end in %d s".formatted(command, name, DEADLINE_SECONDS));
      }
      if (kill.exitValue() != 0) {
        throw new ProcessFailure(
            "[%s] for %s exited with %d; check if the process is still alive"
                .formatted(command, name, kill.exitValue()));
      }
    } catch (IOException e) {
      throw new ProcessFailure("cannot run [%s] for %s".formatted(command, name), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProcessFailure("interrupted while [%s] ran for %s".formatted(command, name), e);
    }
  }
}
