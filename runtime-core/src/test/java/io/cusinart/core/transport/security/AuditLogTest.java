package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.LogRecorder;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class AuditLogTest {

  @RegisterExtension private final LogRecorder log = new LogRecorder(AuditLog.LOGGER);
  private final AtomicLong now = new AtomicLong(5);
  private final AuditLog audit = new AuditLog(now::get);

  @Test
  void rejectionIsLoggedWithRequestRequesterAndReason() {
    audit.refused("eve (observe) at /10.0.0.7:4711", "to run com.acme.X", "it takes submit");

    assertThat(log.lines())
        .containsExactly(
            "refused to run com.acme.X to eve (observe) at /10.0.0.7:4711: it takes submit");
  }

  /** Turns red when every rejection is logged: a rejected peer could fill the disk. */
  @Test
  void floodOfRejectionsIsLoggedAtALimitedRate() {
    for (int i = 0; i < 10_000; i++) {
      audit.refused("eve", "x", "no");
    }

    assertThat(log.lines()).hasSizeBetween(5, 20);
    assertThat(log.lines().getLast()).contains("[10000]");
  }

  /** Turns red (a forged line) when control characters are not replaced. */
  @Test
  void textFromPeersIsLoggedInOneLineOfLimitedLength() {
    audit.refused("eve\nrefused nothing to mallory", "x".repeat(10_000), "no\u001b[2J");

    assertThat(log.lines().getFirst()).hasLineCount(1).hasSizeLessThan(1_200);
    assertThat(log.lines().getFirst()).doesNotContain("\u001b");
  }
}
