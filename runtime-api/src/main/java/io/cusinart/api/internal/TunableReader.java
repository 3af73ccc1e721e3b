package io.cusinart.api.internal;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import java.util.List;
import java.util.stream.Stream;

/**
 * A reader for {@code Dataset.read} that offers the same elements, in the same order, in partitions
 * of a better size. The planner uses those wherever the program cannot see the partitions, and
 * sends only one of the two readers. Immutable.
 *
 * @param <S> type of the sources that the program has declared
 * @param <U> type of the tuned sources
 * @param <T> type of the elements
 * @param packs the numbers of consecutive declared sources that are small enough for one task
 * @param maxPieces the most pieces into which tuning divides one declared source
 * @param onDeclared runs in the program whenever a stage is submitted for the declared sources
 */
public record TunableReader<S, U, T>(
    DistributedComputation<S, Stream<T>> reader,
    List<Integer> packs,
    int maxPieces,
    List<U> tunedSources,
    DistributedComputation<U, Stream<T>> tunedReader,
    Runnable onDeclared)
    implements DistributedComputation<S, Stream<T>> {

  /** Creates a reader that need not know which sources are used. */
  public TunableReader(
      DistributedComputation<S, Stream<T>> reader,
      List<Integer> packs,
      int maxPieces,
      List<U> tunedSources,
      DistributedComputation<U, Stream<T>> tunedReader) {
    this(reader, packs, maxPieces, tunedSources, tunedReader, () -> {});
  }

  @Override
  public Stream<T> execute(S source, TaskContext task) throws Exception {
    return reader.execute(source, task);
  }
}
