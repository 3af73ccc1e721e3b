package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each rule by which workers save their state, and merge it again. */
final class SavingRulesTest extends LargeStateFixture {

  private static final List<Integer> WORKERS = List.of(0, 1, 2);
  private static final Replica.Location MEMORY_ONLY = new Replica.Location("memory:visits", false);
  private static final Replica.Location MOTTO = new Replica.Location("motto", false);
  private static final EntryKey VALUE = new EntryKey(MOTTO.name(), 5);

  SavingRulesTest(@TempDir Path folder) {
    super(folder);
  }

  private void restart(List<Integer> workers) {
    workers.forEach(replicas::kill);
    pass(5_000);
    workers.forEach(replicas::start);
    pass(2_000);
  }

  @Test
  void crashOfAllWorkersKeepsEarlierWrites() {
    increment(0, IN_MEMORY);
    pass(1_100);

    restart(WORKERS);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void writeThatOnlyOneDiskHasReachesTheOthers() {
    refuse(_ -> true);
    increment(0, IN_MEMORY);
    pass(1_100);
    replicas.kill(0);
    refuse(_ -> false);
    pass(5_000);

    replicas.start(0);
    pass(2_000);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void oldCopyBringsBackNothingThatWasRemovedOrHasExpired() {
    put(MOTTO, 10, Consistency.local());
    var expiring = new EntryKey(MOTTO.name(), 6);
    update(
        2,
        MOTTO,
        Consistency.local(),
        Optional.of(Duration.ofMinutes(1)),
        builder -> builder.put(expiring, new EncodedValue(new byte[1])));
    pass(2_000);
    replicas.kill(2);
    update(
        0,
        MOTTO,
        Consistency.local(),
        Optional.empty(),
        builder -> builder.removeWrites(VALUE, builder.writesAt(VALUE)));
    replicas.advance(Duration.ofDays(400).toMillis());
    pass(5_000);
    restart(List.of(0, 1));

    replicas.start(2);
    assertThat(replicas.get(2).bucketOf(MOTTO).get(VALUE)).as("the old copy").isPresent();
    pass(2_000);

    for (int worker : WORKERS) {
      assertThat(replicas.get(worker).bucketOf(MOTTO).get(VALUE)).isEmpty();
      assertThat(replicas.get(worker).bucketOf(MOTTO).get(expiring)).isEmpty();
    }
  }

  @Test
  void memoryOnlyNameOutlivesEachWorkerButNotAll() {
    increment(0, MEMORY_ONLY);
    pass(2_000);

    WORKERS.forEach(each -> restart(List.of(each)));
    WORKERS.forEach(each -> assertThat(counts(each, MEMORY_ONLY)).containsExactly(1L));

    restart(WORKERS);
    WORKERS.forEach(each -> assertThat(counts(each, MEMORY_ONLY)).isEmpty());
  }
}
