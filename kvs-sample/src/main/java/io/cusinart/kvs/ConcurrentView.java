package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation.Condition;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** The keys or entries of a map that may change while they are streamed. Thread-safe. */
abstract class ConcurrentView<E> extends AbstractSet<E> {

  /** Excludes {@code SIZED}, with which a stream fails if the size changes. */
  static final int CHARACTERISTICS = Spliterator.CONCURRENT | Spliterator.NONNULL;

  /**
   * The entry that the store must have for an object to be in the view.
   *
   * @param value null for any
   */
  record Lookup(Bytes key, @Nullable String value) {

    boolean matches(KvsValue stored) {
      return value == null || value.equals(stored.text());
    }

    Condition condition() {
      return value == null ? Condition.NONE : Condition.valueIs(Bytes.of(value));
    }
  }

  private final KvsClient client;

  ConcurrentView(KvsClient client) {
    this.client = client;
  }

  /** Returns empty if the object does not have the type of the elements. */
  abstract Optional<Lookup> lookupOf(@Nullable Object element);

  @Override
  public abstract ScanIterator<E> iterator();

  @Override
  public Spliterator<E> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), CHARACTERISTICS | Spliterator.DISTINCT);
  }

  @Override
  public int size() {
    return client.asMap().size();
  }

  @Override
  public void clear() {
    client.asMap().clear();
  }

  private Optional<Lookup> findLookup(@Nullable Object element) {
    return lookupOf(element).filter(each -> each.key().length() <= client.maxKeyBytes());
  }

  @Override
  public boolean contains(@Nullable Object element) {
    return containsAll(Collections.singleton(element));
  }

  @Override
  public boolean containsAll(Collection<?> elements) {
    return elements.stream()
        .sequential()
        .map(this::findLookup)
        .gather(Gatherers.windowFixed(BulkCalls.READ_KEYS))
        .allMatch(part ->
            part.stream().allMatch(Optional::isPresent)
                && allMatch(part.stream().map(Optional::orElseThrow).toList()));
  }

  private boolean allMatch(List<Lookup> lookups) {
    Iterator<Optional<KvsValue>> values =
        BulkCalls.read(client, lookups.stream().map(Lookup::key).toList()).iterator();
    for (Lookup each : lookups) {
      if (values.next().filter(each::matches).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean remove(@Nullable Object element) {
    return removeAll(Collections.singleton(element));
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    return BulkCalls.run(
        client,
        calls -> {
          for (Object element : elements) {
            findLookup(element).ifPresent(each -> calls.delete(each.key(), each.condition()));
          }
        });
  }

  @Override
  public boolean removeIf(Predicate<? super E> filter) {
    return iterator().removeIf(filter);
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    requireNonNull(elements, "elements");
    return removeIf(each -> !elements.contains(each));
  }
}
