package io.cusinart.core.node;

import io.cusinart.core.events.HealthIssueDiff;
import io.cusinart.core.health.HealthCheckRunner;
import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs a node's health issues, each with its value, its limit and what to do. An issue that appears
 * again and again is logged only once every {@link #REPEAT_AFTER}. Thread-safe.
 */
final class HealthIssueLogger implements HealthCheckRunner.Listener {

  static final Duration REPEAT_AFTER = Duration.ofMinutes(10);

  /**
   * Checks whose issues are logged elsewhere: {@link RejoinState} logs why the node is not a
   * member.
   */
  private static final Set<String> LOGGED_ELSEWHERE = Set.of("member");

  /** These checks block at every start, until the replicas have caught up. */
  private static final String CATCH_UP_CHECKS = "shards-.*|replication";

  private final String node;
  private final Logger log;
  private final LongSupplier nanos;
  private final Set<String> seenChecks = new HashSet<>();
  private final Map<String, Long> loggedNanos = new HashMap<>();
  private final Set<String> logged = new HashSet<>();

  HealthIssueLogger(String node, Logger log, LongSupplier nanos) {
    this.node = node;
    this.log = log;
    this.nanos = nanos;
  }

  @Override
  public synchronized void changed(List<HealthIssue> before, List<HealthIssue> after) {
    HealthIssueDiff.newIssues(before, after).stream()
        .filter(issue -> !LOGGED_ELSEWHERE.contains(issue.check()))
        .filter(this::isDue)
        .forEach(this::logIssue);
    for (HealthIssue issue : before) {
      boolean resolved = after.stream().noneMatch(each -> each.check().equals(issue.check()));
      if (resolved && logged.remove(issue.check())) {
        log.info("Node [{}]: [{}] is healthy again", node, issue.check());
      }
    }
  }

  private static String keyOf(HealthIssue issue) {
    return issue.check() + " " + issue.blocking();
  }

  private boolean isDue(HealthIssue issue) {
    String key = keyOf(issue);
    long now = nanos.getAsLong();
    Long last = loggedNanos.get(key);
    if (last != null && now - last < REPEAT_AFTER.toNanos()) {
      return false;
    }
    loggedNanos.put(key, now);
    return true;
  }

  private void logIssue(HealthIssue issue) {
    logged.add(issue.check());
    boolean expected =
        seenChecks.add(issue.check()) && issue.blocking() && issue.check().matches(CATCH_UP_CHECKS);
    if (expected) {
      // A later failure must not count as a repetition.
      loggedNanos.remove(keyOf(issue));
    }
    log.atLevel(expected ? Level.INFO : Level.WARN)
        .log(
            "Node [{}] {}: {}: {}",
            node,
            issue.blocking() ? "is not ready" : "has a warning",
            issue.check(),
            issue.text());
  }
}
