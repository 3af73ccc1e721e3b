package io.cusinart.kvs;

import static io.cusinart.kvs.BlockingKvsClient.await;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The store as a map of texts. Thread-safe; all methods block, and throw a {@link RuntimeFailure}.
 *
 * <p>Changes of one key are atomic, those by {@code merge} and {@code compute} too. Iterators and
 * streams read the store in parts while it changes, and their entries are immutable. In a cancelled
 * task, the methods end as those of {@link BlockingKvsClient} do.
 *
 * <p>The bulk methods of the map and its views write in batches, in any order and not atomically,
 * so a predicate may not see the earlier removals. Those of the values and entries do not remove a
 * key that has changed after it was tested.
 *
 * <p>Count the keys with {@code size()}, because a stream reads them all.
 */
public final class KvsMap extends AbstractMap<String, String>
    implements ConcurrentMap<String, String> {

  private final KvsClient client;

  KvsMap(KvsClient client) {
    this.client = client;
  }

  private Optional<KvsValue> find(@Nullable Object key) {
    return key instanceof String text ? await(client.get(Bytes.of(text))) : Optional.empty();
  }

  /**
   * Returns the value of a key, or null.
   *
   * @throws RuntimeFailure.Invalid if the value is not text in UTF-8
   */
  @Override
  public @Nullable String get(@Nullable Object key) {
    return find(key).map(value -> textOf(key, value)).orElse(null);
  }

  // With a lossy decoding, merge and compute would repeat their compare-and-set forever.
  private static String textOf(@Nullable Object key, KvsValue value) {
    String text = value.text();
    if (!Bytes.of(text).equals(value.bytes())) {
      throw new RuntimeFailure.Invalid(
          "the value of [%s] is not text in UTF-8; read it with KvsClient.get".formatted(key));
    }
    return text;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key).isPresent();
  }

  /** Sets a key, and returns the value that it had. */
  @Override
  public @Nullable String put(String key, String value) {
    return putIf(Condition.NONE, key, value, Lifetime.UNLIMITED);
  }

  /**
   * Sets keys in batches, in any order and not atomically. After a failure, some may be set. The
   * last entry of an ordered map, such as a {@link SequencedMap}, is set only after all others, so
   * it can mark them as complete.
   */
  @Override
  public void putAll(Map<? extends String, ? extends String> entries) {
    // An unmodifiable view of a sequenced map shows its order only by its spliterator.
    boolean ordered =
        entries instanceof SequencedMap
            || entries.entrySet().spliterator().hasCharacteristics(Spliterator.ORDERED);
    var remaining = entries.entrySet().iterator();
    var last = new AtomicReference<Map.@Nullable Entry<? extends String, ? extends String>>();
    BulkCalls.run(
        client,
        calls -> {
          while (remaining.hasNext()) {
            var entry = remaining.next();
            if (ordered && !remaining.hasNext()) {
              last.set(entry);
            } else {
              calls.put(Bytes.of(entry.getKey()), Bytes.of(entry.getValue()));
            }
          }
        });
    var marker = last.get();
    if (marker != null) {
      var _ = update(marker.getKey(), marker.getValue(), Condition.NONE, Lifetime.UNLIMITED);
    }
  }

  /**
   * Replaces values in batches, each one atomically. The function is applied again to a value that
   * has changed meanwhile. The times to live stay as they are.
   */
  @Override
  public void replaceAll(BiFunction<? super String, ? super String, ? extends String> function) {
    requireNonNull(function, "function");
    var conflicts = new ConcurrentLinkedQueue<String>();
    Runnable resolveConflicts =
        () -> {
          for (String each; (each = conflicts.poll()) != null; ) {
            var _ = computeIfPresent(each, (key, now) -> requireNonNull(function.apply(key, now)));
          }
        };
    var entries = ScanIterator.ofEntries(client, Map::entry);
    BulkCalls.run(
        client,
        calls ->
            entries.forEachRemaining(entry -> {
              String key = entry.getKey().toString();
              KvsValue old = entry.getValue();
              Bytes value = Bytes.of(function.apply(key, textOf(key, old)));
              calls.replace(entry.getKey(), old.version(), value, () -> conflicts.add(key));
              resolveConflicts.run();
            }));
    resolveConflicts.run();
  }

  private @Nullable String putIf(Condition condition, String key, String value, Lifetime lifetime) {
    return valueBefore(
        new Operation.Put(Bytes.of(key), Bytes.of(value), condition, lifetime, true));
  }

  private @Nullable String valueBefore(Operation.OnKey change) {
    Bytes before = await(client.run(change)).value();
    return before == null ? null : before.toString();
  }

  private boolean update(String key, String value, Condition condition, Lifetime lifetime) {
    return await(client.put(Bytes.of(key), Bytes.of(value), condition, lifetime)).done();
  }

  @Override
  public @Nullable String putIfAbsent(String key, String value) {
    return putIf(Condition.ABSENT, key, value, Lifetime.UNLIMITED);
  }

  @Override
  public @Nullable String remove(@Nullable Object key) {
    return key instanceof String text
        ? valueBefore(new Operation.Delete(Bytes.of(text), Condition.NONE, true))
        : null;
  }

  private boolean delete(String key, Condition condition) {
    return await(client.delete(Bytes.of(key), condition));
  }

  @Override
  public boolean remove(Object key, Object value) {
    return key instanceof String text
        && value instanceof String old
        && delete(text, Condition.valueIs(Bytes.of(old)));
  }

  /** Replaces a value. The time to live stays as it is. */
  @Override
  public boolean replace(String key, String oldValue, String newValue) {
    return update(key, newValue, Condition.valueIs(Bytes.of(oldValue)), Lifetime.KEPT);
  }

  @Override
  public @Nullable String replace(String key, String value) {
    return putIf(Condition.PRESENT, key, value, Lifetime.KEPT);
  }

  @Override
  public int size() {
    return (int) Math.min(Integer.MAX_VALUE, await(client.count()));
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

  @Override
  public void clear() {
    var _ = await(client.clear());
  }

  /** Returns a view whose iterator reads the store in parts. */
  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    return new ConcurrentView<>(client) {
      @Override
      public ScanIterator<Map.Entry<String, String>> iterator() {
        return ScanIterator.ofEntries(
            client, (key, value) -> Map.entry(key.toString(), value.text()));
      }

      @Override
      Optional<Lookup> lookupOf(@Nullable Object element) {
        return element instanceof Map.Entry<?, ?> entry
                && entry.getKey() instanceof String key
                && entry.getValue() instanceof String value
            ? Optional.of(new Lookup(Bytes.of(key), value))
            : Optional.empty();
      }
    };
  }

  @Override
  public Set<String> keySet() {
    // Only a view of a class of the JDK can be the input or result of a task.
    return Collections.checkedSet(keyView(), String.class);
  }

  private Set<String> keyView() {
    return new ConcurrentView<>(client) {
      @Override
      public ScanIterator<String> iterator() {
        return ScanIterator.ofKeys(client);
      }

      @Override
      Optional<Lookup> lookupOf(@Nullable Object element) {
        return element instanceof String key
            ? Optional.of(new Lookup(Bytes.of(key), null))
            : Optional.empty();
      }
    };
  }

  @Override
  public Collection<String> values() {
    return Collections.checkedCollection(valueView(), String.class);
  }

  private Collection<String> valueView() {
    return new AbstractCollection<>() {
      @Override
      public ScanIterator<String> iterator() {
        return ScanIterator.ofEntries(client, (_, value) -> value.text());
      }

      @Override
      public boolean removeIf(Predicate<? super String> filter) {
        return iterator().removeIf(filter);
      }

      @Override
      public boolean removeAll(Collection<?> values) {
        return removeIf(values::contains);
      }

      @Override
      public boolean retainAll(Collection<?> values) {
        return removeIf(Predicate.not(values::contains));
      }

      @Override
      public Spliterator<String> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), ConcurrentView.CHARACTERISTICS);
      }

      @Override
      public int size() {
        return KvsMap.this.size();
      }

      @Override
      public void clear() {
        KvsMap.this.clear();
      }
    };
  }
}
