package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.core.TestSeed;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real submitter whose clock and replies a test controls. Workers have two threads, and are
 * numbered from 1.
 */
final class SteppedSubmitter extends SubmitterFixture {
  static final String NAME = "job";
  static final long MILLI = 1_000_000;

  /** Declares a size, so that inputs of all lengths share their measurements. */
  static final ComputationCost COST = ComputationCost.UNKNOWN.withInputBytes(1);

  static final EncodedTask TASK = task(NAME, 0, Target.anywhere());

  record Sent(PendingTask entry, AttemptKey key) {
    long worker() {
      return key.incarnation();
    }
  }

  private static final class ManualClock implements SubmitterEnvironment {
    private final RandomGenerator random = new SplittableRandom(TestSeed.get());
    private long placements;
    private long now;

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public long currentTimeMillis() {
      return now / MILLI;
    }

    @Override
    public RandomGenerator random() {
      placements++;
      return random;
    }

    @Override
    public void startThread(Runnable action) {
      action.run();
    }
  }

  final WorkerWindows windows = tasks.parts.placer.windows;
  final FailureStreaks failures = tasks.parts.placer.failures;
  private final ManualClock clock;

  SteppedSubmitter(int workers) {
    this(workers, new ManualClock());
  }

  private SteppedSubmitter(int workers, ManualClock clock) {
    super(clock);
    this.clock = clock;
    workers(
        IntStream.rangeClosed(1, workers)
            .mapToObj(i -> TestNodes.worker("w" + i, i, NodeState.UP))
            .toList(),
        2);
  }

  static EncodedTask task(String name, int bytes, Target target) {
    return EncodedTask.single(
        name,
        Payload.EMPTY,
        new Payload(new byte[bytes]),
        COST,
        Options.DEFAULT.withTarget(target));
  }

  PendingTask create(EncodedTask task) {
    return create(task, PendingTask.Terms.PLAIN);
  }

  PendingTask create(EncodedTask task, PendingTask.Terms terms) {
    return tasks.createTask(tasks.nextId(task), task, terms, (_, _, _) -> {});
  }

  Optional<Sent> send(EncodedTask task) {
    return send(create(task));
  }

  /** Submits a task, and cancels it if it is held. */
  Optional<Sent> send(PendingTask entry) {
    tick();
    requests.clear();
    tasks.submit(entry);
    if (sent().isEmpty()) {
      tasks.cancel(entry, Outcome.Cause.CALLER);
    }
    return sent().stream().findFirst().map(key -> new Sent(entry, key));
  }

  List<Long> fill(EncodedTask task) {
    return fill(() -> create(task));
  }

  /** Sends tasks until one is held, and returns their workers. */
  List<Long> fill(Supplier<PendingTask> entries) {
    return Stream.generate(entries)
        .map(this::send)
        .takeWhile(Optional::isPresent)
        .map(sent -> sent.orElseThrow().worker())
        .toList();
  }

  /** Submits tasks, which may be held, and returns the workers of all that are sent now. */
  List<Long> submitAll(EncodedTask task, int count) {
    requests.clear();
    IntStream.range(0, count).forEach(_ -> tasks.submit(create(task)));
    tasks.dispatchHeld();
    return sent().stream().map(AttemptKey::incarnation).toList();
  }

  void reply(Sent sent, AttemptResult result, long ranNanos) {
    tasks.attemptEnded(sent.key(), result, new Reply.Timing(0, ranNanos), Payload.EMPTY);
  }

  /** Advances the clock by a nanosecond, and returns the time. */
  long tick() {
    return ++clock.now;
  }

  /** Returns the number of placements so far, each of which asks for the random numbers. */
  long placements() {
    return clock.placements;
  }

  void pass(long millis) {
    clock.now += millis * MILLI;
  }
}
