package io.cusinart.dataflow;

import static io.cusinart.dataflow.Planner.Visibility.HIDDEN;
import static io.cusinart.dataflow.Planner.Visibility.VISIBLE;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.TunableReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlannerTest {

  private static final CallSite SITE = new CallSite("test", "Test.java:1");

  private static Plan listed(int partitions) {
    return Plan.ofSources(nCopies(partitions, List.of()), new PartitionReaders.OfList<>(), SITE);
  }

  private static Plan collection(int elements) {
    return Plan.ofCollection(nCopies(elements, 0), 8, SITE);
  }

  private static Plan expanded(Plan plan) {
    return plan.then(new Steps.FlatMapping<Object, Object>(Stream::of), SITE);
  }

  private static Plan twoShuffles(Plan plan) {
    return after(after(plan).distinct()).distinct();
  }

  private static Optional<Merge> lastMergeOf(Plan plan, int threads) {
    var planner = new Planner(plan, HIDDEN, threads, () -> true);
    return planner.mergeOf(planner.shuffles().getLast());
  }

  private static Plan files(int packs, int filesEach, int maxPieces) {
    var reader = new PartitionReaders.OfList<String>();
    List<String> source = List.of();
    return Plan.ofSources(
        nCopies(packs * filesEach, source),
        new TunableReader<>(
            reader, nCopies(packs, filesEach), maxPieces, nCopies(packs, source), reader),
        SITE);
  }

  private static Plan seen(Plan plan) {
    return plan.then(new Steps.PartitionMapping<Object, Object>((_, part, _) -> part), SITE);
  }

  private static Plan union(Plan first, Plan second) {
    return Plan.of(new Union(first, second), new Union.OfBranch(), SITE);
  }

  private static ShufflePlans after(Plan plan) {
    return new ShufflePlans(plan, OptionalInt.empty(), SITE);
  }

  private static Plan join(Plan left, Plan right) {
    return after(left).filterByKeys(right, new Steps.Identity<>(), true);
  }

  /** Returns the mappers and reducers of each shuffle. */
  private static List<String> tasksOf(Plan plan, int threads) {
    var planner = new Planner(plan, HIDDEN, threads, () -> true);
    var tasks = new ArrayList<String>();
    for (Shuffle each : planner.shuffles()) {
      int mappers = planner.mappersOf(each).stream().mapToInt(Planner.Mappers::count).sum();
      tasks.add(mappers + "x" + planner.reducersOf(each));
    }
    return tasks;
  }

  @Test
  void onlyHiddenPartitionsAreTuned() {
    Plan small = files(32, 3, 1);

    assertThat(tasksOf(join(small, small), 4)).containsExactly("64x32");
    assertThat(tasksOf(join(small, seen(small)), 40)).containsExactly("128x40");
    assertThat(tasksOf(seen(after(after(small).distinct()).distinct()), 200))
        .containsExactly("32x200", "200x96");
  }

  @Test
  void mappersArePackedOnlyIfTheShuffleIsTooWide() {
    Plan many = seen(files(32, 313, 1));

    assertThat(tasksOf(seen(after(seen(files(61, 16, 1))).distinct()), 4))
        .containsExactly("976x256");
    assertThat(tasksOf(seen(after(many).distinct()), 4)).containsExactly("32x32");
    assertThat(tasksOf(after(many).repartition(200), 4)).containsExactly("32x200");
    assertThat(tasksOf(after(listed(5_000)).distinct(), 1_000)).containsExactly("5000x50");
  }

  @Test
  void aCollectionGetsReducersForItsElementsUnlessTheyMayMultiply() {
    assertThat(tasksOf(twoShuffles(collection(20_000)), 1_024)).containsExactly("8x78", "78x78");
    assertThat(tasksOf(twoShuffles(collection(1)), 64)).containsExactly("8x64", "64x64");
    assertThat(tasksOf(after(collection(300_000)).distinct(), 1_024)).containsExactly("8x1024");
    for (Plan unknown : List.of(expanded(collection(1)), seen(collection(1)), listed(8))) {
      assertThat(tasksOf(after(unknown).distinct(), 6_400)).containsExactly("8x6400");
    }
  }

  @Test
  void onlyHiddenShufflesAfterManyTunedReducersAreMerged() {
    assertThat(lastMergeOf(twoShuffles(listed(8)), 65)).contains(new Merge(65, 65));
    assertThat(lastMergeOf(twoShuffles(listed(8)), 64)).isEmpty();
    assertThat(lastMergeOf(twoShuffles(listed(200)), 200)).isEmpty();
    assertThat(lastMergeOf(seen(twoShuffles(listed(8))), 1_024)).isEmpty();
    assertThat(lastMergeOf(after(after(listed(8)).distinct()).repartition(9), 1_024)).isEmpty();
  }

  @Test
  void mergersAndTheirReducersFollowTheData() {
    var merge = new Merge(6_400, 6_400);

    assertThat(merge.doublesReducers()).isTrue();
    assertThat(new Merge(900, 900).doublesReducers()).isFalse();
    assertThat(merge.savesParts(1e6)).isTrue();
    assertThat(merge.savesParts(1e7)).isFalse();
    assertThat(merge.mergersOf(6_400, 0)).isOne();
    assertThat(merge.mergersOf(6_400, 1e7)).isEqualTo(10);
    assertThat(merge.mergersOf(3_200, Merge.UNKNOWN_BYTES)).isEqualTo(250);
    assertThat(merge.reducersOf(1, 100)).isEqualTo(64);
    assertThat(merge.reducersOf(10, 1e7)).isEqualTo(6_400);
    assertThat(merge.reducersOf(500, Merge.UNKNOWN_BYTES)).isEqualTo(500);
  }

  @Test
  void aSourceThatIsReadLaterIsNoticed() {
    var planner = new Planner(join(twoShuffles(listed(8)), listed(8)), HIDDEN, 1_024, () -> true);

    assertThat(planner.shuffles().stream().map(planner::hasSourcesAfter))
        .containsExactly(true, true, false);
  }

  @Test
  void tuningLeavesRoomForARequestedNumber() {
    assertThat(tasksOf(after(after(listed(1)).distinct()).repartition(50_000), 64))
        .containsExactly("1x5", "5x50000");
  }

  @Test
  void aHiddenUnionInALoopKeepsItsNumberOfPartitions() {
    Plan labels = listed(4);
    for (int round = 0; round < 32; round++) {
      labels = after(union(join(listed(4), labels), labels)).distinct();
    }

    assertThat(tasksOf(labels, 6)).hasSize(64).allMatch(each -> each.endsWith("x6"));
  }

  @Test
  void anUndividedTableGetsTheDefaultTimeoutsOfItsPieces() {
    Plan table = files(3, 1, 3);
    var planner = new Planner(table, VISIBLE, 1, () -> true);
    Options chosen = Options.DEFAULT.withTimeout(Duration.ofSeconds(9));

    assertThat(planner.layoutOf(table, VISIBLE).withTimeForPieces(Options.DEFAULT).timeout())
        .hasMinutes(15);
    assertThat(planner.layoutOf(table, VISIBLE).withTimeForPieces(chosen)).isEqualTo(chosen);
    assertThat(planner.layoutOf(table, HIDDEN).maxPieces()).isOne();
  }

  @Test
  void visiblePartitionsAreTheSameOnEveryCluster() {
    var random = new Random(1);
    for (int run = 0; run < 100; run++) {
      var plans =
          new ArrayList<>(
              List.of(listed(1 + random.nextInt(9)), files(32, 1 + random.nextInt(60), 1)));
      for (int step = 0; step < 8; step++) {
        Plan plan = derive(plans, random);
        plans.add(plan);
        for (int threads : List.of(1, 7, 2_000)) {
          assertThat(
                  new Planner(plan, VISIBLE, threads, () -> true)
                      .layoutOf(plan, VISIBLE)
                      .partitions())
              .isEqualTo(plan.input().declared().partitions());
        }
      }
    }
  }

  private static Plan derive(List<Plan> plans, Random random) {
    Plan last = plans.getLast();
    Plan any = plans.get(random.nextInt(plans.size()));
    try {
      return switch (random.nextInt(5)) {
        case 0 -> seen(last);
        case 1 -> union(last, any);
        case 2 -> join(last, any);
        case 3 -> after(any).distinct();
        default -> after(last).repartition(1 + random.nextInt(3_000));
      };
    } catch (RuntimeFailure.Invalid _) {
      return any; // The requested number is too high on any cluster.
    }
  }
}
