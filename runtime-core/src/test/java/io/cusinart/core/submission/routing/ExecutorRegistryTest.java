package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ExecutorRegistryTest {

  private final ExecutorRegistry<String> executors = new ExecutorRegistry<>();

  // Fails if watchNew does not check whether the node is up.
  @Test
  void executorIsWatchedOnlyOnceItsNodeIsUp() {
    executors.replaceListed(Map.of(1L, "one"));

    assertThat(executors.watchNew(_ -> false)).isEmpty();
    assertThat(executors.watched()).isEmpty();
    assertThat(executors.watchNew(_ -> true)).containsExactly(1L);
    assertThat(executors.find(1)).contains("one");
  }

  @Test
  void localExecutorIsWatchedOnceBeforeItIsListed() {
    executors.add(1, "one");

    assertThat(executors.watchNew(_ -> true)).containsExactly(1L);
    executors.replaceListed(Map.of());
    executors.replaceListed(Map.of(1L, "one"));
    assertThat(executors.watchNew(_ -> true)).isEmpty();
  }

  @Test
  void localExecutorSurvivesAListingThatArrivesBeforeItsNodeIsUp() {
    executors.add(1, "one");
    executors.replaceListed(Map.of());

    assertThat(executors.watchNew(_ -> true)).containsExactly(1L);

    assertThat(executors.unwatch(1, "one")).isTrue();
    assertThat(executors.watchNew(_ -> true)).isEmpty();
  }

  @Test
  void executorIsWatchedOnlyOnce() {
    executors.replaceListed(Map.of(1L, "one"));

    assertThat(executors.watchNew(_ -> true)).containsExactly(1L);
    assertThat(executors.watchNew(_ -> true)).isEmpty();
  }

  // Fails if watchNew forgets the listed executors.
  @Test
  void executorReportedDeadTooEarlyIsWatchedAgain() {
    executors.replaceListed(Map.of(1L, "one"));
    executors.watchNew(_ -> true);

    assertThat(executors.unwatch(1, "one")).isTrue();
    assertThat(executors.watched()).isEmpty();
    assertThat(executors.watchNew(_ -> true)).containsExactly(1L);
  }

  @Test
  void unlistedExecutorIsKeptUntilItTerminates() {
    executors.replaceListed(Map.of(1L, "one"));
    executors.watchNew(_ -> true);
    executors.replaceListed(Map.of());

    assertThat(executors.watched()).containsEntry(1L, "one");
    assertThat(executors.unwatch(1, "one")).isTrue();
    assertThat(executors.watchNew(_ -> true)).isEmpty();
  }

  @Test
  void deathOfAReplacedExecutorIsIgnored() {
    executors.replaceListed(Map.of(1L, "one"));
    executors.watchNew(_ -> true);
    executors.replaceListed(Map.of(1L, "another"));
    executors.watchNew(_ -> true);

    assertThat(executors.unwatch(1, "one")).isFalse();
    assertThat(executors.watched()).containsEntry(1L, "another");
  }
}
