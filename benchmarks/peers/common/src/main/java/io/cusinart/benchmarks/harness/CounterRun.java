package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Measures the writes of one system in one round, on a member. Single use; not thread-safe. */
final class CounterRun {

  /**
   * Time within which all other members must see the acknowledged increments. If they do not, no
   * result is reported.
   */
  private static final Duration SEEN_WITHIN = Duration.ofSeconds(1);

  private static final int WARM_UP_THREADS = 16;

  private final CounterPeer peer;
  private final MemberAddress address;
  private final Duration length;
  private final ResultLog results;

  CounterRun(
      CounterPeer peer, MemberAddress address, Duration length, Consumer<DriverMessage> listener) {
    this.peer = peer;
    this.address = address;
    this.length = length;
    this.results = new ResultLog(BenchmarkSuite.STATE, listener);
  }

  /** Reports a result for every metric, or the reason why there is none. Blocks. */
  void run() throws Exception {
    results.runAll(this::measure);
  }

  private void measure() throws Exception {
    CounterMember member = peer.join(address);
    address.awaitMembers(member::members);
    results.describeSystem(peer.version(), peer.settings());
    var readings = new SharedReadings(address);
    var local = new LevelMeasurement(member, AckLevel.HERE, readings);
    local.measure(Metric.HERE_1, Metric.HERE_16, Metric.HERE_64);
    results.runStep("seen", () -> results.put(Metric.HERE_SEEN, local.longestMillis()));
    new LevelMeasurement(member, AckLevel.MAJORITY, readings)
        .measure(Metric.MAJORITY_1, Metric.MAJORITY_16, Metric.MAJORITY_64);
    member.mapPut().ifPresentOrElse(this::measurePuts, this::skipPuts);
  }

  private void skipPuts() {
    List.of(Metric.PUT_1, Metric.PUT_16, Metric.PUT_64)
        .forEach(
            each -> results.missing(each, DriverMessage.NONE, "only its counters are measured"));
  }

  private void measurePuts(BiConsumer<String, String> put) {
    List<String> keys = StateClientRun.KEYS;
    ResultLog.Measurement call =
        () ->
            put.accept(
                keys.get(ThreadLocalRandom.current().nextInt(keys.size())),
                "value-" + System.nanoTime());
    results.runStep(
        "puts, warm-up", () -> new CounterLoop(call, WARM_UP_THREADS).run(length.multipliedBy(2)));
    measurePuts(Metric.PUT_1, new CounterLoop(call, 1));
    measurePuts(Metric.PUT_16, new CounterLoop(call, 16));
    measurePuts(Metric.PUT_64, new CounterLoop(call, 64));
  }

  private void measurePuts(Metric metric, CounterLoop loop) {
    results.runStep(
        String.format(Locale.ROOT, "puts, %d in flight", loop.threads()),
        () -> {
          loop.run(length.dividedBy(3));
          results.put(metric, loop.run(length).perSecond());
        },
        metric);
  }

  /** The measurements at one level. */
  private final class LevelMeasurement {

    private final CounterMember member;
    private final AckLevel level;
    private final SharedReadings readings;
    private long sum;
    private long longestNanos;

    LevelMeasurement(CounterMember member, AckLevel level, SharedReadings readings) {
      this.member = member;
      this.level = level;
      this.readings = readings;
    }

    void measure(Metric one, Metric some, Metric many) {
      results.runStep(level + ", warm-up", () -> count(WARM_UP_THREADS, length.multipliedBy(2)));
      measure(one, 1);
      measure(some, 16);
      measure(many, 64);
    }

    private void measure(Metric metric, int threads) {
      results.runStep(
          String.format(Locale.ROOT, "%s, %d in flight", level, threads),
          () -> {
            count(threads, length.dividedBy(3));
            results.put(metric, count(threads, length));
          },
          metric);
    }

    private double count(int threads, Duration time) throws InterruptedException {
      CounterLoop.Result made = new CounterLoop(() -> member.increment(level), threads).run(time);
      sum += made.calls();
      long endedNanos = System.nanoTime();
      readings.await(level, sum, SEEN_WITHIN);
      longestNanos = Math.max(longestNanos, System.nanoTime() - endedNanos);
      return made.perSecond();
    }

    double longestMillis() {
      if (sum == 0) {
        throw new MeasurementFailure("nothing was counted");
      }
      return longestNanos / 1e6;
    }
  }
}
