package io.cusinart.kvs;

import static io.cusinart.kvs.BlockingKvsClient.await;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.ScanCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Reads the store in parts while it changes. Used by one thread; blocks.
 *
 * @param <E> an element of a view of the map
 */
final class ScanIterator<E> implements Iterator<E> {

  /**
   * An element with its key.
   *
   * @param unchanged holds for as long as the key still has this element
   */
  private record Found<E>(Bytes key, Condition unchanged, E element) {}

  private final KvsClient client;
  private final Function<List<Bytes>, List<Found<E>>> reader;
  private final ArrayDeque<List<Bytes>> unread = new ArrayDeque<>();
  private final ArrayDeque<Found<E>> read = new ArrayDeque<>();
  private ScanCursor cursor = ScanCursor.START;
  private boolean scanned;
  private @Nullable Bytes last;

  private ScanIterator(KvsClient client, Function<List<Bytes>, List<Found<E>>> reader) {
    this.client = client;
    this.reader = reader;
  }

  /** Returns an iterator that reads no values. */
  static ScanIterator<String> ofKeys(KvsClient client) {
    return new ScanIterator<>(
        client,
        keys ->
            keys.stream().map(key -> new Found<>(key, Condition.NONE, key.toString())).toList());
  }

  /** Returns an iterator whose elements are made of a key and its value. */
  static <E> ScanIterator<E> ofEntries(KvsClient client, BiFunction<Bytes, KvsValue, E> element) {
    return new ScanIterator<>(client, keys -> readEntries(client, keys, element));
  }

  private static <E> List<Found<E>> readEntries(
      KvsClient client, List<Bytes> keys, BiFunction<Bytes, KvsValue, E> element) {
    Iterator<Optional<KvsValue>> values = BulkCalls.read(client, keys).iterator();
    var found = new ArrayList<Found<E>>();
    for (Bytes key : keys) {
      values
          .next()
          .map(value ->
              new Found<>(key, Condition.versionIs(value.version()), element.apply(key, value)))
          .ifPresent(found::add);
    }
    return found;
  }

  @Override
  public boolean hasNext() {
    while (read.isEmpty() && !(scanned && unread.isEmpty())) {
      if (unread.isEmpty()) {
        KeyScan.Page page = await(client.scan("", cursor));
        unread.addAll(
            page.keys().stream().gather(Gatherers.windowFixed(BulkCalls.READ_KEYS)).toList());
        cursor = page.next();
        scanned = cursor.isStart();
      } else {
        read.addAll(reader.apply(unread.getFirst()));
        unread.removeFirst();
      }
    }
    return !read.isEmpty();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Found<E> next = read.removeFirst();
    last = next.key();
    return next.element();
  }

  @Override
  public void remove() {
    if (last == null) {
      throw new IllegalStateException("no key to remove; call next() first");
    }
    var _ = await(client.delete(last));
    last = null;
  }

  /**
   * Removes the remaining elements that match, except those that have changed since they were read.
   * Returns whether any was removed.
   */
  boolean removeIf(Predicate<? super E> filter) {
    Objects.requireNonNull(filter, "filter");
    return BulkCalls.run(
        client,
        calls -> {
          while (hasNext()) {
            Found<E> next = read.removeFirst();
            if (filter.test(next.element())) {
              calls.delete(next.key(), next.unchanged());
            }
          }
        });
  }
}
