package io.cusinart.state.crdt;

import java.util.List;

/**
 * The key of an entry in a bucket: the name of a replicated value and, for a set or map, an
 * element. The order keeps the keys of a name together. Immutable.
 *
 * @param name as the user gave it
 * @param kind code of the kind of value; entries that differ in kind belong to different values
 * @param field the encoded set element or map key; empty for other kinds
 */
public record EntryKey(String name, int kind, EncodedValue field) implements Comparable<EntryKey> {

  private static final int SET = 3;
  private static final int MAP = 4;

  /** Creates the key of a name without a field. It precedes those with fields. */
  public EntryKey(String name, int kind) {
    this(name, kind, EncodedValue.EMPTY);
  }

  /** Returns a key with the same name and kind, and with this field. */
  public EntryKey withField(EncodedValue newField) {
    return new EntryKey(name, kind, newField);
  }

  /** Returns whether both keys belong to the same replicated value. */
  public boolean hasSameNameAndKind(EntryKey other) {
    return kind == other.kind && name.equals(other.name);
  }

  /** Returns the keys of a set and of a map with this name. */
  public static List<EntryKey> collectionsNamed(String name) {
    return List.of(new EntryKey(name, SET), new EntryKey(name, MAP));
  }

  /** Returns true if the key belongs to a set or a map. */
  public boolean isOfCollection() {
    return kind == SET || kind == MAP;
  }

  /** Returns the key whose {@link Declaration} marks this collection as spread over all buckets. */
  public EntryKey spreadMark() {
    return new EntryKey(name, -kind);
  }

  /** Returns the length of the name in UTF-8. */
  int nameBytes() {
    int bytes = name.length();
    for (int i = 0; i < name.length(); i++) {
      char each = name.charAt(i);
      bytes += each < 0x80 ? 0 : each < 0x800 || Character.isSurrogate(each) ? 1 : 2;
    }
    return bytes;
  }

  @Override
  public int compareTo(EntryKey other) {
    int order = compareNameAndKind(other);
    return order != 0 ? order : field.compareTo(other.field);
  }

  int compareNameAndKind(EntryKey other) {
    return name.equals(other.name) ? Integer.compare(kind, other.kind) : name.compareTo(other.name);
  }

  /** Returns whether this key declares the kind of its name, and so holds no value. */
  public boolean isDeclaration() {
    return Declaration.isDeclaration(this);
  }
}
