package io.cusinart.dataflow;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Parts;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * One computation of a plan. It submits each stage as a job without waiting for the earlier ones,
 * whose results the tasks depend on. The output of a shuffle is closed as soon as its readers are
 * submitted, so the workers delete it when they have run. Not thread-safe; used once.
 */
final class Evaluation implements AutoCloseable {

  private static final int MAX_JOB_NAME = 100;

  /**
   * The stored sides of a shuffle, and the number of stages that have yet to be submitted for it.
   */
  private static final class Output {
    final List<StoredPartitions> sides = new ArrayList<>();
    int readers;

    void close() {
      sides.forEach(StoredPartitions::close);
    }
  }

  private final ExecutionEngine engine;
  private final JobOptions options;
  private final Map<Shuffle, Output> outputs = new LinkedHashMap<>();

  private Evaluation(ExecutionEngine engine, JobOptions options) {
    this.engine = engine;
    this.options = options;
  }

  /** Applies a function to each partition, and returns the results in order. Blocks. */
  static <R> List<R> collect(
      ExecutionEngine engine,
      JobOptions options,
      Plan plan,
      PartitionFunction<?, R> f,
      CallSite site) {
    try (var evaluation = new Evaluation(engine, options)) {
      evaluation.submitShuffles(plan);
      Stage<R> stage = plan.toStage(f, site);
      return engine.mapAll(stage, evaluation.partitionsOf(plan), evaluation.jobOf(stage));
    }
  }

  /** Starts to compute the partitions, and returns their handles. */
  static StoredPartitions store(
      ExecutionEngine engine, JobOptions options, Plan plan, CallSite site) {
    try (var evaluation = new Evaluation(engine, options)) {
      evaluation.submitShuffles(plan);
      return evaluation.submit(plan, new Stage.Whole(), site);
    }
  }

  /** Submits the mappers of all shuffles before a plan. No recursion, since a loop may add many. */
  private void submitShuffles(Plan last) {
    var unvisited = new ArrayDeque<>(List.of(last));
    while (!unvisited.isEmpty()) {
      if (unvisited.remove().input() instanceof Shuffle shuffle
          && outputs.computeIfAbsent(shuffle, _ -> new Output()).readers++ == 0) {
        unvisited.addAll(shuffle.sides());
      }
    }
    for (Shuffle shuffle :
        outputs.keySet().stream().sorted(Comparator.comparingInt(Shuffle::depth)).toList()) {
      for (Plan side : shuffle.sides()) {
        var sink = new Stage.ByKey(shuffle.partitions());
        outputOf(shuffle).sides.add(submit(side, sink, shuffle.site()));
      }
    }
  }

  private StoredPartitions submit(Plan plan, Stage.Store sink, CallSite site) {
    Stage<Parts<Object>> stage = plan.toStage(sink, site);
    var stored = new StoredPartitions(engine.mapShared(stage, partitionsOf(plan), jobOf(stage)));
    if (plan.input() instanceof Shuffle read && --outputOf(read).readers == 0) {
      outputOf(read).close();
    }
    return stored;
  }

  private Output outputOf(Shuffle shuffle) {
    return Objects.requireNonNull(outputs.get(shuffle));
  }

  private List<Partition> partitionsOf(Plan plan) {
    List<?> sources =
        switch (plan.input()) {
          case Plan.Listed listed -> listed.sources();
          case Plan.Cached cached -> cached.stored().parts(0);
          case Shuffle shuffle ->
              IntStream.range(0, shuffle.partitions())
                  .mapToObj(reducer -> partsOf(outputOf(shuffle).sides, reducer))
                  .toList();
        };
    return IntStream.range(0, sources.size())
        .mapToObj(index -> Partition.of(index, sources.get(index)))
        .toList();
  }

  private static PartitionReaders.Fetched<Object, Object, Object> partsOf(
      List<StoredPartitions> sides, int reducer) {
    return new PartitionReaders.Fetched<>(
        sides.getFirst().parts(reducer),
        sides.size() == 1 ? List.of() : sides.getLast().parts(reducer));
  }

  private JobOptions jobOf(Stage<?> stage) {
    String name =
        (options.name().map(each -> each + ": ").orElse("") + stage.computationName())
            .replaceAll("\\p{Cc}", "?");
    JobOptions job =
        JobOptions.named(
                name.length() <= MAX_JOB_NAME ? name : name.substring(0, MAX_JOB_NAME - 3) + "...")
            .withTasks(options.tasks());
    return options.progressBar() ? job.withProgressBar() : job;
  }

  /** Releases all shuffles. After a failure, that also cancels their mappers. */
  @Override
  public void close() {
    outputs.values().forEach(Output::close);
  }
}
