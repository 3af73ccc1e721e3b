package io.cusinart.dataflow;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.Parts;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.ComputationCopier;
import io.cusinart.api.internal.Concatenation;
import io.cusinart.api.internal.Partitioned;
import io.cusinart.api.internal.Recomputable;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The computation that runs all steps between two shuffles on one partition, as one stream. A
 * failure gets the {@link InputPosition}. Each partition has its own copy of the functions.
 * Thread-safe.
 *
 * @param <R> type of a partition's result
 * @param reader opens the source of a partition
 * @param steps a flat list, because the depth of an encoded value is limited
 * @param sink turns the last stream into the result
 */
@Partitioned
@Recomputable
record Stage<R>(
    String computationName,
    DistributedComputation<Object, Stream<Object>> reader,
    List<PartitionFunction<Object, Stream<Object>>> steps,
    PartitionFunction<Object, R> sink)
    implements DistributedComputation<Partition, R>, NamedComputation {

  @Override
  public R execute(Partition partition, TaskContext task) throws Exception {
    return ownCopy(partition, task).compute(partition, task);
  }

  /** Functions may modify what they have captured, which no other partition must see. */
  private Stage<R> ownCopy(Partition partition, TaskContext task) {
    return copyOf(this, copy -> CaptureWarning.check((Stage<?>) copy, partition), task);
  }

  @SuppressWarnings("unchecked") // A copy has the class of the original.
  static <T> T copyOf(T value, Consumer<Object> onFullCopy, TaskContext task) {
    return (T) task.service(ComputationCopier.class).unusedCopyOf(value, onFullCopy);
  }

  /** Uses the functions of this object, which no partition must have used before. */
  R compute(Partition partition, TaskContext task) throws Exception {
    int boundary = findBoundary();
    if (boundary >= 0) {
      return computeSources(partition, boundary, task);
    }
    if (partition.source() instanceof Pack pack) {
      return computePack(partition.index(), pack, task);
    }
    InputPosition position =
        partition.source() instanceof Union.Branch branch
            ? new InputPosition(
                branch.reader(), Partition.of(partition.index(), branch.source()), task)
            : new InputPosition(reader, partition, task);
    try {
      return run(partition, position, task);
    } catch (Exception | AssertionError | StackOverflowError thrown) {
      position.addTo(thrown);
      throw thrown;
    }
  }

  /**
   * Runs the steps that see partitions once for each. The later ones run once for the pack, because
   * a mapper combines all its values, and sends one summary of its {@link KeyTypes}.
   */
  private R computePack(int index, Pack pack, TaskContext task) throws Exception {
    int separate = steps.size();
    while (separate > 0 && !Steps.seesPartition(steps.get(separate - 1))) {
      separate--;
    }
    int count = separate;
    Stream<Object> elements =
        Concatenation.of(
            pack.partitions().iterator(),
            each -> open(count, UnaryOperator.identity(), each, task));
    return finishPack(index, elements, separate, task);
  }

  /** Returns the index of the {@link PackReader.Boundary} among the steps, or -1. */
  private int findBoundary() {
    int index = steps.size() - 1;
    while (index >= 0 && !(steps.get(index) instanceof PackReader.Boundary)) {
      index--;
    }
    return index;
  }

  /** Computes a pack of a {@link PackReader}, which may be a single source. */
  private R computeSources(Partition partition, int boundary, TaskContext task) throws Exception {
    var entries =
        new PackReader(
            Pack.partitionsOf(partition),
            (each, onElement) -> open(boundary, first -> first.reporting(onElement), each, task),
            // Unlike Whole, this sink checks the keys, and so a bad one names its source.
            copyOf(this, _ -> {}, task).withFirstSteps(boundary, new ByKey(1)),
            ((PackReader.Boundary) steps.get(boundary)).timeout(),
            task);
    return finishPack(partition.index(), entries.entries(), boundary, task);
  }

  private Stage<Parts<Object>> withFirstSteps(int count, Store store) {
    return new Stage<>(computationName, reader, List.copyOf(steps.subList(0, count)), store);
  }

  /** Returns a stage for this worker only, which reports each element before its last step. */
  private Stage<R> reporting(Runnable onElement) {
    var all = new ArrayList<>(steps);
    all.add(all.size() - 1, (_, elements, _) -> elements.peek(_ -> onElement.run()));
    return new Stage<>(computationName, reader, all, sink);
  }

  private R finishPack(int index, Stream<Object> input, int firstStep, TaskContext task)
      throws Exception {
    Stream<Object> elements = input;
    for (PartitionFunction<Object, Stream<Object>> step : steps.subList(firstStep, steps.size())) {
      elements = step.apply(index, elements, task);
    }
    return sink.apply(index, elements, task);
  }

  /** The partition is copied too, because that of a union has functions. */
  @SuppressWarnings("unchecked") // A checked exception keeps its class, as without a pack.
  private <X extends Exception> Stream<?> open(
      int stepCount,
      UnaryOperator<Stage<Parts<Object>>> adapt,
      Partition partition,
      TaskContext task)
      throws X {
    Steps.checkInterrupt();
    Stage<Parts<Object>> first = ownCopy(partition, task).withFirstSteps(stepCount, new Whole());
    Partition input = copyOf(partition, _ -> {}, task);
    try {
      return adapt.apply(first).compute(input, task).elements();
    } catch (Exception thrown) { // from the program's reader
      throw (X) thrown;
    }
  }

  private R run(Partition partition, InputPosition position, TaskContext task) throws Exception {
    Stream<Object> elements = position.track(reader.execute(partition.source(), task).sequential());
    boolean handedOver = false;
    try {
      for (PartitionFunction<Object, Stream<Object>> step : stepsFor(partition)) {
        elements = step.apply(partition.index(), elements, task);
      }
      if (sink instanceof Store) {
        elements = position.addToFailuresOf(elements);
      }
      R result = sink.apply(partition.index(), elements, task);
      // The worker reads the stream of a stored partition later, and then closes it.
      handedOver = sink instanceof Store;
      return result;
    } finally {
      if (!handedOver) {
        elements.close();
      }
    }
  }

  private List<PartitionFunction<Object, Stream<Object>>> stepsFor(Partition partition) {
    return partition.source() instanceof Union.Branch branch
        ? branch.stepsBefore(steps.stream())
        : steps;
  }

  @Override
  public ComputationCost estimateCost(Partition partition) {
    return partition.source() instanceof Pack pack
        ? estimateCost(pack.partitions().getFirst())
        : reader.estimateCost(partition.source());
  }

  /** A sink that keeps the elements on the worker. */
  sealed interface Store extends PartitionFunction<Object, Parts<Object>> {}

  /** Stores a partition as one part. */
  record Whole() implements Store {
    @Override
    public Parts<Object> apply(int index, Stream<Object> elements, TaskContext task) {
      return new Parts<>(elements, 1, _ -> 0);
    }
  }

  /** Deals the elements of a partition to the reducers in turn, starting at its index. */
  record InTurn(int reducers) implements Store {
    @Override
    public Parts<Object> apply(int index, Stream<Object> elements, TaskContext task) {
      PrimitiveIterator.OfInt turns =
          IntStream.iterate(index % reducers, turn -> (turn + 1) % reducers).iterator();
      return new Parts<>(elements, reducers, _ -> turns.nextInt());
    }
  }

  /** Stores a partition of entries as one part for each reducer. */
  record ByKey(int reducers) implements Store {
    @Override
    public Parts<Object> apply(int index, Stream<Object> entries, TaskContext task) {
      return divide(entries, reducers, KeyHash::partitionOf, task);
    }
  }

  /** Like {@link ByKey}, for workers whose zone rules give one instant different local times. */
  record ByKeyWithInstants(int reducers) implements Store {
    @Override
    public Parts<Object> apply(int index, Stream<Object> entries, TaskContext task) {
      return divide(entries, reducers, KeyHash::partitionByInstants, task);
    }
  }

  private interface Partitioner {
    int partitionOf(@Nullable Object key, int count);
  }

  private static Parts<Object> divide(
      Stream<Object> entries, int reducers, Partitioner partitioner, TaskContext task) {
    var warnings = new KeyWarnings(task);
    return new Parts<>(
        entries,
        reducers,
        entry -> {
          Object key = ((Map.Entry<?, ?>) entry).getKey();
          warnings.check(key);
          return partitioner.partitionOf(key, reducers);
        });
  }
}
