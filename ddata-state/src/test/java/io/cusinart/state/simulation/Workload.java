package io.cusinart.state.simulation;

import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.state.replica.SimulatedReplicas;
import io.cusinart.state.simulation.CallHistory.Element;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes random calls on the handles of all kinds, without waiting for them. Not thread-safe. */
final class Workload {
  private static final int MAX_COUNTER_WRITES = 30;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final List<Consistency> LEVELS =
      List.of(Consistency.local(), Consistency.majority(TIMEOUT), Consistency.all(TIMEOUT));
  private static final Set<StateKind> UPDATED =
      Set.of(StateKind.OR_SET, StateKind.OR_MAP, StateKind.FLAG, StateKind.LWW_REGISTER);

  private final Random random;
  private final Guarantees guarantees;
  private final CallHistory history;
  private final StateOptions options;
  private final boolean large;
  private final long timeToLive;
  private final int removalPercent;
  private final boolean readsBackLocally;

  /** The elements in use. A counter that has no digit left is replaced by a new one. */
  private final List<Element> elements = new ArrayList<>();

  /**
   * The kind that gets most calls, because races within a kind are rare if all get the same share.
   */
  private final StateKind favorite;

  private final List<Element> inFlight = new ArrayList<>();
  private int lastIndex;

  /** A write that has ended, and that tasks of its worker are about to read. */
  private record Submission(RecordedWrite write, Element element) {}

  private final List<Submission> submissions = new ArrayList<>();

  /** Creates a workload. If it is large, its map is spread, and far above the limit of gossip. */
  Workload(
      Random random, Guarantees guarantees, CallHistory history, boolean durable, boolean large) {
    this.random = random;
    this.guarantees = guarantees;
    this.history = history;
    this.large = large;
    this.options = durable ? StateOptions.DEFAULT.onDisk() : StateOptions.DEFAULT;
    this.timeToLive = random.nextInt(3) == 0 ? RecordedWrite.NEVER : random.nextInt(1_000, 15_000);
    this.removalPercent = 10 * random.nextInt(4);
    this.readsBackLocally = random.nextBoolean();
    this.favorite =
        random.nextBoolean()
            ? List.of(StateKind.values()).get(random.nextInt(StateKind.values().length))
            : large ? StateKind.OR_MAP : StateKind.PN_COUNTER;
    for (StateKind kind : StateKind.values()) {
      for (int i = 0; i < (large && kind == StateKind.OR_MAP ? 40 : 4); i++) {
        elements.add(new Element(kind, isCollection(kind) ? kind.word() : kind.word() + i, i));
      }
    }
  }

  private static boolean isCollection(StateKind kind) {
    return kind == StateKind.OR_MAP || kind == StateKind.OR_SET;
  }

  private static boolean isCounter(StateKind kind) {
    return kind == StateKind.G_COUNTER || kind == StateKind.PN_COUNTER;
  }

  private List<Element> allOf(String name) {
    return elements.stream().filter(each -> each.name().equals(name)).toList();
  }

  private List<WorkerRun> callers() {
    return guarantees.runs().stream().filter(each -> !each.paused).toList();
  }

  private Consistency anyLevel() {
    return LEVELS.get(random.nextInt(5) / 2);
  }

  /** Writes all keys of the map. */
  void fill() {
    for (Element each : allOf(StateKind.OR_MAP.word())) {
      var _ = put(callers().getFirst(), Consistency.local(), each);
    }
  }

  /** Reads all elements on all workers. */
  void readAll() {
    callers().forEach(run -> elements.forEach(each -> read(run, Consistency.local(), each)));
  }

  /**
   * Makes one call. Half of all calls use the element of the previous one, so that they race. New
   * workers make more calls than others.
   */
  void call() {
    List<WorkerRun> callers = callers();
    if (callers.isEmpty()) {
      return;
    }
    WorkerRun run =
        callers.stream()
            .filter(each -> !each.established && random.nextInt(3) == 0)
            .findFirst()
            .orElseGet(() -> callers.get(random.nextInt(callers.size())));
    lastIndex = random.nextBoolean() ? lastIndex : anyIndex();
    Element element = elements.get(lastIndex);
    if (isCounter(element.kind()) && history.writesTo(element).size() == MAX_COUNTER_WRITES) {
      elements.set(lastIndex, new Element(element.kind(), element.name() + "+", element.key()));
    } else if (random.nextInt(4) == 0) {
      readWhole(run, anyLevel(), element);
    } else {
      write(run, element);
    }
  }

