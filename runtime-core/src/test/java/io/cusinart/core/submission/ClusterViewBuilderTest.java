package io.cusinart.core.submission;

import static io.cusinart.core.submission.TestNodes.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.submission.ClusterViewBuilder.Changes;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.submission.scheduling.NodeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

final class ClusterViewBuilderTest {

  private static final List<NodeState> STATES = List.of(NodeState.values());

  private final OutstandingWork outstanding = new OutstandingWork();
  private final ClusterViewBuilder builder = new ClusterViewBuilder(new NodeId("a"), outstanding);

  private static LoadReport report(long incarnation, int queued) {
    return new LoadReport(incarnation, 2, 0, 0, 1, queued, 0, 0, 0, 0, 0, null);
  }

  private NodeView seen(String name) {
    return builder.view().find(new NodeId(name)).orElseThrow();
  }

  @Test
  void initialViewIsEmptyAndEveryNodeIsDown() {
    assertThat(builder.view()).isEqualTo(ClusterView.EMPTY);
    assertThat(builder.stateOf(1)).isEqualTo(NodeState.DOWN);
  }

  @Test
  void viewSortsNodesByNameAndNamesTheSubmittersOwn() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP), worker("a", 1, NodeState.UP)));

    assertThat(builder.view().nodes())
        .extracting(each -> each.info().id().value())
        .containsExactly("a", "b");
    assertThat(builder.view().self()).contains(new NodeId("a"));
  }

  @Test
  void clientIsNotAWorkerInItsOwnView() {
    builder.updateNodes(
        List.of(new NodeInfo(new NodeId("a"), 1, "h:1", Set.of(), false, NodeState.UP)));

    assertThat(builder.view().self()).isEmpty();
  }

  @Test
  void loadReportIsStoredWithTheOutstandingWorkOfThatTime() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));
    outstanding.add(2, 500);
    builder.updateLoad(report(2, 3));
    outstanding.add(2, 500);

    assertThat(seen("b"))
        .isEqualTo(new NodeView(worker("b", 2, NodeState.UP), Optional.of(report(2, 3)), 500));
  }

  @Test
  void loadReportSurvivesAStateChangeButNotTheRemovalOfItsNode() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));
    builder.updateLoad(report(2, 3));
    builder.updateNodes(List.of(worker("b", 2, NodeState.DRAINING)));
    assertThat(seen("b").load()).contains(report(2, 3));

    builder.updateNodes(List.of());
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));
    assertThat(seen("b").load()).isEmpty();
  }

  /**
   * A report belongs to an incarnation; otherwise a restarted node would look as loaded as before.
   */
  @Test
  void restartedNodeHasNoLoadReport() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));
    builder.updateLoad(report(2, 3));
    builder.updateNodes(List.of(worker("b", 3, NodeState.UP)));
    builder.updateLoad(report(2, 4));

    assertThat(seen("b")).isEqualTo(NodeView.withoutReport(worker("b", 3, NodeState.UP)));
  }

  @Test
  void publishedViewDoesNotChange() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));
    ClusterView before = builder.view();
    builder.updateNodes(List.of());

    assertThat(before.nodes()).hasSize(1);
    assertThat(builder.view().nodes()).isEmpty();
  }

  @Test
  void nodeIsNamedByIncarnationOrByAPlaceholder() {
    builder.updateNodes(List.of(worker("b", 2, NodeState.UP)));

    assertThat(builder.nameOf(2)).isEqualTo(new NodeId("b"));
    assertThat(builder.nameOf(-1)).isEqualTo(new NodeId("unknown-ffffffffffffffff"));
  }

  @Nested
  class ChangesOfState {

    private Changes change(NodeInfo... nodes) {
      return builder.updateNodes(List.of(nodes));
    }

    @Test
    void suspicionIsReportedOnceUntilTheNodeIsTrustedAgain() {
      change(worker("b", 2, NodeState.UP));

      assertThat(change(worker("b", 2, NodeState.SUSPECTED)).suspected()).containsExactly(2L);
      assertThat(change(worker("b", 2, NodeState.SUSPECTED)).suspected()).isEmpty();
      assertThat(change(worker("b", 2, NodeState.UP)))
          .isEqualTo(new Changes(List.of(2L), List.of(), List.of(), List.of()));
      assertThat(change(worker("b", 2, NodeState.SUSPECTED)).suspected()).containsExactly(2L);
    }

    @Test
    void nodeThatJoinsTheViewAsSuspectedIsReportedAsSuspected() {
      assertThat(change(worker("b", 2, NodeState.SUSPECTED)).suspected()).containsExactly(2L);
    }

    @Test
    void nodeThatIsDownOrNoLongerListedIsReportedAsGone() {
      change(
          worker("b", 2, NodeState.UP), worker("c", 3, NodeState.UP), worker("d", 4, NodeState.UP));

      assertThat(change(worker("b", 2, NodeState.DOWN), worker("c", 3, NodeState.DRAINING)).gone())
          .containsExactlyInAnyOrder(2L, 4L);
    }

    @Test
    void oldIncarnationIsReportedAsGoneWhenANewOneAppears() {
      change(worker("b", 2, NodeState.UP));

      assertThat(change(worker("b", 3, NodeState.UP)).gone()).containsExactly(2L);
    }
  }

  /** After any history, a node that may hold tasks and cannot complete them is reported as gone. */
  @Test
  void everyLostNodeIsReportedInAnyHistory() {
    for (long seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      var tried = new ClusterViewBuilder(new NodeId("a"), outstanding);
      Map<Long, NodeState> before = new HashMap<>();
      for (int step = 0; step < 20; step++) {
        Map<Long, NodeState> now = new HashMap<>();
        for (long incarnation = 0; incarnation < 4; incarnation++) {
          if (random.nextInt(4) > 0) {
            now.put(incarnation, STATES.get(random.nextInt(STATES.size())));
          }
        }
        var nodes = new ArrayList<NodeInfo>();
        now.forEach((each, state) -> nodes.add(worker("n" + each, each, state)));
        Changes losses = tried.updateNodes(nodes);

        String name = "seed %d step %d".formatted(seed, step);
        assertThat(losses.gone()).as(name).containsAll(gone(before, now));
        assertThat(losses.gone()).as(name).doesNotContainAnyElementsOf(alive(now));
        assertThat(losses.suspected())
            .as(name)
            .containsExactlyInAnyOrderElementsOf(suspected(before, now));
        now.forEach((each, state) -> assertThat(tried.stateOf(each)).as(name).isEqualTo(state));
        before = now;
      }
    }
  }

  private static List<Long> gone(Map<Long, NodeState> before, Map<Long, NodeState> now) {
    return before.keySet().stream()
        .filter(each -> !now.containsKey(each) || now.get(each) == NodeState.DOWN)
        .filter(each -> !now.containsKey(each) || before.get(each) != NodeState.DOWN)
        .toList();
  }

  private static List<Long> alive(Map<Long, NodeState> now) {
    List<Long> alive =
        now.keySet().stream().filter(each -> now.get(each) != NodeState.DOWN).toList();
    return alive.isEmpty() ? List.of(-1L) : alive;
  }

  private static List<Long> suspected(Map<Long, NodeState> before, Map<Long, NodeState> now) {
    return now.keySet().stream()
        .filter(each -> now.get(each) == NodeState.SUSPECTED)
        .filter(each -> before.get(each) != NodeState.SUSPECTED)
        .toList();
  }
}
