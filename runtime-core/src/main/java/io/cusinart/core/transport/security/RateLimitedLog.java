package io.cusinart.core.transport.security;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs warnings that remote peers can cause, at a limited rate, so that a flood does not fill the
 * disk. In each minute it logs the first nine, then the 10th, 100th, 1,000th and so on with their
 * number. Thread-safe.
 */
public final class RateLimitedLog {

  private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int ALL_UP_TO = 10;

  private final Logger log;
  private final LongSupplier nanos;
  private long windowStartNanos;
  private long count;

  /** Creates a limiter for warnings to this logger. */
  public RateLimitedLog(Logger log) {
    this(log, System::nanoTime);
  }

  RateLimitedLog(Logger log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  /** Logs the warning, or only counts it if too many were logged in this minute. */
  public void add(String warning) {
    long number = next();
    if (number < ALL_UP_TO) {
      log.warn("{}", warning);
    } else if (isPowerOfTen(number)) {
      log.warn(
          "{} (number [{}] in a minute; up to [{}] they are only counted)",
          warning,
          number,
          10 * number);
    }
  }

  private synchronized long next() {
    long now = nanos.getAsLong();
    if (count == 0 || now - windowStartNanos >= WINDOW_NANOS) {
      windowStartNanos = now;
      count = 0;
    }
    return ++count;
  }

  private static boolean isPowerOfTen(long number) {
    long rest = number;
    while (rest % 10 == 0) {
      rest /= 10;
    }
    return rest == 1;
  }
}
