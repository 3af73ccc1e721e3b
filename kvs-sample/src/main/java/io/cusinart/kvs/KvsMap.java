package io.cusinart.kvs;

import static io.cusinart.kvs.BlockingKvsClient.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.ScanCursor;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The store as a map of texts. Thread-safe; all methods block, and throw a {@link RuntimeFailure}.
 *
 * <p>Changes of one key are atomic, those by {@code merge} and {@code compute} too. Iterators read
 * the store in parts while it changes.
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
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, String>> iterator() {
        return new Entries();
      }

      @Override
      public int size() {
        return KvsMap.this.size();
      }
    };
  }

  private final class Entries implements Iterator<Map.Entry<String, String>> {

    private final ArrayDeque<Map.Entry<String, String>> read = new ArrayDeque<>();
    private ScanCursor cursor = ScanCursor.START;
    private boolean ended;
    private @Nullable String last;

    @Override
    public boolean hasNext() {
      while (read.isEmpty() && !ended) {
        KeyScan.Page page = await(client.scan("", cursor));
        for (Bytes each : page.keys()) {
          await(client.get(each))
              .ifPresent(value -> read.add(Map.entry(each.toString(), value.text())));
        }
        cursor = page.next();
        ended = cursor.isStart();
      }
      return !read.isEmpty();
    }

    @Override
    public Map.Entry<String, String> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Map.Entry<String, String> next = read.removeFirst();
      last = next.getKey();
      return next;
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
