package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.TaskId;
import io.cusinart.core.events.Event;
import io.cusinart.core.events.EventPage;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.history.TimelinePage;
import io.cusinart.core.operator.history.TimelinePage.Span;
import io.cusinart.core.operator.history.TimelinePage.State;
import io.cusinart.core.operator.history.TraceReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterStateTest {
  private final AdminClient.QueryException noReply =
      new AdminClient.QueryException("no reply", false);

  private final AtomicLong clock = new AtomicLong(1_000_000);
  private final ClusterState state = new ClusterState(clock::get);

  ClusterStateTest() {
    members(worker("a", NodeState.UP));
  }

  private static NodeInfo worker(String name, NodeState state) {
    return new NodeInfo(new NodeId(name), 1, "127.0.0.1:1", Set.of(), true, state);
  }

  private void members(NodeInfo... nodes) {
    var lines = Stream.of(nodes).map(each -> new OperatorReply.NodeLine(each, null, List.of()));
    state.statusReceived(new OperatorReply.Status("c", "a", "", lines.toList()));
  }

  private static Span span(String task, int attempt, State state) {
    return span(new TimelinePage.Identity(task, attempt, false), state);
  }

  private static Span span(TimelinePage.Identity identity, State state) {
    return new Span(
        identity, 3, new TimelinePage.Code("Work", 0, false), 500_000, 200_000, state, null);
  }

  /** Lets a second pass, and then delivers a reply of the worker "a". */
  private void reply(String process, long completed, List<Span> ended, Span... running) {
    var page = new TimelinePage(process, completed, completed, false, ended, List.of(running));
    state.timelineReceived("a", page, clock.addAndGet(1_000), Map.of());
  }

  private Lane.View lane() {
    return state.overview("").lanes().getFirst();
  }

  @Test
  void aTimelineIsIncompleteForAsLongAsItCoversAttemptsThatWereLeftOut() {
    reply("first", 1, List.of(span("t-1-1", 1, State.COMPLETED)));
    assertThat(state.incompleteWorkers()).isEmpty();

    reply("first", 3, List.of(span("t-1-7", 1, State.COMPLETED)));
    assertThat(state.incompleteWorkers()).as("the worker has dropped one").containsExactly("a");

    clock.addAndGet(ClusterState.RETENTION_MILLIS);
    assertThat(state.incompleteWorkers()).isEmpty();

    var sampled =
        new TimelinePage("first", 3, 9, false, List.of(), List.of(), Map.of(), 60_000_000);
    state.timelineReceived("a", sampled, clock.get(), Map.of());
    assertThat(lane().incompleteUntil()).isEqualTo(clock.get() - 60_000);
  }

  @Test
  void aKilledWorkerHasAnOutageFromItsLastReplyAndLosesItsRunningAttempts() {
    reply("first", 0, List.of(), span("t-1-1", 1, State.RUNNING));
    clock.addAndGet(1_000);
    state.timelineFailed("a", noReply);
    members();

    assertThat(lane().outages()).containsExactly(new Lane.Outage(1_001_000, null, "silent"));
    assertThat(lane().running()).extracting(Bar::state).containsExactly("lost");
    assertThat(state.overview("").cluster().nodes())
        .extracting(NodeRow::state)
        .containsExactly("removed");

    members(worker("a", NodeState.UP), worker("a", NodeState.DOWN));
    reply("second", 0, List.of());

    assertThat(lane().outages())
        .containsExactly(new Lane.Outage(1_001_000, 1_003_000L, "restarted"));
    assertThat(state.overview("").changes().bars())
        .extracting(each -> each.work().task(), Bar::start, Bar::state)
        .containsExactly(tuple("t-1-1", 1_000_500L, "lost"));
    assertThat(state.members()).extracting(NodeRow::state).containsExactly("up");
  }

  @Test
  void anAttemptIsNoRepeatIfTheEarlierOnesHaveNotStarted() {
    Span moved = span(new TimelinePage.Identity("t-1-1", 2, true), State.COMPLETED);
    reply("first", 2, List.of(moved, span("t-1-7", 2, State.COMPLETED)));

    assertThat(state.timeline())
        .filteredOn(each -> each.repeats() != null)
        .extracting(each -> each.work().task())
        .containsExactly("t-1-7");
  }

  @Test
  void aPausedWorkerLosesNothing() {
    reply("first", 0, List.of(), span("t-1-1", 1, State.RUNNING));
    state.timelineFailed("a", noReply);
    reply("first", 3, List.of(span("t-1-1", 1, State.COMPLETED)));

    assertThat(lane().outages()).extracting(Lane.Outage::kind).containsExactly("silent");
    assertThat(state.barsOf(new TaskId(1, 3))).extracting(Bar::state).containsExactly("completed");
    assertThat(state.barsOf(new TaskId(1, 4))).isEmpty();
  }

  @Test
  void aDrainedWorkerHasLeftAndIsForgottenWithItsHistory() {
    reply("first", 0, List.of());
    members(worker("a", NodeState.DRAINING));
    members();

    assertThat(lane().outages()).extracting(Lane.Outage::kind).containsExactly("left");

    clock.addAndGet(ClusterState.RETENTION_MILLIS + 1);
    members();

    assertThat(state.overview("").lanes()).isEmpty();
  }

  @Test
  void aDrainBetweenTwoPollsIsLearnedFromTheEvents() {
    reply("first", 0, List.of(), span("t-1-1", 1, State.RUNNING));
    state.timelineFailed("a", noReply);
    members();
    state.eventsReceived(new EventPage("of b", 0, List.of(new Event(1, 0, "left", "a", ""))), 0);
    members();

    assertThat(lane().outages()).containsExactly(new Lane.Outage(1_001_000, null, "left"));
    assertThat(lane().running()).isEmpty();
  }

  @Test
  void eventsOfClientsDoNotDisplaceAFailure() {
    var failure = new Event(1, 0, "down", "a", "");
    state.eventsReceived(new EventPage("log", 0, List.of(failure)), 0);
    for (int i = 2; i <= 500; i++) {
      var joined = new Event(i, 0, "joined", "client-" + i, "");
      state.eventsReceived(new EventPage("log", 0, List.of(joined)), state.lastEvent());
    }

    assertThat(state.overview("").changes().events()).hasSize(200).endsWith(failure);
    assertThat(state.lastEvent()).isEqualTo(500);
  }

  @Test
  void aSingleReplyDoesNotDivideAnOutage() {
    reply("first", 0, List.of());
    state.timelineFailed("a", noReply);
    reply("first", 0, List.of());
    members();

    assertThat(lane().outages()).containsExactly(new Lane.Outage(1_001_000, null, "silent"));
  }

  @Test
  void nothingIsConcludedFromATimeInWhichNoWorkerWasPolled() {
    reply("first", 0, List.of());
    reply("first", 40, List.of(), span("t-1-1", 1, State.RUNNING));
    assertThat(lane().perSecond()).isEqualTo(40);

    clock.addAndGet(60_000);
    assertThat(lane()).isEqualTo(new Lane.View("a", List.of(), List.of(), null, false, "", 0));

    reply("second", 50, List.of());
    assertThat(lane()).isEqualTo(new Lane.View("a", List.of(), List.of(), null, false, "", 0));
    assertThat(state.overview("").changes().bars()).isEmpty();
  }

  @Test
  void aWorkerThatRefusesTheQueryHasANoteInsteadOfAnOutage() {
    state.timelineFailed("a", new AdminClient.QueryException("no such service", true));

    assertThat(lane().note()).isEqualTo("no such service");
    assertThat(lane().outages()).isEmpty();
  }

  @Test
  void onlyAnAttemptWhosePredecessorMayHaveRunIsARedispatch() {
    Span second = span("t-1-1", 2, State.COMPLETED);

    assertThat(Bar.of("b", second, 0, reportWithFirstAttempt("lost")).repeats())
        .isEqualTo(new Bar.Predecessor("a", "lost"));
    assertThat(Bar.of("b", second, 0, reportWithFirstAttempt("refused")).repeats()).isNull();
    assertThat(Bar.of("b", second, 0, null).repeats()).isEqualTo(Bar.Predecessor.UNKNOWN);
  }

  private static TraceReport reportWithFirstAttempt(String end) {
    var attempts =
        List.of(
            new TraceReport.Attempt(1, "a", end, 0, 0),
            new TraceReport.Attempt(2, "b", "completed", 0, 0));
    return new TraceReport("t-1-1", 1, "client", "completed", "", attempts);
  }

  @Test
  void manyCompletedAttemptsEvictEachOtherButNoFailure() {
    reply("first", 0, List.of(span("t-1-1", 1, State.FAILED)));
    reply(
        "first",
        0,
        Collections.nCopies(ClusterState.MAX_BARS + 9, span("t-1-5", 1, State.COMPLETED)));

    assertThat(state.overview("").changes().bars())
        .hasSize(ClusterState.MAX_BARS + 1)
        .anyMatch(each -> each.state().equals("failed"));
  }

  @Test
  void aPageWithACursorGetsOnlyWhatIsNewAndAnyOtherStartsOver() {
    reply("first", 0, List.of(span("t-1-1", 1, State.COMPLETED)));
    String cursor = state.overview("").changes().cursor();
    reply("first", 0, List.of(span("t-1-4", 1, State.COMPLETED)));

    Overview.Changes next = state.overview(cursor).changes();
    assertThat(next.reset()).isFalse();
    assertThat(next.events()).isNull();
    assertThat(next.bars()).extracting(each -> each.work().task()).containsExactly("t-1-4");
    for (String foreign : List.of("7.1.0.0.0", "x", cursor + "9".repeat(30))) {
      assertThat(state.overview(foreign).changes().reset()).isTrue();
      assertThat(state.overview(foreign).changes().bars()).hasSize(2);
    }
  }

  @Test
  void theEventsOfAnotherNodeReplaceTheEarlierOnesFromTheirBeginning() {
    state.eventsReceived(eventPage("of a", 7), 0);
    assertThat(state.lastEvent()).isEqualTo(7);

    state.eventsReceived(eventPage("of b", 8), 7);
    assertThat(state.lastEvent()).isZero();

    state.eventsReceived(eventPage("of b", 1), 0);
    assertThat(state.overview("").changes().events())
        .extracting(Event::text)
        .containsExactly("of b");
  }

  private static EventPage eventPage(String log, long sequence) {
    return new EventPage(log, 0, List.of(new Event(sequence, 0, "up", "a", log)));
  }

  @Test
  void nodesAreSortedByTheirNumbers() {
    members(worker("node-10", NodeState.UP), worker("node-2", NodeState.UP));

    assertThat(state.members()).extracting(NodeRow::name).containsExactly("node-2", "node-10");
  }
}
