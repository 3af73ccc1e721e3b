package io.cusinart.core.shared.lineage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.blocks.PartLocation;
import io.cusinart.core.internal.blocks.ResultSummary;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a {@link ResultGraph} through random orders of submissions, closes, completions, failures,
 * fetches and losses, and checks its invariants.
 */
@Timeout(60)
final class ResultGraphSimulationTest {

  private static final long OWNER = 1;

  /** A task with a result, as the simulated program knows it. */
  private static final class Result implements ResultRecipe {
    final Simulation simulation;
    final TaskId id;
    final List<Result> inputs;
    final boolean repeatable;
    final boolean deterministic;
    boolean open = true;
    boolean running;
    int bodies;
    int discards;
    @Nullable Integer seen;

    Result(Simulation simulation, TaskId id, List<Result> inputs) {
      this.simulation = simulation;
      this.id = id;
      this.inputs = inputs;
      this.repeatable = !simulation.hostile || simulation.random.nextInt(8) > 0;
      this.deterministic = !simulation.hostile || simulation.random.nextInt(8) > 0;
    }

    @Override
    public String name() {
      return "r" + id.sequence();
    }

    @Override
    public long bytes() {
      return 100;
    }

    @Override
    public boolean isRepeatable() {
      return repeatable;
    }

    @Override
    public void recompute(TaskId result, ResultUse use, @Nullable PeerId near) {
      assertThat(discards).as("discards of a recipe that runs").isZero();
      simulation.start(new Task(simulation.nextId(), this, inputs, use));
    }

    @Override
    public void discard() {
      discards++;
    }
  }

  /** A pending task: a run of a result, or a mere reader. */
  private static final class Task {
    final TaskId id;
    final @Nullable Result result;
    final List<Result> inputs;
    final ResultUse use;
    boolean ended;

    Task(TaskId id, @Nullable Result result, List<Result> inputs, ResultUse use) {
      this.id = id;
      this.result = result;
      this.inputs = inputs;
      this.use = use;
    }
  }

  private static final class Simulation implements ResultGraph.Effects {
    final Random random;

    /** True if tasks fail, differ or run only once, and lineage is dropped. */
    final boolean hostile;

    final ResultGraph graph = new ResultGraph(this);
    final List<Runnable> events = new ArrayList<>();
    final List<Result> results = new ArrayList<>();
    final Set<Task> pending = new HashSet<>();

    /** The checksum of each run's result on each live worker. */
    final Map<PeerId, Map<TaskId, Integer>> stores = new LinkedHashMap<>();

    /** True if runs end because the owner is removed from the cluster. */
    boolean interrupts = true;

    long sequence;
    int failedReaders;
    int recomputations;

    Simulation(long seed) {
      random = new Random(seed);
      hostile = seed % 2 == 0;
      IntStream.range(0, 3).forEach(_ -> addWorker());
    }

    TaskId nextId() {
      return new TaskId(OWNER, ++sequence);
    }

    void addWorker() {
      stores.put(new PeerId(new NodeId("w" + ++sequence), 100 + sequence), new HashMap<>());
    }

    <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }

    @Override
    public void runLater(Runnable action) {
      events.add(action);
    }

    @Override
    public void release(PeerId holder, TaskId run) {
      events.add(() -> stores.getOrDefault(holder, new HashMap<>()).remove(run));
    }

    void submit() {
      List<Result> open = results.stream().filter(each -> each.open).toList();
      List<Result> inputs =
          Stream.generate(() -> any(open)).limit(open.isEmpty() ? 0 : random.nextInt(4)).toList();
      ResultUse use =
          graph.use(inputs.stream().map(each -> new ResultRef(each.id, ResultRef.WHOLE)).toList());
      TaskId id = nextId();
      Result result = random.nextInt(4) == 0 ? null : new Result(this, id, inputs);
      if (result != null) {
        results.add(result);
        graph.add(id, result, use);
      }
      start(new Task(id, result, inputs, use));
    }

    void start(Task task) {
      pending.add(task);
      Result result = task.result;
      if (result != null) {
        assertThat(result.running).as("a second pending run").isFalse();
        result.running = true;
        recomputations += task.id.equals(result.id) ? 0 : 1;
        graph.runStarted(
            result.id,
            task.id,
            () -> fail(task, new InputGate.Cancelled(Outcome.Cause.CALLER), false));
      }
      events.add(() -> dispatch(task));
    }

    void dispatch(Task task) {
      if (task.ended) {
        return;
      }
      switch (graph.check(task.use, () -> dispatch(task), new InputBytes())) {
        case InputGate.Waiting _ -> {}
        case InputGate.Ready _ -> {
          PeerId worker = any(List.copyOf(stores.keySet()));
          List<PartLocation> locations = graph.locate(task.use, worker);
          events.add(() -> attempt(task, worker, locations));
        }
        case InputGate.State failure -> fail(task, failure, false);
      }
    }

    void attempt(Task task, PeerId worker, List<PartLocation> locations) {
      if (task.ended || !stores.containsKey(worker)) {
        events.add(() -> dispatch(task));
        return;
      }
      for (PartLocation location : locations) {
        if (!exists(location, worker)) {
          var missing =
              LongStream.concat(
                      Arrays.stream(location.holders()), LongStream.of(worker.incarnation()))
                  .mapToObj(holder -> new InputGate.MissingCopy(location.key().run(), holder));
          var _ = graph.returned(task.use, worker, missing.toList());
          events.add(() -> dispatch(task));
          return;
        }
      }
      for (int i = 0; i < locations.size(); i++) {
        Result input = task.inputs.get(i);
        input.seen = input.seen == null ? locations.get(i).checksum() : input.seen;
        assertThat(locations.get(i).checksum())
            .as("version of %s", input.name())
            .isEqualTo(input.seen);
        requireNonNull(stores.get(worker)).put(locations.get(i).key().run(), input.seen);
      }
      execute(task, worker);
    }

