package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HealthIssueLoggerTest {

  private static final HealthIssue FULL =
      HealthIssue.warns("disk", "it is 71 % full, the limit is 70 %; make room");

  private final AtomicLong nanos = new AtomicLong();
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Logger log = new LoggerContext().getLogger("test");
  private final HealthIssueLogger logger = new HealthIssueLogger("a", log, nanos::get);

  @BeforeEach
  void captureLog() {
    log.setLevel(Level.INFO);
    logged.start();
    log.addAppender(logged);
  }

  private List<String> lines() {
    return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private void reportAndResolveIssue() {
    logger.changed(List.of(), List.of(FULL));
    logger.changed(List.of(FULL), List.of(HealthIssue.warns("disk", "it is 72 % full")));
    logger.changed(List.of(FULL), List.of());
  }

  @Test
  void recurringHealthIssueIsLoggedOnceInTenMinutes() {
    reportAndResolveIssue();
    reportAndResolveIssue();

    assertThat(lines())
        .containsExactly(
            "Node [a] has a warning: disk: it is 71 % full, the limit is 70 %; make room",
            "Node [a]: [disk] is healthy again");

    nanos.addAndGet(HealthIssueLogger.REPEAT_AFTER.toNanos());
    reportAndResolveIssue();
    assertThat(lines()).hasSize(4);
  }

  @Test
  void shardsThatBlockAreAWarningOnlyAfterTheStart() {
    List<HealthIssue> blocked = List.of(HealthIssue.blocks("shards-kvs", "not caught up"));
    logger.changed(List.of(), blocked);
    logger.changed(List.of(), blocked);

    assertThat(logged.list).map(ILoggingEvent::getLevel).containsExactly(Level.INFO, Level.WARN);
  }

  @Test
  void healthIssueThatBecomesBlockingIsLoggedAgain() {
    logger.changed(List.of(), List.of(FULL));
    logger.changed(List.of(FULL), List.of(HealthIssue.blocks("disk", "it is 95 % full")));

    assertThat(lines()).last().isEqualTo("Node [a] is not ready: disk: it is 95 % full");
  }
}