  /** Few puts pass a token, because a reader that waits for one speeds up the replication. */
  private void write(WorkerRun run, Element element) {
    boolean oversized = large && random.nextInt(60) == 0;
    if (oversized) {
      SimulatedReplicas.writeOversized(run.replica);
    }
    CompletionStage<?> written =
        random.nextInt(100) < removalPercent
            ? remove(run, anyLevel(), element)
            : put(run, anyLevel(), element);
    RecordedWrite write = history.writesTo(element).getLast();
    inFlight.add(element);
    var _ = written.thenRun(() -> readBack(element));
    if (oversized || write.removal || random.nextInt(5) == 0) {
      var _ = written.thenRun(() -> submissions.add(new Submission(write, element)));
    }
  }

  /** Lets writers submit tasks that read their writes. Most submit several, over time. */
  void submitReaders() {
    List<WorkerRun> callers = callers();
    submissions.removeIf(each -> !callers.contains(each.write().run));
    for (Submission each : List.copyOf(submissions)) {
      WorkerRun reader = callers.get(random.nextInt(callers.size()));
      history.passToken(
          each.write(), reader, () -> read(reader, Consistency.local(), each.element()));
    }
    submissions.removeIf(_ -> random.nextInt(3) == 0);
  }

  /** Reads the latest unfinished writes on all workers, where a wrong value may last a moment. */
  void readInFlight() {
    for (Element element : inFlight.reversed().stream().distinct().limit(3).toList()) {
      callers().forEach(each -> read(each, Consistency.local(), element));
    }
  }

  private int anyIndex() {
    boolean anyKind = random.nextInt(3) == 0;
    int[] indexes =
        IntStream.range(0, elements.size())
            .filter(i -> anyKind || elements.get(i).kind() == favorite)
            .toArray();
    return indexes[random.nextInt(indexes.length)];
  }

  /** Most of these reads are local, because the others repair what they find. */
  private void readBack(Element element) {
    inFlight.remove(element);
    callers()
        .forEach(each ->
            read(
                each,
                !readsBackLocally && random.nextInt(4) == 0 ? anyLevel() : Consistency.local(),
                element));
  }

  private CompletionStage<?> put(WorkerRun run, Consistency level, Element element) {
    // A value changes its time to live from write to write, as after a deployment.
    boolean expires = (isCounter(element.kind()) ? element.key() : random.nextInt(4)) == 0;
    RecordedWrite write =
        history.newWrite(run, level, false, expires ? timeToLive : RecordedWrite.NEVER);
    StateManager state =
        run.state.with(
            write.timeToLive == RecordedWrite.NEVER
                ? options
                : options.withTimeToLive(Duration.ofMillis(timeToLive)));
    String name = element.name();
    String value = write.number + ":";
    int index = history.writesTo(element).size();
    return history.write(
        write,
        List.of(element),
        switch (element.kind()) {
          case G_COUNTER ->
              state.gCounter(name).at(level).increment(ReadCheck.amountOf(index, false));
          case PN_COUNTER ->
              state.pnCounter(name).at(level).increment(ReadCheck.amountOf(index, true));
          case OR_SET -> state.orSet(name).at(level).add(element.key());
          case OR_MAP ->
              state
                  .orMap(name)
                  .at(level)
                  .put(
                      element.key(), value + "x".repeat(large ? random.nextInt(4_000, 12_000) : 0));
          case LWW_REGISTER -> state.lwwRegister(name).at(level).set(value);
          case FLAG -> state.flag(name).at(level).enable();
          case VERSIONED ->
              state.versioned(name, ConflictResolver.keepAll()).at(level).resolve(value);
        });
  }

