package io.cusinart.core.membership.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The detector of worker 0, among workers 1 to 4. Helpers reply that they miss the member too. */
final class SwimDetectorTest implements SwimDetector.Effects {
  private static final Deadlines DEADLINES =
      new Deadlines(Duration.ofSeconds(1), Duration.ofMillis(2_800), Duration.ofSeconds(17));

  private final SwimDetector detector = new SwimDetector(0, true, DEADLINES, this);
  private final List<RingMember> members =
      new ArrayList<>(
          LongStream.range(0, 5)
              .mapToObj(each -> new RingMember(each, true, RingMember.Phase.UP))
              .toList());
  private final List<Runnable> replies = new ArrayList<>();
  private final Set<Long> pinged = new HashSet<>();
  private final Set<Long> silent = new HashSet<>();
  private Map<Long, Integer> reports = Map.of();
  private Set<Long> suspected = Set.of();
  private PortState port = PortState.ACCEPTS;
  private boolean fullMesh;

  @Override
  public void ping(long member) {
    pinged.add(member);
    if (!silent.contains(member)) {
      replies.add(() -> detector.onAnswer(member));
    }
  }

  @Override
  public void askHelper(long helper, long member) {
    if (!silent.contains(helper)) {
      replies.add(() -> detector.onHelperReply(helper, member, false));
    }
  }

  @Override
  public void probePort(long member) {
    replies.add(() -> detector.onPortProbed(member, port));
  }

  private Evidence tick(Duration elapsed) {
    var view = new SwimDetector.View(new MonitoringRing(0, members), reports, suspected, fullMesh);
    Evidence evidence = detector.onTick(view, elapsed.toNanos());
    replies.forEach(Runnable::run);
    replies.clear();
    return evidence;
  }

  private Evidence run(int seconds) {
    for (int i = 1; i < 4 * seconds; i++) {
      tick(SwimDetector.TICK);
    }
    return tick(SwimDetector.TICK);
  }

  private void grow() {
    LongStream.range(5, 10)
        .forEach(each -> members.add(new RingMember(each, true, RingMember.Phase.UP)));
  }

  @Test
  void workerMonitorsFourWorkersAndTheClientsBetweenThem() {
    grow();
    members.set(2, new RingMember(2, false, RingMember.Phase.UP));

    run(5);

    assertThat(pinged).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void suspectedMembersAreMonitoredOnlyWhileTheyAreFew() {
    grow();
    suspected = Set.of(5L, 6L, 7L, 8L, 9L);
    run(5);
    assertThat(pinged).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);

    suspected = Set.of(8L, 9L);
    run(5);
    assertThat(pinged).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 8L, 9L);
  }

  @Test
  void inAFullMeshAllMembersAreMonitoredAndReportedWithoutHelpers() {
    grow();
    fullMesh = true;
    silent.addAll(LongStream.range(1, 10).boxed().toList());

    assertThat(run(4).unreachable()).hasSize(9);
  }

  @Test
  void silenceThatNoHelperConfirmsTakesTwiceAsLong() {
    run(1);
    silent.addAll(LongStream.range(1, 5).boxed().toList());

    assertThat(run(4).unreachable()).isEmpty();
    assertThat(run(2).unreachable()).contains(1L);
  }

  @Test
  void refusedPortMakesAMemberOverdueAsSoonAsItIsUnreachable() {
    run(1);
    silent.add(1L);
    port = PortState.REFUSES;

    assertThat(run(3).overdue()).containsExactly(1L);
  }

  @Test
  void memberThatHasNeverAnsweredSinceItJoinedGetsThreeTimesAsLong() {
    silent.add(1L);

    assertThat(run(16).unreachable()).isEmpty();
    assertThat(run(34).overdue()).isEmpty();
    assertThat(run(2).overdue()).containsExactly(1L);
  }

  @Test
  void workerProbesADistantMemberOnlyIfSeveralOthersKeepReportingIt() {
    grow();
    reports = Map.of(8L, 1, 9L, 2);

    run(15);

    assertThat(pinged).contains(9L).doesNotContain(8L);
  }

  private void answerAfter(int seconds, List<Long> late) {
    silent.addAll(late);
    run(seconds);
    silent.clear();
    run(1);
  }

  @Test
  void lateAnswersOfSeveralMembersExtendTheDeadlinesUntilTheyAreOnTimeAgain() {
    run(1);

    answerAfter(2, List.of(1L));
    assertThat(detector.slowdown()).isOne();

    answerAfter(2, List.of(1L, 2L, 3L, 4L));
    assertThat(detector.slowdown()).isGreaterThan(4);

    run(30);
    assertThat(detector.slowdown()).isOne();
  }

  @Test
  void answersThatAnOutageOfTheNetworkHasDelayedDoNotExtendTheDeadlines() {
    List<Long> all = List.of(1L, 2L, 3L, 4L);
    run(1);

    silent.addAll(all);
    port = PortState.SILENT;
    run(3);
    // TCP's back-off delays the answers even after the ports have become reachable.
    port = PortState.ACCEPTS;
    answerAfter(3, all);
    assertThat(detector.slowdown()).isOne();

    answerAfter(2, all);
    assertThat(detector.slowdown()).isGreaterThan(4);
  }

  @Test
  void nodeThatWasPausedExtendsItsDeadlines() {
    run(1);
    silent.add(1L);

    assertThat(tick(Duration.ofMinutes(1)).unreachable()).isEmpty();
    assertThat(detector.slowdown()).isEqualTo(4);
    assertThat(run(4).unreachable()).isEmpty();
    assertThat(run(4).unreachable()).containsExactly(1L);
    assertThat(detector.slowdown()).isOne();
  }

  @Test
  void memberThatIsDownIsReportedSoThatPekkoRemovesIt() {
    members.set(1, new RingMember(1, true, RingMember.Phase.ENDED));
    silent.add(1L);

    assertThat(run(4).unreachable()).containsExactly(1L);
  }
}
