package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.state.crdt.Bucket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates counting workers with partitions, replacements, restarts and old disks. No increment
 * may be dropped or doubled, and in the end no garbage may be left.
 *
 * <p>All workers increment one lasting counter. Each also keeps an expiring counter of its own
 * alive, which the others see expire while they cannot reach that worker.
 */
@Tag("scaled")
final class CountSimulationTest {
  private static final String LASTING = "lasting";
  private static final Optional<Duration> TIME_TO_LIVE = Optional.of(Duration.ofSeconds(30));
  private static final int WORKERS = 4;

  @TempDir private Path folders;

  @Test
  void noIncrementIsDroppedOrDoubled() {
    int runs = System.getProperty("test.long-runs", "").isEmpty() ? 5 : 100;
    for (int i = 0; i < runs; i++) {
      new Simulation(TestSeed.get() + i, folders).run();
    }
  }

  private static final class Simulation {
    private final String seed;
    private final Random random;

    /** The data directory of the first worker. The others have none. */
    private final Optional<Path> folder;

    private final List<TestWorker> workers = new ArrayList<>();
    private final Set<TestWorker> minority = new HashSet<>();
    private final Map<TestWorker, Long> ownCounts = new HashMap<>();
    private final List<List<Bucket>> backups = new ArrayList<>();
    private long nowMillis = 1_800_000_000_000L;
    private long incarnations;
    private long total;

    Simulation(long seed, Path folder) {
      this.seed = "seed " + seed;
      this.random = new Random(seed);
      this.folder = Optional.of(folder);
    }

    private TestWorker start(int place) {
      return new TestWorker(
          ++incarnations, folder.filter(_ -> place == 0), () -> Instant.ofEpochMilli(nowMillis));
    }

    private <T> T any(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    private List<TestWorker> peersOf(TestWorker worker) {
      return workers.stream()
          .filter(
              each -> !each.equals(worker) && minority.contains(each) == minority.contains(worker))
          .toList();
    }

    void run() {
      IntStream.range(0, WORKERS).forEach(place -> workers.add(start(place)));
      for (int i = 0; i < 200; i++) {
        nowMillis += 1 + random.nextInt(10_000);
        for (TestWorker each : workers) {
          each.increment(each.id.toString(), 1, TIME_TO_LIVE);
          ownCounts.merge(each, 1L, Long::sum);
        }
        step(any(workers));
        for (TestWorker each : workers) {
          assertThat(each.sum(each.id.toString())).as(seed).isEqualTo(ownCounts.get(each));
        }
      }
      checkConvergence();
    }

    private void step(TestWorker worker) {
      switch (random.nextInt(14)) {
        case 0 -> partition();
        case 1, 2 -> replace(worker);
        case 3, 4 -> maintain(worker);
        case 5 ->
            backups.add(
                workers.getFirst().replica.slots().stream().map(BucketSlot::bucket).toList());
        case 6, 7 ->
            peersOf(worker).stream().filter(_ -> random.nextBoolean()).forEach(worker::sendTo);
        case 8 ->
            peersOf(worker).stream().filter(_ -> random.nextBoolean()).forEach(worker::repairFrom);
        default -> {
          long by = random.nextLong(-1_000, 2_000);
          worker.increment(LASTING, by);
          total += by;
        }
      }
    }

    private void partition() {
      minority.clear();
      IntStream.range(0, random.nextInt(3)).forEach(_ -> minority.add(any(workers)));
    }

    /** Sweeps and folds as if the other side of a partition had been removed. */
    private void maintain(TestWorker worker) {
      peersOf(worker).forEach(worker::repairFrom);
      worker.sweeper.onCompared(nowMillis, true);
      worker.sweeper.sweep();
      worker.replica.retired().fold();
      if (minority.isEmpty()) {
        worker.replica.slotsOfEarlierRuns().forEach(worker.replica::adoptEarlierRuns);
      }
    }

    private void replace(TestWorker worker) {
      if (peersOf(worker).isEmpty()) {
        return;
      }
      int place = workers.indexOf(worker);
      if (place > 0) {
        worker.replica.retired().includeOwn();
      }
      worker.passCountsTo(any(peersOf(worker)));
      nowMillis++;
      TestWorker next = start(place);
      if (place == 0 && !backups.isEmpty()) {
        List<Bucket> disk = any(backups);
        next.replica.slots().forEach(slot -> slot.join(disk.get(slot.id().ordinal())));
        next.replica.log().addGap();
        next.sweeper.sweep();
      }
      minority.remove(worker);
      ownCounts.remove(worker);
      ownCounts.put(next, 0L);
      workers.set(place, next);
    }

    private void settle() {
      for (int round = 0; round < 2; round++) {
        nowMillis += 5_000;
        workers.forEach(this::maintain);
        workers.forEach(each -> peersOf(each).forEach(each::replicateTo));
      }
    }

    private void checkConvergence() {
      minority.clear();
      settle();
      for (TestWorker each : workers) {
        assertThat(each.sum(LASTING)).as(seed).isEqualTo(total);
        assertThat(each.counts(LASTING)).as(seed).hasSizeLessThanOrEqualTo(2 * WORKERS);
        ownCounts.forEach(
            (owner, count) -> assertThat(each.sum(owner.id.toString())).as(seed).isEqualTo(count));
      }
      any(workers).delete(LASTING);
      nowMillis += 60_000;
      settle();
      for (TestWorker each : workers) {
        assertThat(each.replica.slots()).as(seed).allMatch(slot -> slot.bucket().size() == 0);
      }
    }
  }
}
