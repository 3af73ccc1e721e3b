package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Replicated;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.api.state.Versioned;
import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.CompiledVersion;
import io.cusinart.state.internal.handles.HandleFactory;
import io.cusinart.state.internal.handles.SharedSet;
import io.cusinart.state.internal.handles.ValueCodec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates by a build that lacks components of the stored records. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class TwoBuildsTest {

  private static final String COMMON =
      """
      record Pair(Item a, Item b) {}
      record Basket(List<Item> items) { Basket { items = List.copyOf(items); } }
      static class Box {
        Item item;
        Box self = this;
        Box(Item item) { this.item = item; }
      }
      static <T> Object fn(java.util.function.Function<T, Object> function) { return function; }
      """;

  private static final String WIDE =
      """
      enum Kind { GIFT }
      record Coupon(Kind kind, List<Coupon> more, Item free) {}
      record Item(String id, int count, long paid, Coupon coupon) {}
      static Item item(String id, int count, long paid) { return new Item(id, count, paid, null); }
      static Item a = item("a", 1, 7), a2 = item("a", 2, 7), b = item("b", 1, 8), c = item("c", 1, 0);
      static Coupon gift = new Coupon(Kind.GIFT, List.of(new Coupon(Kind.GIFT, null, null)), b);
      """;

  private static final String NARROW =
      """
      record Item(String id, int count) {}
      static Item more(Item item) { return new Item(item.id(), item.count() + 1); }
      static Item c = new Item("c", 1);
      """;

  /** Each line has a stored value, a function, its result, and what an older build does. */
  private static final List<List<String>> CASES =
      """
      a | (Item v) -> more(v) | a2 | keeps
      b | (Item v) -> v | b | keeps
      item("a", 1, 9) | (Item v) -> v | item("a", 1, 9) | keeps
      new Item("a", 1, 0, gift) | (Item v) -> more(v) | new Item("a", 2, 0, gift) | keeps
      new Pair(a, b) | (Pair v) -> new Pair(more(v.a()), v.b()) | new Pair(a2, b) | keeps
      new Pair(a, b) | (Pair v) -> new Pair(v.b(), v.a()) | new Pair(b, a) | keeps
      Optional.of(a) | (Optional<Item> v) -> v.map(Shop::more) | Optional.of(a2) | keeps
      Map.of(1, a, 2, b) | (Map<?, Item> v) -> Map.of(1, more(v.get(1))) | Map.of(1, a2) | keeps
      new Basket(List.of(a)) | (Basket v) -> new Basket(List.of(c, v.items().get(0))) | new Basket(List.of(c, a)) | keeps
      new Item[] {a, b} | (Item[] v) -> new Item[] {v[1]} | new Item[] {b} | keeps
      new HashSet<>(Set.of(a)) | (Set<Item> v) -> { v.add(c); return v; } | Set.of(a, c) | keeps
      new Box(a) | (Box v) -> { v.item = more(v.item); return v; } | new Box(a2) | keeps
      List.of(c) | (List<Item> v) -> List.of(more(v.get(0))) | List.of(item("c", 2, 0)) | keeps
      List.of(b, a) | (List<Item> v) -> List.of(more(v.get(1))) | List.of(a2) | fails
      List.of(a) | (List<Item> v) -> List.of(c) | List.of(c) | fails
      new Pair(a, null) | (Pair v) -> new Pair(c, v.a()) | new Pair(c, a) | fails
      new Pair(a, c) | (Pair v) -> new Pair(null, more(v.a())) | new Pair(null, item("a", 2, 0)) | fails
      new Item("a", 1, 0, gift) | (Item v) -> new Box(v) | new Box(item("a", 1, 0)) | fails
      """
          .lines()
          .map(line -> List.of(line.split(" \\| ", -1)))
          .toList();

  @TempDir static Path directory;

  /** A build, and a node that runs it. */
  private record Build(CompiledVersion version, Cusinart node) {
    StateManager state() {
      return ApplicationNodes.stateOf(node);
    }

    @SuppressWarnings("unchecked") // The values of a narrow build begin with the functions.
    Function<Object, Object> function(int index) {
      return (Function<Object, Object>) version.value(index);
    }

    <T> Versioned.Blocking<T> versioned(
        SimulatedWorkers workers, int index, ConflictResolver<T> resolver) {
      ValueCodec values = ((SharedSet<Object>) state().orSet("any")).context.values();
      return new HandleFactory(workers.worker(index), values, StateOptions.DEFAULT)
          .versioned("value", resolver)
          .blocking();
    }
  }

  private static Build older;
  private static Build olderClient;
  private static Build wide;
  private static Build removed;

  @BeforeAll
  static void start() throws Exception {
    String functions =
        CASES.stream().map(each -> "fn(" + each.get(1) + "), ").collect(Collectors.joining()) + "c";
    String values =
        CASES.stream()
                .map(each -> each.get(0) + ", " + each.get(2) + ", ")
                .collect(Collectors.joining())
            + "java.util.stream.IntStream.range(0, 3000).mapToObj(i -> item(\"i\" + i, 1, 7)).toList()";
    var first = CompiledVersion.of(directory, COMMON + NARROW, functions);
    older = new Build(first, ApplicationNodes.worker(first.loader()));
    older.state().lwwRegister("first").blocking().set(first.values().getLast());
    wide = connect("wide", CompiledVersion.of(directory, COMMON + WIDE, values));
    wide.state().lwwRegister("first").blocking().set(stored(0));
    olderClient = connect("older", first);
    removed =
        connect(
            "removed",
            CompiledVersion.of(
                directory, COMMON + NARROW.replace("int count", "Integer count"), functions));
  }

  private static Build connect(String name, CompiledVersion version) {
    return new Build(version, ApplicationNodes.client(version.loader(), name, older.node));
  }

  @AfterAll
  static void stop() {
    List.of(removed, olderClient, wide, older).forEach(each -> each.node.close());
  }

  private static Object stored(int index) {
    return wide.version.value(2 * index);
  }

  private static Object expected(int index) {
    return wide.version.value(2 * index + 1);
  }

  static IntStream cases() {
    return IntStream.range(0, CASES.size());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void updateKeepsUnknownComponentsOrChangesNothing(int index) {
    for (Build build : List.of(older, olderClient, removed)) {
      Function<Object, Object> change = build.function(index);
      check(
          index,
          build,
          state -> state.lwwRegister("register"),
          Optional::of,
          value -> value.map(change));
      check(
          index,
          build,
          state -> state.versioned("versioned", ConflictResolver.keepAll()),
          Optional::of,
          value -> value.map(change));
      check(
          index,
          build,
          state -> state.orMap("map"),
          value -> Map.of(1, value),
          map -> Map.of(1, change.apply(map.values().iterator().next())));
    }
  }

  private static <V> void check(
      int index,
      Build build,
      Function<StateManager, Replicated<V>> handle,
      Function<Object, V> wrap,
      UnaryOperator<V> change) {
    var newer = handle.apply(wide.state()).blocking();
    var narrow = handle.apply(build.state()).blocking();
    newer.update(_ -> wrap.apply(stored(index)));
    boolean fails = CASES.get(index).getLast().equals("fails") && !build.equals(removed);
    if (fails) {
      assertRefused(() -> narrow.update(change));
    } else {
      narrow.update(change);
    }
    assertThat(newer.get())
        .as("%s", CASES.get(index))
        .usingRecursiveComparison()
        .isEqualTo(wrap.apply(fails ? stored(index) : expected(index)));
  }

  private static void assertRefused(Runnable update) {
    assertThatThrownBy(update::run)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("is unchanged", "app.Shop$Item", "after a rollback");
  }

  @Test
  void newerBuildFindsTheUpdatedEntriesOfASpreadMap() {
    List<?> items = (List<?>) wide.version.values().getLast();
    var newer = wide.state().orMap("spread").blocking();
    newer.update(_ -> items.stream().collect(Collectors.toMap(each -> each, _ -> stored(0))));

    older.state().orMap("spread").blocking().update(TwoBuildsTest::incrementAll);

    assertThat(newer.size()).isEqualTo(items.size());
    items.subList(0, 20).forEach(each -> assertThat(newer.get(each)).contains(expected(0)));
  }

  private static Map<Object, Object> incrementAll(Map<Object, Object> map) {
    var next = new HashMap<>(map);
    next.replaceAll((_, value) -> older.function(0).apply(value));
    return next;
  }

  @Test
  void keysThatLookEqualAreNotMerged() {
    wide.state()
        .orMap("twins")
        .blocking()
        .update(_ -> Map.of(stored(0), stored(0), stored(2), stored(0)));
    assertRefused(
        () -> older.state().orMap("twins").blocking().update(TwoBuildsTest::incrementAll));
  }

  @Test
  void elementsCanBeAddedAndRemovedButNotModified() {
    var newer = wide.state().orSet("set").blocking();
    var narrow = olderClient.state().orSet("set").blocking();
    Object added = older.version.values().getLast();
    newer.add(stored(0));
    assertRefused(
        () -> narrow.update(set -> Set.of(older.function(0).apply(set.iterator().next()))));
    narrow.update(set -> Set.of(set.iterator().next(), added));
    assertThat(newer.get()).hasSize(2).contains(stored(0));
    narrow.update(_ -> Set.of(added));
    assertThat(newer.get()).hasSize(1);
  }

  @Test
  void keptComponentsSurviveFurtherUpdatesAndAllowFurtherEdits() throws Exception {
    var newer = wide.state().lwwRegister("edits").blocking();
    newer.set(stored(0));
    for (Build build : List.of(older, removed, removed)) {
      build.state().lwwRegister("edits").blocking().update(value -> value.map(build.function(0)));
    }
    assertThat(newer.get().orElseThrow()).hasToString("Item[id=a, count=4, paid=7, coupon=null]");

    var next =
        CompiledVersion.of(
            directory,
            "record Item(String id, int count, String paid, int added) {}",
            "new Item(\"a\", 4, null, 0)");
    try (Cusinart node = connect("next", next).node) {
      assertThat(ApplicationNodes.stateOf(node).lwwRegister("edits").blocking().get())
          .contains(next.value(0));
    }
  }

  private static SimulatedWorkers conflict(Path folder, Object earlier, Object later) {
    var workers = new SimulatedWorkers(older.node, folder, new Random(1));
    wide.versioned(workers, 0, ConflictResolver.keepAll()).set(earlier);
    workers.replicas.advance(1);
    wide.versioned(workers, 1, ConflictResolver.keepAll()).set(later);
    workers.replicas.converge();
    return workers;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void versionsThatDisagreeAreLeftToTheNewerBuild(int other, @TempDir Path folder) {
    SimulatedWorkers workers = conflict(folder, stored(0), stored(other));
    var narrow =
        older.versioned(workers, 0, ConflictResolver.merging((a, _) -> older.function(0).apply(a)));

    Object merged = narrow.get().orElseThrow();
    assertRefused(() -> narrow.update(value -> value.map(older.function(0))));
    assertThat(wide.versioned(workers, 0, ConflictResolver.keepAll()).versions()).hasSize(2);

    narrow.set(merged);
    assertThat(narrow.update(value -> value.map(older.function(0)))).isPresent();
  }

  @Test
  void mergeKeepsTheComponentsOnWhichTheVersionsAgree(@TempDir Path folder) {
    SimulatedWorkers workers = conflict(folder, expected(0), stored(0));
    older
        .versioned(workers, 0, ConflictResolver.merging((a, _) -> older.function(0).apply(a)))
        .update(value -> value.map(older.function(0)));
    assertThat(wide.versioned(workers, 0, ConflictResolver.keepAll()).get().orElseThrow())
        .hasToString("Item[id=a, count=3, paid=7, coupon=null]");
  }

  @Test
  void chosenVersionAndHistoryKeepTheirComponents(@TempDir Path folder) {
    SimulatedWorkers workers = conflict(folder, stored(1), stored(0));
    older
        .versioned(workers, 0, ConflictResolver.lastWriter())
        .update(value -> value.map(older.function(0)));

    var newer = wide.versioned(workers, 0, ConflictResolver.lastWriter());
    assertThat(newer.get()).contains(expected(0));
    assertThat(newer.history().getFirst().lost().getFirst().value()).isEqualTo(stored(1));
  }
}
