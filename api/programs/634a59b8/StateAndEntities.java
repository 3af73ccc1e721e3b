import io.cusinart.api.*;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.*;
import io.cusinart.state.ReplicatedState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;

/** Uses each replicated type on a client and in a task, and stored entities in a task. */
public class StateAndEntities {
  static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(60));
  static final Consistency ALL = Consistency.all(Duration.ofSeconds(60));

  record Span(long from, long to) {}

  record Tagged(Set<String> tags, Date day) {}

  record Cart(List<String> items) implements Entity<Cart, String, List<String>> {
    @Override
    public Next<Cart, List<String>> on(String item) {
      if (item.equals("sold out")) {
        throw new IllegalStateException(item);
      }
      List<String> more = Stream.concat(items.stream(), Stream.of(item)).toList();
      return item.isEmpty() ? reply(items) : save(new Cart(more), more);
    }
  }

  final List<String> lines = new ArrayList<>();
  final StateManager state;

  /** Precedes the names of the cases and of the values. */
  final String at;

  StateAndEntities(StateManager state, String at) {
    this.state = state;
    this.at = at;
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect();
        var state = ReplicatedState.start(node)) {
      ExecutionEngine engine = node.engine();
      new StateAndEntities(state, "client").useState().forEach(System.out::println);
      printInTask(engine, (at, task) -> new StateAndEntities(task.state(), at).useState());
      printInTask(engine, (at, task) -> new StateAndEntities(task.state(), at).useEntities(task));
      JobsAndTables.show(
          "a program and its tasks see each other's writes",
          () -> {
            state.lwwRegister("step").blocking().set(3L);
            engine.mapAll((_, task) -> addStep(task.state()), JobsAndTables.numbers(20));
            return state.gCounter("steps").blocking().get();
          });
    }
  }

  static long addStep(StateManager state) {
    long step = state.<Long>lwwRegister("step").blocking().get().orElseThrow();
    return state.gCounter("steps").blocking().increment(step);
  }

  static void printInTask(ExecutionEngine engine, DistributedComputation<String, List<String>> f) {
    engine.submit(f, "task").join().forEach(System.out::println);
  }

  List<String> useState() {
    counters();
    sets();
    maps();
    registers();
    callsInFlight("local", Consistency.local());
    callsInFlight("majority", MAJORITY);
    callsInFlight("all", ALL);
    callbacks();
    show(
        "names",
        () ->
            state.entries().stream()
                .map(StateEntry::name)
                .filter(name -> name.startsWith(at + "-"))
                .sorted()
                .toList());
    return lines;
  }

  void counters() {
    PNCounter counter = state.pnCounter(at + "-counter");
    show(
        "increments in flight",
        () -> joinAll(LongStream.of(1, 2, -3, 4, 0, 5).mapToObj(counter::increment)));
    show("update of a counter", () -> counter.blocking().update(n -> 2 * n));
    show("an overflow", () -> counter.blocking().increment(Long.MAX_VALUE));
    show("a decrement of a gCounter", () -> state.gCounter(at + "-grows").blocking().increment(-1));
    show("another kind", () -> state.orSet(counter.name()).blocking().contains(1));
    show(
        "a callback that blocks",
        () -> Stages.join(counter.increment().thenApply(_ -> counter.blocking().increment())));
  }

  void sets() {
    var set = state.orSet(at + "-set").blocking();
    List.of("pear", "fig", 7, "apple", new Span(2, 1), new Span(1, 2), "fig").forEach(set::add);
    show("order of a set", set::get);
    List.of("pear", "plum", new Span(2, 1)).forEach(set::remove);
    show("remove from a set", () -> List.of(set.size(), set.contains("pear"), set.contains(7)));
    show(
        "an update that writes another value",
        () -> set.update(_ -> Set.of(state.pnCounter(at + "-other").blocking().increment(3))));
    show("an update that throws", () -> set.update(_ -> Set.of(Integer.parseInt("x"))));
    show("the set after it", set::get);
    show("null as an element", () -> Stages.join(state.orSet(at + "-set").add(null)));

    var equal = state.orSet(at + "-equal").blocking();
    equal.add(new Tagged(Set.of("x", "y"), new Date(5)));
    equal.add(new Tagged(new TreeSet<>(Set.of("y", "x")), new Date(5)));
    List.of(List.of(1), new LinkedList<>(List.of(1)), Path.of("a"), Path.of("a/"))
        .forEach(equal::add);
    List.of(1, 1L, 1.0, 0.0, -0.0, Double.NaN, Double.NaN).forEach(equal::add);
    show("equal elements", equal::size);

    ORSet<String> large = state.<String>orSet(at + "-large").at(MAJORITY);
    String padding = ".".repeat(1000);
    joinAll(IntStream.range(0, 300).mapToObj(n -> large.add(n + padding)));
    large.blocking().remove(299 + padding);
    show(
        "a set of 300 KB",
        () -> large.blocking().size() + " " + large.blocking().contains(298 + padding));
  }

  void maps() {
    var map = state.orMap(at + "-map").blocking();
    map.put(new Span(1, 2), "first");
    map.put(new Span(1, 2), "second");
    map.put("gone", 1);
    map.remove("gone");
    show(
        "put and remove",
        () -> List.of(map.get(), map.get(new Span(1, 2)), map.get("gone"), map.size()));
    show("null as a value", () -> Stages.join(state.orMap(at + "-map").put(1, null)));
    show(
        "an update with one large value",
        () -> map.update(_ -> Map.of(1, "a", 2, "b".repeat(20_000))));
    show("the map after it", map::get);
    show("an update that removes a key", () -> map.update(_ -> Map.of("only", 1)));
    map.put(new byte[] {1}, 1);
    map.put(new byte[] {1}, 2);
    show("a byte array as a key", () -> map.get(new byte[] {1}) + " " + map.size());

    var counts = state.<String, Integer>orMap(at + "-counts").blocking();
    try (var threads = Executors.newFixedThreadPool(4)) {
      for (int i = 0; i < 100; i++) {
        threads.execute(() -> counts.update(old -> Map.of("n", old.getOrDefault("n", 0) + 1)));
      }
    }
    show("100 updates by 4 threads", counts::get);
  }

  void registers() {
    StateManager disk = state.with(StateOptions.DEFAULT.onDisk());
    var register = disk.<Span>lwwRegister(at + "-register").at(ALL).blocking();
    show("a new register", register::get);
    register.set(new Span(1, 2));
    show(
        "update of a register",
        () -> register.update(old -> old.map(span -> new Span(span.from(), 9))));

    var versioned =
        state
            .<Span>versioned(at + "-versioned", ConflictResolver.keepAll())
            .at(MAJORITY)
            .blocking();
    versioned.set(new Span(1, 2));
    show(
        "update of a versioned value",
        () -> versioned.update(old -> old.map(span -> new Span(0, span.to()))));
    show("its versions", () -> versioned.versions().stream().map(Version::value).toList());
  }

  void callsInFlight(String name, Consistency level) {
    var set = state.orSet(at + "-set-" + name).at(level);
    joinAll(Stream.of(set.add(1), set.remove(1), set.add(1), set.add(2), set.remove(2)));
    show("remove and add in flight at " + name, set.blocking()::get);
    var counter = state.pnCounter(at + "-counter-" + name).at(level);
    joinAll(Stream.of(counter.increment(5), counter.delete(), counter.increment(2)));
    show("delete and increment in flight at " + name, counter.blocking()::get);
    var flag = state.flag(at + "-flag-" + name).at(level);
    joinAll(Stream.of(flag.enable(), flag.disable(), flag.enable()));
    show("disable and enable in flight at " + name, flag.blocking()::get);
  }

  /** Each call names a value of another kind. */
  void callbacks() {
    String name = at + "-counter";
    showFailure("add", state.orSet(name).at(MAJORITY).add(1));
    showFailure("remove", state.orSet(name).at(MAJORITY).remove(1));
    showFailure("get", state.orSet(name).get());
    showFailure("contains", state.orSet(name).contains(1));
    showFailure("delete", state.orSet(name).delete());
    showFailure("update", state.orSet(name).update(same -> same));
    showFailure("enable", state.flag(name).enable());
    showFailure("disable", state.flag(name).disable());
    showFailure("set", state.lwwRegister(name).set(1));
    showFailure("put", state.orMap(name).put(1, 1));
    showFailure("get of a key", state.orMap(name).get(1));
    showFailure("increment", state.gCounter(at + "-set").increment(1));
  }

  List<String> useEntities(TaskContext task) {
    var carts =
        JobsAndTables.whenStarted(
            () -> task.service(Entities.class).stored("cart", new Cart(List.of())));
    JobsAndTables.whenStarted(() -> carts.count().join());
    show(
        "commands in flight",
        () -> joinAll(Stream.of("tea", "soap").map(item -> carts.ask("ada", item))));
    show("a command that throws", () -> Stages.join(carts.ask("ada", "sold out")));
    showFailure("ask", carts.ask("ada", "sold out"));
    show("the entity after it", () -> carts.ask("ada", "").join());
    show("another entity", () -> carts.ask("bo", "rice", "order-1").join());
    show("a repeated key", () -> carts.ask("bo", "rice", "order-1").join());
    show(
        "an entity that has only replied",
        () -> carts.ask("cy", "").join() + " " + carts.exists("cy").join());
    show("list and count", () -> carts.list("", 10).join() + " " + carts.count().join());
    show("a deleted entity", () -> carts.delete("ada").join() + " " + carts.ask("ada", "").join());
    return lines;
  }

  static List<?> joinAll(Stream<? extends CompletionStage<?>> calls) {
    return calls.toList().stream().map(Stages::join).toList();
  }

  void showFailure(String name, CompletionStage<?> call) {
    show("the failure in a callback of " + name, () -> JobsAndTables.failureOf(call));
  }

  void show(String name, Callable<Object> action) {
    lines.add(JobsAndTables.lineOf(at + ", " + name, action));
  }
}
