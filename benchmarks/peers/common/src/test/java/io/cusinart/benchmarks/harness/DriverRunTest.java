package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A run with a system in this JVM and without a victim: everything but the kill is measured. */
@Tag("slow")
@Timeout(60)
final class DriverRunTest {

  private final List<DriverMessage> words = new ArrayList<>();

  private void run(PeerDriver driver) throws Exception {
    Peer peer =
        new Peer() {
          @Override
          public String version() {
            return "1";
          }

          @Override
          public List<String> settings() {
            return List.of("none");
          }

          @Override
          public void member(MemberAddress address) {}

          @Override
          public PeerDriver drive(MemberAddress address) {
            return driver;
          }
        };
    var address = new MemberAddress(0, List.of(1, 2), Path.of(""));
    // This process is its own member. It cannot kill itself, and the other measurements do not
    // depend on it.
    var plan =
        new DriverPlan(
            Duration.ofMillis(60),
            System.currentTimeMillis(),
            0,
            List.of(ProcessHandle.current().pid()));
    try {
      new DriverRun(peer, address, plan, words::add).run();
    } finally {
      assertThat(words).contains(new DriverMessage.Version("1"), new DriverMessage.Setting("none"));
    }
  }

  private EnumSet<Metric> missing() {
    var missing = EnumSet.noneOf(Metric.class);
    for (DriverMessage word : words) {
      if (word instanceof DriverMessage.Missing(Metric metric, String _, String _)) {
        missing.add(metric);
      }
    }
    return missing;
  }

  private long results() {
    return words.stream()
        .filter(
            word -> word instanceof DriverMessage.Figure || word instanceof DriverMessage.Missing)
        .count();
  }

  /** Runs tasks on the calling thread. */
  private static class LocalDriver implements PeerDriver {
    @Override
    public int members() {
      return 1;
    }

    @Override
    public void submit(TaskKind body, int number, CompletionCallback<Long> callback) {
      callback.done(body.run(number));
    }

    @Override
    public void echo(byte[] bytes, CompletionCallback<byte[]> callback) {
      callback.done(bytes.clone());
    }

    @Override
    public void bulk(SequenceChecker numbers) throws Exception {
      while (numbers.open()) {
        numbers.addResult(numbers.next());
      }
    }
  }

  @Test
  void everyMetricHasExactlyOneResult() throws Exception {
    run(new LocalDriver());

    assertThat(results()).isEqualTo(BenchmarkSuite.TASKS.metrics().size());
    assertThat(missing())
        .containsExactlyInAnyOrder(
            Metric.KILL_DONE, Metric.KILL_GAP, Metric.KILL_FAILED, Metric.KILL_DUPLICATES);
  }

  @Test
  void wrongBytesFailTheMeasurementOfLargeValues() throws Exception {
    run(
        new LocalDriver() {
          @Override
          public void echo(byte[] bytes, CompletionCallback<byte[]> callback) {
            callback.done(new byte[bytes.length]);
          }
        });

    assertThat(missing()).contains(Metric.BIG_RATE).doesNotContain(Metric.ONE_P50);
  }

  @Test
  void aBulkFormThatLosesANumberHasNoFigure() throws Exception {
    run(
        new LocalDriver() {
          @Override
          public void bulk(SequenceChecker numbers) throws Exception {
            numbers.next();
            super.bulk(numbers);
          }
        });

    assertThat(missing()).contains(Metric.BULK_RATE).doesNotContain(Metric.BIG_RATE);
  }

  @Test
  void aSystemThatFailsATaskHasNoFigureForIt() throws Exception {
    run(
        new LocalDriver() {
          @Override
          public void submit(TaskKind body, int number, CompletionCallback<Long> callback) {
            callback.failed(new IllegalStateException("no"));
          }
        });

    assertThat(missing()).contains(Metric.ONE_P50, Metric.RATE_1024, Metric.BODIES_RATE);
    assertThat(results()).isEqualTo(BenchmarkSuite.TASKS.metrics().size());
  }
}
