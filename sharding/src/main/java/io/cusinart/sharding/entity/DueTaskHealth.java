package io.cusinart.sharding.entity;

import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The health check for due entities whose tasks keep failing, on their leader. Thread-safe.
 *
 * <p>It warns when the task of an entity has failed three times in a row.
 */
final class DueTaskHealth {

  static final String CHECK = "entity-tasks";

  /** Exceeds the longest backoff plus the default timeout, so that the warning has no gaps. */
  private static final long MAX_AGE_MILLIS = Duration.ofSeconds(150).toMillis();

  private record Failure(String key, String text, long millis) {}

  private @Nullable Failure latest;

  synchronized void onFailure(String key, String text, long nowMillis) {
    latest = new Failure(key, text, nowMillis);
  }

  synchronized void clear(String key) {
    if (latest != null && latest.key().equals(key)) {
      latest = null;
    }
  }

  synchronized Optional<HealthIssue> issue(long nowMillis) {
    return Optional.ofNullable(latest)
        .filter(failure -> nowMillis - failure.millis() < MAX_AGE_MILLIS)
        .map(failure ->
            HealthIssue.warns(CHECK, failure.text() + "; see `cusinart entities overdue`"));
  }
}
