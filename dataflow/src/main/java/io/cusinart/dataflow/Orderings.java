package io.cusinart.dataflow;

import io.cusinart.dataflow.Dataset.Mapper;
import io.cusinart.dataflow.Dataset.Ordering;

/** The orderings that {@link Ordering} returns. They are records for the same reason as steps. */
final class Orderings {

  private Orderings() {}

  record ByKey<A, K extends Comparable<? super K>>(Mapper<? super A, ? extends K> key)
      implements Ordering<A> {
    @Override
    public int compare(A one, A other) {
      return key.apply(one).compareTo(key.apply(other));
    }
  }

  record Chained<A>(Ordering<A> first, Ordering<A> second) implements Ordering<A> {
    @Override
    public int compare(A one, A other) {
      int order = first.compare(one, other);
      return order != 0 ? order : second.compare(one, other);
    }
  }

  record Reversed<A>(Ordering<A> original) implements Ordering<A> {
    @Override
    public int compare(A one, A other) {
      return original.compare(other, one);
    }
  }
}
