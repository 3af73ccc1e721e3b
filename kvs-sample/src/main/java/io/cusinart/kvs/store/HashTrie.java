package io.cusinart.kvs.store;

import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Entries ordered by the hash of their key, with views that later changes do not affect. Used by
 * one thread; views are thread-safe.
 *
 * <p>A trie over four bits of the hash at a time. A node is changed in place, unless a view may
 * refer to it: then it is copied first. So a view costs nothing until something changes, and
 * afterwards one copy of each node on the way to a change.
 */
final class HashTrie {

  private static final int BITS = 4;
  private static final int WIDTH = 1 << BITS;
  private static final int MAX_DEPTH = Long.SIZE / BITS;
  private static final int MAX_LEAF = 64;

  private sealed interface Node {}

  /**
   * Entries in their order: at most {@code MAX_LEAF}, unless their hashes are equal.
   *
   * @param generation the generation of the trie that may replace entries of this leaf
   * @param tags the lowest byte of each hash, which spares a search the reading of other entries
   */
  @SuppressWarnings("ArrayRecordComponent") // Compared by identity only.
  private record Leaf(long generation, byte[] tags, StoredEntry[] entries) implements Node {

    static Leaf of(long generation, StoredEntry[] entries) {
      var tags = new byte[entries.length];
      for (int i = 0; i < tags.length; i++) {
        tags[i] = (byte) entries[i].hash;
      }
      return new Leaf(generation, tags, entries);
    }

    /** Returns the position of a key, or -1. */
    int find(long hash, byte[] key) {
      for (int i = 0; i < tags.length; i++) {
        if (tags[i] == (byte) hash && entries[i].hasKey(hash, key)) {
          return i;
        }
      }
      return -1;
    }

    Leaf with(StoredEntry entry, long newGeneration) {
      int at = -Arrays.binarySearch(entries, entry) - 1;
      int length = tags.length;
      var next =
          new Leaf(
              newGeneration, Arrays.copyOf(tags, length + 1), Arrays.copyOf(entries, length + 1));
      System.arraycopy(tags, at, next.tags, at + 1, length - at);
      System.arraycopy(entries, at, next.entries, at + 1, length - at);
      next.tags[at] = (byte) entry.hash;
      next.entries[at] = entry;
      return next;
    }
  }

  private static final class Branch implements Node {

    /** The generation of the trie that may change this branch. */
    final long generation;

    final @Nullable Node[] children;

    Branch(long generation, @Nullable Node[] children) {
      this.generation = generation;
      this.children = children;
    }
  }

  /** The entries at one moment. Immutable. */
  static final class View {

    private final @Nullable Node root;
    private final int size;

    private View(@Nullable Node root, int size) {
      this.root = root;
      this.size = size;
    }

    int size() {
      return size;
    }

    /**
     * Calls {@code visitor} with the entries whose hash is at least {@code from}, unsigned, in
     * their order, until it returns false.
     */
    void visitFrom(long from, Predicate<StoredEntry> visitor) {
      var _ = visit(root, from, 0, visitor);
    }
  }

  private @Nullable Node root;
  private int size;
  private long generation;

  int size() {
    return size;
  }

  /** Returns the current entries as a view. */
  View view() {
    generation++;
    return new View(root, size);
  }

  /** Like {@link View#visitFrom}, on the current entries, which the visitor must not change. */
  void visitFrom(long from, Predicate<StoredEntry> visitor) {
    var _ = visit(root, from, 0, visitor);
  }

  void clear() {
    root = null;
    size = 0;
  }

  @Nullable StoredEntry get(long hash, byte[] key) {
    Node node = root;
    for (int depth = 0; node instanceof Branch branch; depth++) {
      node = branch.children[indexOf(hash, depth)];
    }
    if (node instanceof Leaf leaf) {
      int found = leaf.find(hash, key);
      return found < 0 ? null : leaf.entries[found];
    }
    return null;
  }

  /** Adds an entry, or replaces the one with the same key. */
  void put(StoredEntry entry) {
    root = put(root, entry, 0);
  }

