package io.cusinart.state.crdt;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;

/**
 * A persistent list of pairs, which its user keeps sorted. It is a B-tree of two levels: a change
 * copies one chunk and the list of chunks, and shares the other chunks. Immutable.
 */
// Keys and values alternate in arrays of objects, which saves an object for each pair.
@SuppressWarnings("unchecked")
final class SortedPairs<K, V> {

  /** The maximum number of pairs in a chunk. */
  static final int CHUNK_PAIRS = 64;

  /** No chunk is empty. */
  private final Object[][] chunks;

  /** The index of each chunk's first pair, followed by the size. */
  private final int[] starts;

  private SortedPairs(Object[][] chunks, int[] starts) {
    this.chunks = chunks;
    this.starts = starts;
  }

  private SortedPairs(Object[][] chunks) {
    this(chunks, new int[chunks.length + 1]);
    for (int i = 0; i < chunks.length; i++) {
      starts[i + 1] = starts[i] + chunks[i].length / 2;
    }
  }

  static <K, V> SortedPairs<K, V> of(int size, IntFunction<K> keys, IntFunction<V> values) {
    var pairs = new Object[2 * size];
    for (int i = 0; i < size; i++) {
      pairs[2 * i] = keys.apply(i);
      pairs[2 * i + 1] = values.apply(i);
    }
    return new SortedPairs<>(splitEvenly(pairs));
  }

  private static Object[][] splitEvenly(Object[] pairs) {
    var parts = new Object[Math.ceilDiv(pairs.length / 2, CHUNK_PAIRS)][];
    int from = 0;
    for (int i = 0; i < parts.length; i++) {
      int to = from + 2 * ((pairs.length - from) / 2 / (parts.length - i));
      parts[i] = parts.length == 1 ? pairs : Arrays.copyOfRange(pairs, from, to);
      from = to;
    }
    return parts;
  }

  int size() {
    return starts[chunks.length];
  }

  /** The index after the last pair belongs to the last chunk. */
  private int chunkOf(int index) {
    if (chunks.length <= 1) {
      return 0;
    }
    int at = Arrays.binarySearch(starts, 0, chunks.length, index);
    return at < 0 ? -at - 2 : at;
  }

  K keyAt(int index) {
    int chunk = chunkOf(index);
    return (K) chunks[chunk][2 * (index - starts[chunk])];
  }

  V valueAt(int index) {
    int chunk = chunkOf(index);
    return (V) chunks[chunk][2 * (index - starts[chunk]) + 1];
  }

  /** Counts the pairs that match, by binary search. They must precede all others. */
  int countLeading(BiPredicate<K, V> matches) {
    if (chunks.length == 0) {
      return 0;
    }
    int chunk = 0;
    for (int last = chunks.length - 1; chunk < last; ) {
      int middle = (chunk + last + 1) >>> 1;
      if (matches.test((K) chunks[middle][0], (V) chunks[middle][1])) {
        chunk = middle;
      } else {
        last = middle - 1;
      }
    }
    Object[] pairs = chunks[chunk];
    int count = 0;
    for (int most = pairs.length / 2; count < most; ) {
      int middle = (count + most) >>> 1;
      if (matches.test((K) pairs[2 * middle], (V) pairs[2 * middle + 1])) {
        count = middle + 1;
      } else {
        most = middle;
      }
    }
    return starts[chunk] + count;
  }

  SortedPairs<K, V> withValueAt(int index, V value) {
    int chunk = chunkOf(index);
    Object[][] next = chunks.clone();
    next[chunk] = chunks[chunk].clone();
    next[chunk][2 * (index - starts[chunk]) + 1] = value;
    return new SortedPairs<>(next, starts);
  }

  SortedPairs<K, V> withPairAt(int index, K key, V value) {
    Object[] pair = {key, value};
    if (chunks.length == 0) {
      return withChunks(0, 0, pair);
    }
    int chunk = chunkOf(index);
    int at = 2 * (index - starts[chunk]);
    return withChunks(chunk, chunk + 1, splice(chunks[chunk], at, at, pair));
  }

  /** Takes the preceding chunk too, so that chunks which become small are merged. */
  SortedPairs<K, V> withoutPairAt(int index) {
    int last = chunkOf(index);
    int first = Math.max(0, last - 1);
    Object[] pairs = first == last ? chunks[last] : splice(chunks[last], 0, 0, chunks[first]);
    int at = 2 * (index - starts[first]);
    return withChunks(first, last + 1, splice(pairs, at, at + 2, new Object[0]));
  }

  private SortedPairs<K, V> withChunks(int from, int to, Object[] pairs) {
    Object[][] parts = splitEvenly(pairs);
    return new SortedPairs<>(to - from == chunks.length ? parts : splice(chunks, from, to, parts));
  }

  private static <T> T[] splice(T[] array, int from, int to, T[] replacement) {
    T[] copy = Arrays.copyOf(array, array.length - (to - from) + replacement.length);
    System.arraycopy(replacement, 0, copy, from, replacement.length);
    System.arraycopy(array, to, copy, from + replacement.length, array.length - to);
    return copy;
  }

  void forEach(BiConsumer<K, V> each) {
    for (Object[] pairs : chunks) {
      for (int i = 0; i < pairs.length; i += 2) {
        each.accept((K) pairs[i], (V) pairs[i + 1]);
      }
    }
  }

  Cursor<K, V> cursorAt(int index) {
    int chunk = index == size() ? chunks.length : chunkOf(index);
    return new Cursor<>(chunks, chunk, 2 * (index - starts[chunk]));
  }

  /** A position in the list. Not thread-safe. */
  static final class Cursor<K, V> {

    private final Object[][] chunks;
    private int chunk;
    private int offset;

    private Cursor(Object[][] chunks, int chunk, int offset) {
      this.chunks = chunks;
      this.chunk = chunk;
      this.offset = offset;
    }

    boolean hasPair() {
      return chunk < chunks.length;
    }

    K key() {
      return (K) chunks[chunk][offset];
    }

    V value() {
      return (V) chunks[chunk][offset + 1];
    }

    void advance() {
      moveTo(offset + 2);
    }

    /** Advances both cursors while they are at the same objects, without reading shared chunks. */
    @SuppressWarnings("ReferenceEquality") // Versions share their unchanged objects.
    void skipShared(Cursor<K, V> other) {
      while (hasPair() && other.hasPair()) {
        Object[] own = chunks[chunk];
        Object[] theirs = other.chunks[other.chunk];
        int i = offset;
        int j = other.offset;
        if (own == theirs && i == j) {
          i = own.length;
          j = own.length;
        }
        while (i < own.length
            && j < theirs.length
            && own[i] == theirs[j]
            && own[i + 1] == theirs[j + 1]) {
          i += 2;
          j += 2;
        }
        if (i == offset) {
          return;
        }
        moveTo(i);
        other.moveTo(j);
      }
    }

    private void moveTo(int next) {
      offset = next;
      if (offset == chunks[chunk].length) {
        chunk++;
        offset = 0;
      }
    }
  }
}
