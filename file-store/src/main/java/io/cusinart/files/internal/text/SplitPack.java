package io.cusinart.files.internal.text;

import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.api.internal.Concatenation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Consecutive small inputs that form one partition; none for a later split of an undivided table.
 * Immutable.
 *
 * @param <S> type of the inputs
 * @param <F> type of the format
 * @param format all else that is needed to read them, also again after a failure
 */
record SplitPack<S extends Target.Located, F>(List<S> inputs, F format) implements Target.Located {

  private static final long MAX_BYTES = 16 << 20;

  /** Opening an object is counted like this many bytes, so a pack has at most 512 inputs. */
  private static final long MIN_INPUT_BYTES = 32 << 10;

  /** Packs are kept small enough that a job with little data can still use several workers. */
  private static final int MIN_PACKS = 32;

  /** Packs the inputs, and keeps their order. */
  static <S extends Target.Located, F> List<SplitPack<S, F>> of(List<S> inputs, F format) {
    long total = inputs.stream().mapToLong(SplitPack::weightOf).sum();
    long limit = Math.min(MAX_BYTES, total / MIN_PACKS);
    var packs = new ArrayList<SplitPack<S, F>>();
    for (int from = 0, to; from < inputs.size(); from = to) {
      long weight = weightOf(inputs.get(from));
      for (to = from + 1; to < inputs.size() && weight + weightOf(inputs.get(to)) <= limit; to++) {
        weight += weightOf(inputs.get(to));
      }
      packs.add(new SplitPack<>(List.copyOf(inputs.subList(from, to)), format));
    }
    return packs;
  }

  private static long weightOf(Target.Located input) {
    return Math.clamp(input.bytes(), MIN_INPUT_BYTES, MAX_BYTES);
  }

  @Override
  public List<NodeId> holders() {
    return inputs.stream()
        .max(Comparator.comparingLong(Target.Located::bytes))
        .map(Target.Located::holders)
        .orElse(List.of());
  }

  @Override
  public long bytes() {
    return inputs.stream().mapToLong(Target.Located::bytes).sum();
  }

  /** Returns the elements of all inputs, of which only one is open at a time. */
  <T> Stream<T> read(Function<S, Stream<T>> reader) {
    return inputs.size() == 1
        ? reader.apply(inputs.getFirst())
        : Concatenation.of(inputs.iterator(), reader::apply);
  }

  /** An element's input, and its position in that input from 1. */
  record Origin<S>(S input, long number) {}

  /** Finds the element with a position from 1, by reading the inputs up to it again. */
  Origin<S> findOrigin(long number, Function<S, Stream<?>> reader) {
    long left = number;
    for (S each : inputs.subList(0, inputs.size() - 1)) {
      try (Stream<?> elements = reader.apply(each)) {
        long count = elements.limit(left).count();
        if (count == left) {
          return new Origin<>(each, left);
        }
        left -= count;
      }
    }
    return new Origin<>(inputs.getLast(), left);
  }

  /** Returns a name for messages. */
  String describe(Function<S, String> nameOf) {
    if (inputs.isEmpty()) {
      return "a split without records";
    }
    String first = nameOf.apply(inputs.getFirst());
    return inputs.size() == 1 ? first : first + " to " + nameOf.apply(inputs.getLast());
  }
}