  private Node put(@Nullable Node node, StoredEntry entry, int depth) {
    return switch (node) {
      case null -> {
        size++;
        yield Leaf.of(generation, new StoredEntry[] {entry});
      }
      case Leaf leaf -> putIntoLeaf(leaf, entry, depth);
      case Branch branch -> {
        Branch owned = own(branch);
        int index = indexOf(entry.hash, depth);
        owned.children[index] = put(owned.children[index], entry, depth + 1);
        yield owned;
      }
    };
  }

  private Node putIntoLeaf(Leaf leaf, StoredEntry entry, int depth) {
    int found = leaf.find(entry.hash, entry.key);
    if (found >= 0) {
      Leaf owned =
          leaf.generation == generation
              ? leaf
              : new Leaf(generation, leaf.tags, leaf.entries.clone());
      owned.entries[found] = entry;
      return owned;
    }
    size++;
    Leaf larger = leaf.with(entry, generation);
    return larger.entries.length <= MAX_LEAF || depth == MAX_DEPTH
        ? larger
        : split(larger.entries, depth);
  }

  /** Distributes entries, which are in order, over a new branch. */
  private Node split(StoredEntry[] entries, int depth) {
    var children = new @Nullable Node[WIDTH];
    int from = 0;
    while (from < entries.length) {
      int index = indexOf(entries[from].hash, depth);
      int to = from + 1;
      while (to < entries.length && indexOf(entries[to].hash, depth) == index) {
        to++;
      }
      StoredEntry[] part = Arrays.copyOfRange(entries, from, to);
      children[index] =
          part.length <= MAX_LEAF || depth + 1 == MAX_DEPTH
              ? Leaf.of(generation, part)
              : split(part, depth + 1);
      from = to;
    }
    return new Branch(generation, children);
  }

  /** Removes an entry that is there. */
  void remove(StoredEntry entry) {
    root = remove(root, entry, 0);
  }

  private @Nullable Node remove(@Nullable Node node, StoredEntry entry, int depth) {
    return switch (node) {
      case null -> null;
      case Leaf leaf -> removeFromLeaf(leaf, entry);
      case Branch branch -> {
        Branch owned = own(branch);
        int index = indexOf(entry.hash, depth);
        Node child = remove(owned.children[index], entry, depth + 1);
        owned.children[index] = child;
        yield child == null && isEmpty(owned) ? null : owned;
      }
    };
  }

  private @Nullable Node removeFromLeaf(Leaf leaf, StoredEntry entry) {
    StoredEntry[] old = leaf.entries;
    int found = leaf.find(entry.hash, entry.key);
    if (found < 0) {
      return leaf;
    }
    size--;
    if (old.length == 1) {
      return null;
    }
    StoredEntry[] entries = Arrays.copyOf(old, old.length - 1);
    System.arraycopy(old, found + 1, entries, found, old.length - found - 1);
    return Leaf.of(generation, entries);
  }

  private static boolean isEmpty(Branch branch) {
    for (Node each : branch.children) {
      if (each != null) {
        return false;
      }
    }
    return true;
  }

  private Branch own(Branch branch) {
    return branch.generation == generation
        ? branch
        : new Branch(generation, branch.children.clone());
  }

  /** Returns the child for a hash. */
  private static int indexOf(long hash, int depth) {
    return (int) ((hash << (BITS * depth)) >>> (Long.SIZE - BITS));
  }

  /** Returns false if the visitor did. */
  private static boolean visit(
      @Nullable Node node, long from, int depth, Predicate<StoredEntry> visitor) {
    return switch (node) {
      case null -> true;
      case Leaf leaf -> {
        for (StoredEntry each : leaf.entries) {
          if (Long.compareUnsigned(each.hash, from) >= 0 && !visitor.test(each)) {
            yield false;
          }
        }
        yield true;
      }
      case Branch branch -> {
        int first = indexOf(from, depth);
        for (int i = first; i < WIDTH; i++) {
          if (!visit(branch.children[i], i == first ? from : 0, depth + 1, visitor)) {
            yield false;
          }
        }
        yield true;
      }
    };
  }
}
