package io.cusinart.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;

/** The states of processes as the Linux kernel reports them in {@code /proc}. */
final class ProcessStates {

  static final Duration LONG = Duration.ofSeconds(30);

  private ProcessStates() {}

  /**
   * Returns the state of a process: R running, S sleeping, T stopped, Z ended but not yet reaped,
   * {@code -} if there is no such process.
   */
  static char of(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return stat.charAt(stat.lastIndexOf(')') + 2);
    } catch (NoSuchFileException _) {
      return '-';
    } catch (IOException _) {
      return '-'; // the process ended meanwhile
    }
  }

  /** Tests if a process has ended, whether or not it was reaped. */
  static boolean ended(long pid) {
    char state = of(pid);
    return state == '-' || state == 'Z' || state == 'X';
  }

  static void awaitStopped(long pid) {
    await("process " + pid + " is stopped").atMost(LONG).until(() -> of(pid) == 'T');
  }

  static void awaitEnded(long pid) {
    await("process " + pid + " has ended").atMost(LONG).until(() -> ended(pid));
  }
}