    boolean exists(PartLocation location, PeerId reader) {
      return stores.entrySet().stream()
          .filter(each ->
              each.getKey().equals(reader)
                  || Arrays.stream(location.holders())
                      .anyMatch(holder -> holder == each.getKey().incarnation()))
          .anyMatch(each -> each.getValue().containsKey(location.key().run()));
    }

    void execute(Task task, PeerId worker) {
      Result result = task.result;
      graph.fetched(task.use, worker);
      if (result == null) {
        end(task);
        graph.close(task.use);
        return;
      }
      assertThat(++result.bodies == 1 || result.repeatable)
          .as("a repeated single attempt")
          .isTrue();
      if (hostile && random.nextInt(20) == 0) {
        fail(task, new InputGate.Failed(new RuntimeFailure.Invalid("thrown")), false);
      } else if (interrupts && result.repeatable && random.nextInt(20) == 0) {
        fail(task, new InputGate.Failed(new RuntimeFailure.Invalid("owner removed")), true);
      } else {
        int checksum = result.deterministic ? (int) result.id.sequence() : random.nextInt();
        requireNonNull(stores.get(worker)).put(task.id, checksum);
        end(task);
        var summary =
            new ResultSummary(
                1, false, new long[] {50_000}, new int[] {checksum}, new boolean[1], null, false);
        graph.runCompleted(task.id, summary, Set.of(worker));
      }
    }

    void end(Task task) {
      task.ended = true;
      pending.remove(task);
      if (task.result != null) {
        task.result.running = false;
      }
    }

    void fail(Task task, InputGate.State failure, boolean mayRepeat) {
      if (!task.ended) {
        end(task);
        if (task.result == null) {
          failedReaders++;
          graph.close(task.use);
        } else {
          graph.runFailed(task.id, failure, mayRepeat);
        }
      }
    }

    void killWorker() {
      stores.remove(any(List.copyOf(stores.keySet())));
      addWorker();
      events.add(() ->
          graph.retainMembers(
              OWNER,
              stores.keySet().stream().map(PeerId::incarnation).collect(Collectors.toSet())));
    }

    void close(Result result) {
      result.open = false;
      graph.closeHandle(result.id, random.nextBoolean());
    }

    void step(boolean kills) {
      int choice = random.nextInt(100);
      if (choice < 15) {
        submit();
      } else if (choice < 24 && !results.isEmpty()) {
        close(any(results));
      } else if (choice < 27 && kills) {
        killWorker();
      } else if (choice < 28 && hostile) {
        graph.dropOldestLineage();
      } else if (!events.isEmpty()) {
        events.remove(random.nextInt(events.size())).run();
      }
    }

    void drain() {
      // A read that fails repeats until the owner has learned of the loss.
      for (int i = 0; i < 1_000_000 && !events.isEmpty(); i++) {
        events.remove(random.nextInt(Math.min(events.size(), 8))).run();
      }
      assertThat(events).isEmpty();
      assertThat(pending).as("tasks that wait for ever").isEmpty();
    }

    void finish() {
      drain();
      results.forEach(this::close);
      drain();
      assertThat(graph.size()).isZero();
      assertThat(graph.lineageBytes()).isZero();
      assertThat(results).allMatch(result -> result.discards == 1);
      assertThat(stores.values().stream().flatMap(store -> store.keySet().stream()))
          .noneMatch(graph::isNeeded);
    }
  }

  private static void simulate(boolean kills, Consumer<Simulation> check) {
    for (int run = 0; run < 400; run++) {
      long seed = TestSeed.get() * 100_000 + run;
      try {
        var simulation = new Simulation(seed);
        IntStream.range(0, 400).forEach(_ -> simulation.step(kills));
        simulation.finish();
        check.accept(simulation);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError(
            "run %s with %s".formatted(run, TestSeed.option(TestSeed.get())), failed);
      }
    }
  }

  @Test
  void lossesFailNoReaderWhileAllTasksAreRepeatableAndDeterministic() {
    var recomputations = new AtomicInteger();
    simulate(
        true,
        simulation -> {
          assertThat(simulation.hostile || simulation.failedReaders == 0).isTrue();
          recomputations.addAndGet(simulation.recomputations);
        });
    assertThat(recomputations).hasValueGreaterThan(1_000);
  }

  @Test
  void withoutLossesAllStoresEndEmpty() {
    simulate(false, simulation -> assertThat(simulation.stores.values()).allMatch(Map::isEmpty));
  }

  @Test
  void aLostChainOfTwentyThousandResultsIsComputedAgainWithoutRecursion() {
    var simulation = new Simulation(1);
    simulation.interrupts = false;
    List<Result> previous = List.of();
    for (int i = 0; i < 20_000; i++) {
      var result = new Result(simulation, simulation.nextId(), previous);
      ResultUse use =
          simulation.graph.use(
              previous.stream().map(each -> new ResultRef(each.id, ResultRef.WHOLE)).toList());
      simulation.results.add(result);
      simulation.graph.add(result.id, result, use);
      simulation.start(new Task(result.id, result, previous, use));
      previous.forEach(simulation::close);
      simulation.drain();
      previous = List.of(result);
    }
    simulation.stores.values().forEach(Map::clear);

    ResultUse use =
        simulation.graph.use(List.of(new ResultRef(previous.getFirst().id, ResultRef.WHOLE)));
    simulation.start(new Task(simulation.nextId(), null, previous, use));
    simulation.finish();

    assertThat(simulation.failedReaders).isZero();
    assertThat(simulation.recomputations).isEqualTo(20_000);
  }
}
