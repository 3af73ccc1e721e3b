package io.cusinart.kvs;

import static io.cusinart.kvs.BlockingKvsClient.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.ScanCursor;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The store as a map of texts. Thread-safe; all methods block, and throw a {@link RuntimeFailure}.
 *
 * <p>Changes of one key are atomic, those by {@code merge} and {@code compute} too. Iterators and
 * streams read the store in parts while it changes, and their entries are immutable. In a cancelled
 * task, the methods end as those of {@link BlockingKvsClient} do.
 */
public final class KvsMap extends AbstractMap<String, String>
    implements ConcurrentMap<String, String> {

  /** The number of calls that are sent together. All threads share the client's limited queues. */
  private static final int BATCH_CALLS = 256;

  private static final int BATCH_BYTES = 1 << 20;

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
    while (remaining.hasNext()) {
      putBatch(remaining, ordered);
    }
  }

  /** Sends nothing after an invalid entry, and waits for all earlier ones even then. */
  private void putBatch(
      Iterator<? extends Map.Entry<? extends String, ? extends String>> entries,
      boolean endsInOrder) {
    var sent = new ArrayList<CompletableFuture<?>>();
    try {
      for (long bytes = 0;
          entries.hasNext() && sent.size() < BATCH_CALLS && bytes < BATCH_BYTES; ) {
        var entry = entries.next();
        if (endsInOrder && !entries.hasNext()) {
          awaitAll(sent);
        }
        Bytes value = Bytes.of(entry.getValue());
        sent.add(client.put(Bytes.of(entry.getKey()), value).toCompletableFuture());
        bytes += value.length();
        if (sent.getLast().isCompletedExceptionally()) {
          break;
        }
      }
    } finally {
      awaitAll(sent);
    }
  }

  /** Waits for calls, and removes them from the list. */
  private static void awaitAll(List<CompletableFuture<?>> calls) {
    var all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    calls.clear();
    await(all);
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
    return new ConcurrentView<>(this) {
      @Override
      public Iterator<Map.Entry<String, String>> iterator() {
        return new Entries<>(entry -> entry);
      }
    };
  }

  @Override
  public Set<String> keySet() {
    // Only a view of a class of the JDK can be the input or result of a task.
    return Collections.checkedSet(keyView(), String.class);
  }

  private Set<String> keyView() {
    return new ConcurrentView<>(this) {
      @Override
      public Iterator<String> iterator() {
        return new Entries<>(Map.Entry::getKey);
      }

      @Override
      public boolean contains(@Nullable Object key) {
        return containsKey(key);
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
      public Iterator<String> iterator() {
        return new Entries<>(Map.Entry::getValue);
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

  private final class Entries<E> implements Iterator<E> {
    private final Function<Map.Entry<String, String>, E> element;
    private final ArrayDeque<Map.Entry<String, String>> read = new ArrayDeque<>();
    private ScanCursor cursor = ScanCursor.START;
    private boolean ended;
    private @Nullable String last;

    Entries(Function<Map.Entry<String, String>, E> element) {
      this.element = element;
    }

    @Override
    public boolean hasNext() {
      while (read.isEmpty() && !ended) {
        KeyScan.Page page = await(client.scan("", cursor));
        page.keys().stream()
            .gather(Gatherers.windowFixed(BATCH_CALLS))
            .forEachOrdered(this::readValues);
        cursor = page.next();
        ended = cursor.isStart();
      }
      return !read.isEmpty();
    }

    private void readValues(List<Bytes> keys) {
      List<CompletionStage<Optional<KvsValue>>> values = keys.stream().map(client::get).toList();
      for (int i = 0; i < keys.size(); i++) {
        String key = keys.get(i).toString();
        await(values.get(i)).ifPresent(value -> read.add(Map.entry(key, value.text())));
      }
    }

    @Override
    public E next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Map.Entry<String, String> next = read.removeFirst();
      last = next.getKey();
      return element.apply(next);
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("no key to remove; call next() first");
      }
      var _ = KvsMap.this.remove(last);
      last = null;
    }
  }
}
