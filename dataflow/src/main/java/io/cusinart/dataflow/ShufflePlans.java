package io.cusinart.dataflow;

import static java.util.Objects.requireNonNull;

import io.cusinart.dataflow.Dataset.Combiner;
import io.cusinart.dataflow.Dataset.Joiner;
import io.cusinart.dataflow.Dataset.Mapper;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Builds the plans of the operations that shuffle: the last steps of the mappers, and the reader of
 * the reducers. Immutable.
 *
 * @param partitions the number of reducers that the program has chosen
 */
record ShufflePlans(Plan input, OptionalInt partitions, CallSite site) {

  <T, K, V> Plan reduceByKey(
      Mapper<? super T, ? extends K> key, Mapper<? super T, ? extends V> value, Combiner<V> f) {
    var combining =
        new Steps.Combining<T, K, V>(
            requireNonNull(key, "key"), requireNonNull(value, "value"), requireNonNull(f, "f"));
    return byKey(new Aggregations.Reduce<K, V>(f), input.then(combining, site));
  }

  Plan distinct() {
    Plan entries =
        byKey(
            new Aggregations.Reduce<>(new Steps.First<>()), input.then(Distinct.TO_ENTRIES, site));
    Plan keys = entries.then(Distinct.TO_ELEMENTS, site);
    // The name of the stage mentions the operation only once.
    return new Plan(keys.input(), keys.reader(), keys.steps(), entries.operations());
  }

  <T, K> Plan group(Mapper<? super T, ? extends K> key, KeyOperator<K, T, T, ?, ?> operator) {
    return byKey(operator, input.then(new Steps.Keying<T, K>(requireNonNull(key, "key")), site));
  }

  <T, U, K> Plan join(
      Plan other,
      Mapper<? super T, K> key,
      Mapper<? super U, K> otherKey,
      KeyOperator<K, T, U, ?, ?> operator) {
    return byKey(operator, keyed(input, key), keyed(other, otherKey));
  }

  <T, U, K, R> Plan leftJoin(
      Plan other,
      Mapper<? super T, K> key,
      Mapper<? super U, K> otherKey,
      Joiner<? super T, Optional<U>, ? extends R> f) {
    Plan checked = other.then(new Steps.Mapping<U, U>(new Joins.RequireElement<>()), site);
    return join(checked, key, otherKey, new Joins.LeftOuter<K, T, U, R>(requireNonNull(f, "f")));
  }

  /** Returns a semi join if the keys are {@code wanted}, and an anti join otherwise. */
  Plan filterByKeys(Plan keys, Mapper<?, ?> key, boolean wanted) {
    Plan right = keys.then(Distinct.TO_KEYS, site).then(new Steps.Summarizing<>(), site);
    return byKey(new Joins.Membership<>(wanted), keyed(input, key), right);
  }

  private <T, K> Plan keyed(Plan side, Mapper<T, K> key) {
    return side.then(Steps.<T, K>joinKeying(requireNonNull(key, "key")), site);
  }

  Plan repartition(int count) {
    OptionalInt reducers = OptionalInt.of(Shuffle.checkCount(count));
    var shuffle = new Shuffle(List.of(input), Shuffle.Routing.IN_TURN, reducers, site);
    return Plan.of(shuffle, new PartitionReaders.OfParts<>(), site);
  }

  /**
   * Returns the plan of the mergers of one side. In a join they summarize the {@link KeyTypes}
   * instead of the mappers, because the first reducer expects one summary in each part.
   */
  static Plan merging(List<?> groups, Shuffle shuffle) {
    var site = new CallSite("merge", shuffle.site().place());
    Plan entries = Plan.of(new Plan.Listed(groups), new PartitionReaders.OfParts<>(), site);
    return shuffle.sides().size() == 1
        ? entries
        : entries.then(new Steps.Summarizing<>(), shuffle.site());
  }

  /** The {@link Evaluation} replaces the budget by that of its cluster. */
  private Plan byKey(KeyOperator<?, ?, ?, ?, ?> operator, Plan... sides) {
    var shuffle = new Shuffle(List.of(sides), Shuffle.Routing.BY_KEY, partitions, site);
    return Plan.of(shuffle, new ShuffleReader<>(operator, Workspace.UNLIMITED), site);
  }
}
