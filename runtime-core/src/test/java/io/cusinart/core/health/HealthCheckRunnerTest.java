package io.cusinart.core.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.ConditionSettings;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Runs health checks in virtual time. */
final class HealthCheckRunnerTest {

  private static final ConditionSettings LIMITS =
      NodeSettings.defaults()
          .kernel()
          .health()
          .conditions()
          .withInterval(Duration.ofSeconds(2), Duration.ofSeconds(3));
  private static final HealthIssue BAD = HealthIssue.blocks("one", "bad");

  private final AtomicLong nanos = new AtomicLong();
  private final List<CompletableFuture<Optional<HealthIssue>>> runs = new ArrayList<>();
  private final List<List<HealthIssue>> changes = new ArrayList<>();
  private final HealthCheckRunner runner =
      HealthCheckRunner.createWithoutTimer(
          () -> LIMITS,
          List.of(
              new HealthCheck(
                  "one",
                  "one hangs; mend it",
                  _ -> {
                    var look = new CompletableFuture<Optional<HealthIssue>>();
                    runs.add(look);
                    return look;
                  })),
          nanos::get);

  private void pass(int seconds) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  private List<String> texts() {
    return runner.reasons().stream().map(HealthIssue::text).toList();
  }

  /** Turns red (ready before the first check) when a missing result counts as healthy. */
  @Test
  void nodeIsNotReadyBeforeTheFirstHealthCheckCompletes() {
    assertThat(texts())
        .singleElement()
        .asString()
        .contains("the first health checks have not completed yet");
    runner.runChecks();
    assertThat(texts())
        .singleElement()
        .asString()
        .contains("the first health checks have not completed yet");

    runs.getFirst().complete(Optional.empty());
    assertThat(runner.reasons()).isEmpty();
  }

  @Test
  void healthIssueIsReportedUntilItIsResolvedAndEachChangeOnce() {
    runner.onChange((before, after) -> changes.addAll(List.of(before, after)));
    for (Optional<HealthIssue> found :
        List.of(
            Optional.<HealthIssue>empty(),
            Optional.of(BAD),
            Optional.of(BAD),
            Optional.<HealthIssue>empty())) {
      runner.runChecks();
      runs.getLast().complete(found);
      assertThat(runner.reasons()).isEqualTo(found.stream().toList());
      pass(2);
    }

    assertThat(changes).containsExactly(List.of(), List.of(BAD), List.of(BAD), List.of());
  }

  /** Turns red (the check runs twice, or no issue is reported) when a check has no timeout. */
  @Test
  void hangingHealthCheckIsAnIssueAndIsNotStartedAgain() {
    runner.runChecks();
    runs.getFirst().complete(Optional.empty());
    runner.runChecks();
    pass(3);
    runner.runChecks();
    assertThat(runner.reasons()).isEmpty();
    pass(1);
    runner.runChecks();

    assertThat(runner.reasons())
        .containsExactly(
            HealthIssue.blocks(
                "one",
                "one hangs; mend it: no result for 4 s, the limit is PT3S (cusinart.health.conditions.patience)"));
    assertThat(runs).hasSize(2);

    runs.getLast().complete(Optional.empty());
    assertThat(runner.reasons()).isEmpty();
  }

  /**
   * Turns red (not ready forever, without a reason) when the first run of a check has no timeout.
   */
  @Test
  void healthCheckThatHangsFromTheStartIsReported() {
    runner.onChange((before, after) -> changes.addAll(List.of(before, after)));
    runner.runChecks();
    pass(4);
    runner.runChecks();

    assertThat(texts()).singleElement().asString().startsWith("one hangs");
    assertThat(changes).hasSize(2);
  }

  @Test
  void failedHealthCheckIsAWarning() {
    runner.runChecks();
    runs.getFirst().completeExceptionally(new IllegalStateException("broken"));

    assertThat(runner.reasons())
        .containsExactly(
            HealthIssue.warns(
                "one", "the check failed (java.lang.IllegalStateException: broken); see the log"));
  }

  /** Turns red (three stack traces) when every failure of a check is logged. */
  @Test
  void repeatedFailureOfAHealthCheckIsLoggedOnce() {
    var logged = new ListAppender<ILoggingEvent>();
    logged.start();
    // Another test may be starting the logging system; until then there are only placeholders.
    await("the logging system to start")
        .until(() -> LoggerFactory.getILoggerFactory() instanceof LoggerContext);
    Logger log = (Logger) LoggerFactory.getLogger(HealthCheckRunner.class);
    log.addAppender(logged);
    try {
      for (int i = 0; i < 3; i++) {
        runner.runChecks();
        runs.getLast().completeExceptionally(new IllegalStateException("broken " + i));
      }
      assertThat(logged.list).hasSize(1);

      runner.runChecks();
      runs.getLast().complete(Optional.empty());
      runner.runChecks();
      runs.getLast().completeExceptionally(new IllegalStateException("broken anew"));
      assertThat(logged.list).hasSize(2);
    } finally {
      log.detachAppender(logged);
    }
  }

  /**
   * Turns red (the node is not ready until the first result) when an added check counts as pending.
   */
  @Test
  void addedHealthCheckCountsFromItsFirstResultUntilItIsRemoved() {
    runner.runChecks();
    runs.getFirst().complete(Optional.empty());
    var look = new CompletableFuture<Optional<HealthIssue>>();
    Runnable remove = runner.add(new HealthCheck("state", "it hangs", _ -> look));
    assertThat(runner.reasons()).isEmpty();

    runner.runChecks();
    HealthIssue full = HealthIssue.blocks("state", "it is full");
    look.complete(Optional.of(full));
    assertThat(runner.reasons()).containsExactly(full);

    remove.run();
    remove.run();
    assertThat(runner.reasons()).isEmpty();
  }

  @Test
  void addedHealthCheckIsRepeatedUntilItFirstPasses() {
    var results =
        List.of(
            Optional.of(HealthIssue.blocks("state", "it starts")), Optional.<HealthIssue>empty());
    var remaining = new ConcurrentLinkedQueue<>(results);
    var _ =
        runner.add(
            new HealthCheck(
                "state", "it hangs", _ -> CompletableFuture.completedStage(remaining.remove())));

    await().atMost(Duration.ofSeconds(30)).until(remaining::isEmpty);
  }

  @AfterEach
  void closeRunner() {
    runner.close();
  }
}
