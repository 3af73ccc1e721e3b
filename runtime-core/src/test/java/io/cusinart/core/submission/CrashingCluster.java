package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Receipt;
import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.scheduling.TaskScheduler;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.task.AttemptResult;
import io.cusinart.core.task.PendingElements;
import io.cusinart.core.task.TaskOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A real submitter and supervised workers in simulated time. An input is known by the sequence
 * number of its task, and a bad one ends its worker instead of returning.
 */
final class CrashingCluster extends SubmitterFixture implements TaskBatch.Sink {
  static final int TICKS_PER_SECOND = 10;
  private static final int THREADS = 3;

  /** A worker, which is up some time after a death, and ready somewhat later. */
  private static final class Worker {
    final String name;
    final List<Run> runs = new ArrayList<>();
    long incarnation;
    int upAt;
    int readyAt;

    Worker(int number) {
      name = "w" + number;
      incarnation = number;
    }
  }

  private record Run(Request.RunTask request, int endsAt) {
    List<Long> inputs() {
      long first = request.key().task().sequence();
      Request.Elements elements = request.elements();
      return elements == null || elements.indexes().isEmpty()
          ? LongStream.range(first, first + (elements == null ? 1 : elements.count()))
              .boxed()
              .toList()
          : elements.indexes().stream().map(index -> first + index).toList();
    }
  }

  final Set<Long> bad = new HashSet<>();
  final Map<Long, TaskOutcome> ended = new HashMap<>();
  final List<String> victims = new ArrayList<>();
  WorkerDeath.Cause evidence = WorkerDeath.Cause.CRASHED;
  int maxRunTicks = 5;

  /** The most workers that were not ready at one time. */
  int mostAway;

  private final List<Worker> workers;
  private final Random random;
  private final long startNanos = System.nanoTime();
  private int inputs;
  private int now;

  CrashingCluster(int size, long seed) {
    random = new Random(seed);
    workers = IntStream.rangeClosed(1, size).mapToObj(Worker::new).toList();
    scheduler = TaskScheduler.create(kernel.scheduling(), new Seeded(random), _ -> {});
    publish();
  }

  private record Seeded(Random random) implements BalancingStrategy {
    @Override
    public String name() {
      return "seeded";
    }

    @Override
    public boolean wantsAll() {
      return true;
    }

    @Override
    public int choose(List<ScoredNode> candidates, long turn, RandomGenerator unused) {
      return random.nextInt(candidates.size());
    }
  }

  /** Submits a batch of this many inputs, or a single task for 0. */
  void submitInputs(int elements, Options options) {
    // Each zero byte is an empty element.
    var task =
        new EncodedTask(
            "x",
            Payload.EMPTY,
            new Payload(new byte[elements]),
            ComputationCost.UNKNOWN,
            options.withTimeout(Duration.ofDays(1)),
            elements);
    var terms = new PendingTask.Terms(group, 0, Set.of(), null, PendingTask.Start.NORMAL);
    inputs += task.outcomes();
    tasks.submit(
        task.isBatch()
            ? tasks.createBatch(task, terms, new TaskBatch(new PendingElements(elements), this))
            : tasks.createTask(
                tasks.nextId(task), task, terms, (outcome, _, receipt) -> end(receipt, outcome)));
  }

  @Override
  public void elementsEnded(
      TaskBatch.ElementResults results, TaskBatch.Receipts completed, TaskBatch.Receipts failed) {
    ended(new TaskOutcome.Completed(), results.elements(), completed);
  }

  @Override
  public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
    IntStream.of(elements).forEach(each -> end(receipts.of(each), outcome));
  }

  private void end(Receipt receipt, TaskOutcome outcome) {
    assertThat(ended.put(receipt.task().sequence(), outcome)).as("an earlier outcome").isNull();
  }

  /** Runs until all inputs have an outcome, for at most a simulated hour. */
  void run() {
    while (ended.size() < inputs && ++now < 3_600 * TICKS_PER_SECOND) {
      requests(Request.RunTask.class).forEach(this::start);
      requests.clear();
      workers.forEach(this::advance);
      mostAway =
          Math.max(mostAway, (int) workers.stream().filter(each -> each.readyAt > now).count());
      tasks.sweep(startNanos + now * (1_000_000_000L / TICKS_PER_SECOND));
    }
    assertThat(ended).hasSize(inputs);
  }

  private void start(Request.RunTask request) {
    for (Worker worker : workers) {
      if (worker.incarnation == request.key().incarnation()) {
        worker.runs.add(new Run(request, now + random.nextInt(maxRunTicks)));
        tasks.progressReported(request.key(), 0, "", new NodeId(worker.name));
      }
    }
  }

  private void advance(Worker worker) {
    if (worker.upAt == now) {
      publish();
    }
    if (worker.readyAt == now) {
      views.recordReady(worker.incarnation);
    }
    for (Run run : worker.runs.stream().filter(each -> each.endsAt() == now).toList()) {
      if (run.inputs().stream().anyMatch(bad::contains)) {
        crash(worker);
        return;
      }
      worker.runs.remove(run);
      complete(run.request());
    }
  }

  private void complete(Request.RunTask request) {
    var timing = new Reply.Timing(0, 3_600_000_000_000L);
    Request.Elements elements = request.elements();
    if (elements == null) {
      tasks.attemptEnded(request.key(), new AttemptResult.Returned(), timing, Payload.EMPTY);
    } else {
      var results = new Reply.Results(0, elements.count(), Payload.EMPTY, List.of());
      tasks.elementsEnded(request.key(), results, timing, true, _ -> {});
    }
  }

  private void crash(Worker worker) {
    var death = new WorkerDeath(new NodeId(worker.name), worker.incarnation, true);
    victims.add(worker.name);
    worker.runs.clear();
    worker.incarnation += workers.size();
    worker.upAt = now + random.nextInt(1, 5 * TICKS_PER_SECOND);
    worker.readyAt = worker.upAt + random.nextInt(2 * TICKS_PER_SECOND);
    tasks.workerDied(death);
    publish();
    death.recordCause(evidence);
  }

  private void publish() {
    List<Worker> up = workers.stream().filter(each -> each.upAt <= now).toList();
    workers(
        up.stream()
            .map(each -> TestNodes.worker(each.name, each.incarnation, NodeState.UP))
            .toList(),
        THREADS);
  }
}