  private CompletionStage<?> remove(WorkerRun run, Consistency level, Element element) {
    RecordedWrite write = history.newWrite(run, level, true, RecordedWrite.NEVER);
    StateManager state = run.state.with(options);
    String name = element.name();
    if (random.nextInt(40) == 0) {
      return history.write(write, allOf(name), state.delete(name, level));
    }
    // An update neither reads from other workers, nor removes values that have expired.
    if (timeToLive == RecordedWrite.NEVER
        && UPDATED.contains(element.kind())
        && random.nextBoolean()) {
      return history.write(
          write, Consistency.local(), List.of(element), removeByUpdate(state, level, element));
    }
    return history.write(
        write,
        List.of(element),
        switch (element.kind()) {
          case OR_SET -> state.orSet(name).at(level).remove(element.key());
          case OR_MAP -> state.orMap(name).at(level).remove(element.key());
          case FLAG -> state.flag(name).at(level).disable();
          case G_COUNTER, PN_COUNTER, LWW_REGISTER, VERSIONED -> state.delete(name, level);
        });
  }

  private static CompletionStage<?> removeByUpdate(
      StateManager state, Consistency level, Element element) {
    return switch (element.kind()) {
      case OR_SET ->
          state
              .<Integer>orSet(element.name())
              .at(level)
              .update(set ->
                  set.stream().filter(each -> each != element.key()).collect(Collectors.toSet()));
      case OR_MAP ->
          state
              .orMap(element.name())
              .at(level)
              .update(map -> {
                var rest = new HashMap<>(map);
                rest.remove(element.key());
                return rest;
              });
      case FLAG -> state.flag(element.name()).at(level).update(_ -> false);
      default -> state.lwwRegister(element.name()).at(level).update(_ -> Optional.empty());
    };
  }

  private void readWhole(WorkerRun run, Consistency level, Element element) {
    StateManager state = run.state.with(options);
    String name = element.name();
    switch (element.kind()) {
      case OR_SET ->
          history.read(
              run,
              level,
              allOf(name),
              state.orSet(name).at(level).get(),
              (set, each, check) -> refute(run, set.contains(each.key()), each, check));
      case OR_MAP ->
          history.read(
              run,
              level,
              allOf(name),
              state.orMap(name).at(level).get(),
              (map, each, check) ->
                  refute(run, Optional.ofNullable(map.get(each.key())), each, check));
      default -> read(run, level, element);
    }
  }

  private void read(WorkerRun run, Consistency level, Element element) {
    StateManager state = run.state.with(options);
    String name = element.name();
    CompletionStage<?> call =
        switch (element.kind()) {
          case G_COUNTER -> state.gCounter(name).at(level).get();
          case PN_COUNTER -> state.pnCounter(name).at(level).get();
          case OR_SET -> state.orSet(name).at(level).contains(element.key());
          case OR_MAP -> state.orMap(name).at(level).get(element.key());
          case LWW_REGISTER -> state.lwwRegister(name).at(level).get();
          case FLAG -> state.flag(name).at(level).get();
          case VERSIONED -> state.versioned(name, ConflictResolver.keepAll()).at(level).get();
        };
    history.read(
        run,
        level,
        List.of(element),
        call,
        (result, each, check) -> refute(run, result, each, check));
  }

  private Optional<String> refute(
      WorkerRun reader, Object result, Element element, ReadCheck check) {
    return switch (result) {
      case Long sum -> check.refuteSum(sum, element.kind() == StateKind.PN_COUNTER);
      case Boolean present when present -> check.refutePresence();
      case Optional<?> value when value.orElse(null) instanceof String text -> {
        int number = Integer.parseInt(text.substring(0, text.indexOf(':')));
        reader.known.seen().set(number);
        RecordedWrite write =
            check.writes().stream().filter(each -> each.number == number).findFirst().orElseThrow();
        yield check
            .refuteValue(write, large && element.kind() == StateKind.OR_MAP)
            .map(why -> "it has the value of write " + number + ", but " + why);
      }
      default -> check.refuteAbsence();
    };
  }
}
