package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.LogRecorder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class RateLimitedLogTest {

  private static final Logger LOGGER = LoggerFactory.getLogger(RateLimitedLogTest.class);

  @RegisterExtension private final LogRecorder log = new LogRecorder(LOGGER.getName());
  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
  private final RateLimitedLog warnings = new RateLimitedLog(LOGGER, clock::get);

  private void warn(int times) {
    for (int i = 1; i <= times; i++) {
      warnings.add("{} no. " + i);
    }
  }

  /** Turns red (10,000 lines) when every warning is logged. */
  @Test
  void floodOfWarningsLogsTheFirstOnesAndThenPowersOfTen() {
    warn(10_000);

    assertThat(log.lines()).hasSize(13).startsWith("{} no. 1", "{} no. 2").contains("{} no. 9");
    assertThat(log.lines())
        .endsWith(
            "{} no. 1000 (number [1000] in a minute; up to [10000] they are only counted)",
            "{} no. 10000 (number [10000] in a minute; up to [100000] they are only counted)");
  }

  @Test
  void warningsAreLoggedAgainAfterAMinute() {
    warn(99);
    clock.addAndGet(Duration.ofSeconds(59).toNanos());
    warn(1);
    assertThat(log.lines()).hasSize(11);
    clock.addAndGet(Duration.ofSeconds(1).toNanos());

    warn(1);

    assertThat(log.lines()).hasSize(12).endsWith("{} no. 1");
  }
}
