package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.childjvms.driver.ProgramRegistry.Reported;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reports of the holders a, b and c, as worker d sees them while a is suspected. */
final class ProgramIndexTest {

  private static final ProgramName NAME = ProgramName.parse("App-1@a");
  private static final ProgramStatus FIRST = ProgramStatus.started(NAME, "me", 0).withRestarts(1);
  private static final ProgramStatus SECOND = FIRST.restartedOn("c", 0);

  private static NodeInfo node(String name) {
    NodeState state = name.equals("a") ? NodeState.SUSPECTED : NodeState.UP;
    return new NodeInfo(new NodeId(name), name.charAt(0), name + ":1", Set.of(), true, state);
  }

  private static Reported report(String worker, ProgramStatus status) {
    return new Reported(status, PeerId.of(node(worker)), false);
  }

  private static ProgramIndex indexOf(Reported... reports) {
    List<NodeInfo> nodes = Stream.of("a", "b", "c", "d").map(ProgramIndexTest::node).toList();
    var view = new MembershipView(PeerId.of(node("d")), true, nodes, 0);
    return ProgramIndex.of(view, List.of(), List.of(reports));
  }

  @Test
  void aProgramIsListedCountedAndReachedAtItsLatestAttempt() {
    ProgramIndex index = indexOf(report("a", FIRST), report("b", FIRST), report("c", SECOND));
    assertThat(index.list()).containsExactly(SECOND);
    assertThat(index.findHolder(NAME)).contains(new NodeId("c"));
    assertThat(index.countRunning(Stream.of(new NodeId("a"), new NodeId("c"))))
        .isEqualTo(Map.of("a", 0, "c", 1));
  }

  @Test
  void theLatestAttemptCountsAlsoIfOnlyAnotherHolderReportsIt() {
    ProgramStatus third = SECOND.restartedOn("a", 0);
    assertThat(indexOf(report("c", SECOND), report("b", third)).list()).containsExactly(third);
  }

  @Test
  void anotherHolderAnswersForASuspectedWorkerUnlessTheProgramHasEndedThere() {
    assertThat(indexOf(report("a", FIRST), report("b", FIRST)).findHolder(NAME))
        .contains(new NodeId("b"));
    ProgramStatus ended = FIRST.exited(0, 0);
    assertThat(indexOf(report("a", ended), report("b", ended)).findHolder(NAME))
        .contains(new NodeId("a"));
  }

  @Test
  void theLastReportOfADeadHolderDoesNotBringBackADeletedProgram() {
    var dead = new Reported(FIRST.unconfirmed(0), PeerId.of(node("e")), true);
    assertThat(indexOf(dead, report("b", SECOND.exited(0, 0).deleted())).list()).isEmpty();
    assertThat(indexOf(dead).findHolder(NAME)).isEmpty();
    assertThat(indexOf(dead).list()).singleElement().matches(ProgramStatus::mayStillRun);
  }
}
