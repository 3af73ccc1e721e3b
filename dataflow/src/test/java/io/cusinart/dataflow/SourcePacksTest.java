package io.cusinart.dataflow;

import static io.cusinart.dataflow.Planner.Visibility.HIDDEN;
import static io.cusinart.dataflow.Planner.Visibility.VISIBLE;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tasks that are planned for many sources of {@link Dataset#read}. */
final class SourcePacksTest {

  private static final CallSite SITE = new CallSite("test", "Test.java:1");
  private static final int THREADS = 6;

  private record Reader(ComputationCost cost)
      implements DistributedComputation<Object, Stream<Object>> {
    @Override
    public Stream<Object> execute(Object source, TaskContext task) {
      return Stream.empty();
    }

    @Override
    public ComputationCost estimateCost(Object source) {
      return cost;
    }
  }

  private record Sized(List<NodeId> holders, long bytes) implements Target.Located {}

  private static Plan read(List<Object> sources, ComputationCost cost) {
    return Plan.ofSources(sources, new Reader(cost), SITE);
  }

  private static Plan read(int count, Object source) {
    return read(nCopies(count, source), ComputationCost.UNKNOWN);
  }

  private static ShufflePlans after(Plan plan) {
    return new ShufflePlans(plan, OptionalInt.empty(), SITE);
  }

  private static List<Integer> packsOf(Plan plan) {
    return SourcePacks.layoutOf(plan, THREADS).map(Layout::packs).orElse(List.of());
  }

  /** Returns the mappers and reducers of the last shuffle. */
  private static String tasksOf(Plan plan, Planner.Visibility visibility, boolean mayPack) {
    var planner = new Planner(plan, visibility, THREADS, () -> mayPack);
    Shuffle last = planner.shuffles().getLast();
    int mappers = planner.mappersOf(last).stream().mapToInt(Planner.Mappers::count).sum();
    return mappers + "x" + planner.reducersOf(last);
  }

  @Test
  void theFirstAndTheLastSourcesHaveATaskEach() {
    for (int count : List.of(200, 1_000, 8_000, 100_000)) {
      List<Integer> packs = packsOf(read(count, 0));

      assertThat(packs.stream().mapToInt(each -> each).sum()).isEqualTo(count);
      assertThat(packs).hasSizeLessThan(100 + count / 400).allMatch(each -> each <= 512);
      assertThat(packs.subList(0, THREADS)).containsOnly(1);
      assertThat(packs.reversed().subList(0, THREADS)).containsOnly(1);
    }
  }

  @Test
  void fewLargeHeavyOrBlockingSourcesAreNotPacked() {
    assertThat(packsOf(read(64, 0))).isEmpty();
    assertThat(packsOf(read(1_000, new Sized(List.of(), 10 << 20)))).isEmpty();
    assertThat(packsOf(read(1_000, new byte[200_000]))).isEmpty();
    assertThat(packsOf(read(nCopies(1_000, 0), ComputationCost.HEAVY))).isEmpty();
    assertThat(packsOf(read(nCopies(1_000, 0), ComputationCost.LIGHT.asBlocking()))).isEmpty();
  }

  @Test
  void largeSourcesAmongSmallOnesRunAlone() {
    var sources = new ArrayList<Object>(nCopies(1_000, new Sized(List.of(), 1_000)));
    sources.addAll(500, nCopies(3, new Sized(List.of(), 1 << 30)));

    assertThat(packsOf(read(sources, ComputationCost.UNKNOWN)).subList(20, 50))
        .containsSequence(1, 1, 1);
  }

  private static Optional<Narrowing> narrowingOf(Plan plan, Planner.Visibility visibility) {
    var planner = new Planner(plan, visibility, THREADS, () -> true);
    return planner.narrowingOf(planner.shuffles().getLast());
  }

  @Test
  void theSizeOfASampleChoosesTheHiddenReducers() {
    Narrowing rules = narrowingOf(after(read(1_000, 0)).distinct(), HIDDEN).orElseThrow();

    assertThat(rules.sampleOf(0)).isEqualTo(THREADS);
    assertThat(rules.reducersOf(List.of(6e3))).isEqualTo(14);
    assertThat(rules.reducersOf(List.of(6e6))).isEqualTo(238);
    assertThat(rules.reducersOf(List.of(Merge.UNKNOWN_BYTES))).isEqualTo(250);
  }

  @Test
  void visibleReducersStayAndSmallDataIsMergedBeforeThem() {
    Narrowing rules = narrowingOf(after(read(1_000, 0)).distinct(), VISIBLE).orElseThrow();

    assertThat(rules.reducersOf(List.of(6e3))).isEqualTo(250);
    assertThat(rules.mergesAll(0, List.of(6e3))).isTrue();
    assertThat(rules.mergesAll(0, List.of(6e6))).isFalse();
    assertThat(rules.mergesAll(0, List.of(Merge.UNKNOWN_BYTES))).isFalse();
  }

  @Test
  void sourcesWhoseValuesAreNotCombinedArePackedOnlyIfTheSampleIsSmall() {
    Plan groups = after(read(20_000, 0)).group(new Steps.Identity<>(), new Aggregations.Group<>());
    Narrowing rules = narrowingOf(groups, HIDDEN).orElseThrow();

    assertThat(rules.mappersOf(0, List.of(6e3)).count()).isLessThan(200);
    assertThat(rules.mappersOf(0, List.of(6e6)).count()).isEqualTo(20_000);
    assertThat(rules.reducersOf(List.of(6e6))).isEqualTo(12);
  }

  @Test
  void sourcesThatAreNotPackedAreSampledToo() {
    Plan blocking = read(nCopies(1_000, 0), ComputationCost.LIGHT.asBlocking());
    Narrowing rules = narrowingOf(after(blocking).distinct(), HIDDEN).orElseThrow();

    assertThat(rules.reducersOf(List.of(0.0))).isEqualTo(2 * THREADS);
  }

  @Test
  void noSampleIsTakenIfTheReducersAreFewOrChosenOrKnownToBeNeeded() {
    Plan many = read(1_000, 0);
    Plan large = read(1_000, new Sized(List.of(), 16 << 20));

    assertThat(narrowingOf(after(read(32, 0)).distinct(), HIDDEN)).isEmpty();
    assertThat(narrowingOf(after(many).repartition(200), HIDDEN)).isEmpty();
    assertThat(narrowingOf(after(after(many).repartition(200)).distinct(), HIDDEN)).isEmpty();
    assertThat(narrowingOf(after(after(large).distinct()).distinct(), HIDDEN)).isEmpty();
  }

  @Test
  void theSideOfAJoinThatHasFewPartitionsKeepsTheirNumber() {
    Plan join = after(read(1_000, 0)).filterByKeys(read(20, 0), new Steps.Identity<>(), true);
    Narrowing rules = narrowingOf(join, HIDDEN).orElseThrow();

    assertThat(rules.sampleOf(1)).isZero();
    assertThat(rules.reducersOf(List.of(0.0, 0.0))).isEqualTo(20);
  }

  @Test
  void visibleReducersAndTheMappersOfARepartitionStay() {
    assertThat(tasksOf(after(read(1_000, 0)).distinct(), VISIBLE, true)).isEqualTo("70x250");
    assertThat(tasksOf(after(read(1_000, 0)).distinct(), VISIBLE, false)).isEqualTo("1000x250");
    assertThat(tasksOf(after(read(1_000, 0)).repartition(9), HIDDEN, true)).isEqualTo("1000x9");
  }

  @Test
  void fewerReducersGetTheTimeOfThoseThatTheyReplace() {
    Plan plan = after(read(1_000, 0)).distinct();
    var planner = new Planner(plan, HIDDEN, THREADS, () -> true);
    planner.setReducers(planner.shuffles().getLast(), 25);
    Layout reducers = planner.layoutOf(plan, HIDDEN);

    assertThat(reducers.withTimeForPieces(Options.DEFAULT).timeout()).hasMinutes(10 * 5);
  }
}
