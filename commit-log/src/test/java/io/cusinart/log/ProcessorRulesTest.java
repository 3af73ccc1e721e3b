package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.services.Scheduler;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which records a processor repeats and warns of, in simulated time. */
@Tag("pure")
final class ProcessorRulesTest {

  private static final NodeId NODE = new NodeId("a");
  private static final long INCARNATION = 7;

  @RegisterExtension final LogRecorder logged = new LogRecorder(LogProcessor.class.getName());

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final Scheduler clock = cluster.node(1).services().scheduler();
  private Set<Long> suspects = Set.of();
  private boolean answers = true;
  private final OutageDetector outages = new OutageDetector(() -> answers, () -> suspects, clock);

  private void advanceSeconds(int seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  private static Receipt receiptOf(Receipt.End end) {
    var attempt = new Receipt.Attempt(1, NODE, INCARNATION, Duration.ZERO, Duration.ZERO, end);
    return new Receipt(new TaskId(1, 1), List.of(attempt), Duration.ZERO);
  }

  private boolean blamesRecordFor(Throwable thrown) {
    var failure =
        new RuntimeFailure.ComputationFailed(
            NODE, thrown.getClass().getName(), "", thrown.toString());
    return outages.isDecided(new Outcome.Failed<>(failure, receiptOf(Receipt.End.FAILED)));
  }

  @Test
  void onlyTheClassOfAFailureShowsAnOutage() {
    var unavailable = new RuntimeFailure.Unavailable("later", Duration.ZERO);

    assertThat(blamesRecordFor(unavailable)).isFalse();
    assertThat(blamesRecordFor(new RuntimeFailure.NoAvailableNodes("none"))).isFalse();
    assertThat(blamesRecordFor(new RuntimeFailure.Invalid("bad"))).isTrue();
    assertThat(blamesRecordFor(new NumberFormatException(unavailable.toString()))).isTrue();
  }

  private boolean blamesRecordForALaterTimeout(boolean started) {
    advanceSeconds(11);
    return outages.isDecided(
        new Outcome.Cancelled<>(started, Outcome.Cause.DEADLINE, receiptOf(Receipt.End.CANCELLED)));
  }

  @Test
  void timeoutCountsOnlyIfTheTaskRanOnAWorkingCluster() {
    assertThat(blamesRecordForALaterTimeout(true)).isTrue();
    assertThat(blamesRecordForALaterTimeout(false)).isFalse();

    suspects = Set.of(INCARNATION);
    assertThat(blamesRecordForALaterTimeout(true)).isFalse();
    assertThat(blamesRecordForALaterTimeout(true)).isTrue();

    answers = false;
    assertThat(blamesRecordForALaterTimeout(true)).isFalse();
  }

  @Test
  void attemptOnASilentWorkerIsAwaitedUntilShortlyAfterItsReturn() {
    var abandoned = new AbandonedAttempts(() -> suspects, clock);
    suspects = Set.of(INCARNATION);
    abandoned.addFrom(receiptOf(Receipt.End.COMPLETED));
    assertThat(abandoned.mayStillRun()).isFalse();

    abandoned.addFrom(receiptOf(Receipt.End.SUSPECTED));
    advanceSeconds(15);
    assertThat(abandoned.mayStillRun()).isTrue();
    suspects = Set.of();
    assertThat(abandoned.mayStillRun()).isTrue();
    advanceSeconds(2);
    assertThat(abandoned.mayStillRun()).isFalse();
  }

  @Test
  void onlyARecordThatHoldsUpItsGroupIsLogged() {
    var warnings = new ProcessorWarnings("orders", "g", clock);
    warnings.startWaiting(4);
    advanceSeconds(29);
    warnings.stopWaiting();
    warnings.startWaiting(5);
    advanceSeconds(31);

    assertThat(logged.lines())
        .singleElement()
        .asString()
        .startsWith("Offset 5 of [orders] has held up group [g]");
  }

  @Test
  void recordsThatAreRepeatedTogetherAreLoggedOnce() {
    var warnings = new ProcessorWarnings("orders", "g", clock);
    for (int repeat = 0; repeat < 12; repeat++) {
      LongStream.range(3, 7).forEach(offset -> warnings.onRepeated(offset, timeout(false)));
    }

    assertThat(logged.lines())
        .singleElement()
        .asString()
        .startsWith("Group [g] keeps repeating 4 records of [orders]: offset 3");
  }

  private static Outcome<?> timeout(boolean started) {
    return new Outcome.Cancelled<>(
        started, Outcome.Cause.DEADLINE, receiptOf(Receipt.End.CANCELLED));
  }

  @Test
  void atMostOnceTaskIsRepeatedAfterATimeoutOnlyIfItHasNotStarted() {
    var repeats = new RepeatPolicy(Delivery.atMostOnce(), RepeatPolicy.UNLIMITED);

    assertThat(repeats.tryRepeat(0, timeout(false))).isTrue();
    assertThat(repeats.tryRepeat(0, timeout(true))).isFalse();
  }

  @Test
  void limitCountsTheTimeoutsOfEachRecordButNoLostTasks() {
    var repeats = new RepeatPolicy(Delivery.DEFAULT, 1);
    var lost = new Outcome.Unknown<>("lost", receiptOf(Receipt.End.SUSPECTED));

    assertThat(repeats.tryRepeat(0, lost)).isTrue();
    assertThat(repeats.tryRepeat(0, timeout(true))).isTrue();
    assertThat(repeats.tryRepeat(1, timeout(false))).isTrue();
    assertThat(repeats.tryRepeat(0, timeout(false))).isFalse();
    assertThat(repeats.tryRepeat(0, lost)).isTrue();
  }
}
