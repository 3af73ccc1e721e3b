package io.cusinart.api.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A list of names that many values share, such as the header of a table, with a map of their
 * positions. Immutable.
 */
public sealed class IndexedNames extends ConstantList<String> {

  /** Names that are encoded once in each value or block. */
  public static final class EncodedOnce extends IndexedNames {

    private static final long serialVersionUID = 1L;

    /** Creates a copy of the names. */
    public EncodedOnce(List<String> names) {
      super(names);
    }
  }

  private static final long serialVersionUID = 1L;

  // Transient, so that estimates of a value's size leave out what it shares with other values.
  private final transient List<String> names;
  private final transient Map<String, Integer> positions = new HashMap<>();

  private IndexedNames(List<String> names) {
    this.names = List.copyOf(names);
    for (int i = 0; i < this.names.size(); i++) {
      // A program's literal is then the same object as the key, and is not compared.
      positions.merge(this.names.get(i).intern(), i, (_, _) -> -1);
    }
  }

  /** Returns a copy of the names that is encoded like any other list. */
  public static List<String> of(List<String> names) {
    return names.size() < MIN_SIZE ? List.copyOf(names) : new IndexedNames(names);
  }

  /** Returns the position of a name in any list; -1 unless it occurs exactly once. */
  public static int findUnique(List<String> names, String name) {
    if (names instanceof IndexedNames indexed) {
      return indexed.positions.getOrDefault(name, -1);
    }
    int first = names.indexOf(name);
    return first == names.lastIndexOf(name) ? first : -1;
  }

  @Override
  public String get(int index) {
    return names.get(index);
  }

  @Override
  public int size() {
    return names.size();
  }
}
