package io.cusinart.benchmarks.measure;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Waits until other programs leave the processors alone. It reads {@code /proc/stat}, because the
 * load average lags by minutes. Stateless.
 */
public final class IdleWait {

  /** System property with the deadline in seconds. Without it, as in tests, nothing waits. */
  public static final String DEADLINE = "bench.idle.seconds";

  private static final int SAMPLE_SECONDS = 2;
  private static final int MAX_BUSY_PERCENT = 10;
  private static final Path STAT = Path.of("/proc/stat");

  private IdleWait() {}

  /**
   * Waits until the machine is idle or the deadline has passed, and describes its state. Blocks.
   */
  public static String await(Consumer<String> progress) {
    int seconds = Files.isReadable(STAT) ? Integer.getInteger(DEADLINE, 0) : 0;
    return await(seconds, IdleWait::sample, progress);
  }

  static String await(int deadlineSeconds, LongSupplier busyPercent, Consumer<String> progress) {
    if (deadlineSeconds == 0) {
      return "not checked for other work";
    }
    long busy = busyPercent.getAsLong();
    if (busy > MAX_BUSY_PERCENT) {
      progress.accept(
          "the processors are %s %% busy; waiting up to %s s for %s %% or less, which --idle-wait 0 skips"
              .formatted(busy, deadlineSeconds, MAX_BUSY_PERCENT));
    }
    for (int waited = SAMPLE_SECONDS;
        busy > MAX_BUSY_PERCENT && waited < deadlineSeconds;
        waited += SAMPLE_SECONDS) {
      busy = busyPercent.getAsLong();
    }
    if (busy <= MAX_BUSY_PERCENT) {
      return "idle (%s %% busy)".formatted(busy);
    }
    progress.accept(
        "the processors are still %s %% busy, so the figures will be unreliable".formatted(busy));
    return "NOT IDLE (%s %% busy)".formatted(busy);
  }

  private static long sample() {
    try {
      String before = Files.readAllLines(STAT).getFirst();
      TimeUnit.SECONDS.sleep(SAMPLE_SECONDS);
      return busyPercent(before, Files.readAllLines(STAT).getFirst());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new MeasurementFailure("interrupted while waiting for an idle machine");
    }
  }

  /**
   * Compares two lines of the form {@code cpu USER NICE SYSTEM IDLE IOWAIT IRQ SOFTIRQ STEAL …}.
   */
  static long busyPercent(String before, String after) {
    long total = ticks(after, 1, 8) - ticks(before, 1, 8);
    long idle = ticks(after, 4, 1) - ticks(before, 4, 1);
    return Math.round(100.0 * (total - idle) / Math.max(1, total));
  }

  private static long ticks(String line, int firstField, int fields) {
    return Stream.of(line.split(" +", -1))
        .skip(firstField)
        .limit(fields)
        .mapToLong(Long::parseLong)
        .sum();
  }
}
