package io.cusinart.core.internal.results;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Delivery;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.Function;

/** Converts the options and inputs of a job whose inputs have keys. Stateless. */
public final class KeyedJobs {

  private KeyedJobs() {}

  /**
   * Returns the options with which a {@link KeyedComputation} is submitted.
   *
   * @throws RuntimeFailure.Invalid if the delivery is at most once
   */
  public static Options taskOptions(Options options) {
    return switch (options.delivery()) {
      case Delivery.AtLeastOnce _ -> options;
      case Delivery.EffectivelyOnce _ -> options.withDelivery(Delivery.DEFAULT);
      case Delivery.AtMostOnce _ ->
          throw new RuntimeFailure.Invalid(
              "JobOptions.withKeys runs an input again until its result is stored, which"
                  + " Delivery.atMostOnce does not allow; leave out one of them");
    };
  }

  /** Returns a view of the inputs with their keys, which is a collection if the inputs are one. */
  public static <I> Iterable<KeyedInput<I>> withKeys(
      Iterable<? extends I> inputs, JobOptions options) {
    Function<Object, String> keyOf = options.keys().orElseThrow();
    String prefix =
        options.tasks().delivery() instanceof Delivery.EffectivelyOnce(String key) ? key + "/" : "";
    Iterable<KeyedInput<I>> keyed = () -> new KeyingIterator<>(inputs.iterator(), prefix, keyOf);
    return inputs instanceof Collection<?> all ? new KeyedCollection<>(all, keyed) : keyed;
  }

  /** Returns the collection behind a view of {@link #withKeys}, or else the inputs themselves. */
  public static Iterable<?> withoutKeys(Iterable<?> inputs) {
    return inputs instanceof KeyedCollection<?> view ? view.source : inputs;
  }

  /** Tests if the inputs are a view of {@link #withKeys} of a collection. */
  public static boolean isKeyedCollection(Iterable<?> inputs) {
    return inputs instanceof KeyedCollection<?>;
  }

  private static final class KeyedCollection<I> extends AbstractCollection<KeyedInput<I>> {
    private final Collection<?> source;
    private final Iterable<KeyedInput<I>> keyed;

    KeyedCollection(Collection<?> source, Iterable<KeyedInput<I>> keyed) {
      this.source = source;
      this.keyed = keyed;
    }

    @Override
    public Iterator<KeyedInput<I>> iterator() {
      return keyed.iterator();
    }

    @Override
    public int size() {
      return source.size();
    }
  }

  private static final class KeyingIterator<I> implements Iterator<KeyedInput<I>> {

    private final Iterator<? extends I> inputs;
    private final String prefix;
    private final Function<Object, String> keyOf;
    private long index = -1;

    KeyingIterator(Iterator<? extends I> inputs, String prefix, Function<Object, String> keyOf) {
      this.inputs = inputs;
      this.prefix = prefix;
      this.keyOf = keyOf;
    }

    @Override
    public boolean hasNext() {
      return inputs.hasNext();
    }

    @Override
    public KeyedInput<I> next() {
      I input = inputs.next();
      index++;
      try {
        return new KeyedInput<>(prefix + requireNonNull(keyOf.apply(input), "it is null"), input);
      } catch (RuntimeException failed) { // from the user's function
        var invalid =
            new RuntimeFailure.Invalid(
                "JobOptions.withKeys gives no valid key for the input at index %d: %s"
                    .formatted(
                        index, failed instanceof RuntimeFailure ? failed.getMessage() : failed));
        invalid.initCause(failed);
        throw invalid;
      }
    }
  }
}
