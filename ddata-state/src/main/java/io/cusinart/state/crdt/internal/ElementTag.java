package io.cusinart.state.crdt.internal;

import java.util.HexFormat;

/**
 * The 64 bits by which a worker finds the entries that may hold a set element or map key, without
 * decoding them: the hash of the element, followed by its shape. Stateless.
 *
 * <p>A tag is stored as the node name of a write, which sets and maps do not show.
 */
public final class ElementTag {

  /** The tag of an element that cannot be hashed, and of an entry that was written without one. */
  public static final long NONE = 0;

  /** The shape of an element whose bytes identify it, since all equal objects are encoded alike. */
  public static final int ONE_ENCODING = 1;

  private static final String PREFIX = "#";
  private static final int DIGITS = 16;

  private ElementTag() {}

  /** Combines a hash and a shape. */
  public static long of(int hash, int shape) {
    return (long) hash << 32 | Integer.toUnsignedLong(shape);
  }

  /** Returns the shape for the hashes of the name of a class and of its components. */
  public static int shapeOf(int type, int layout) {
    return 1 << 31 | type << 16 | (layout & 0xFFFF);
  }

  /** Returns the tag that an element with the same hash would have if it were not a record. */
  public static long withoutClass(long tag) {
    return tag == NONE || hasOneEncoding(tag) ? tag : of(hashOf(tag), shapeOf(0, 0));
  }

  /** Returns the hash of the element. */
  public static int hashOf(long tag) {
    return (int) (tag >>> 32);
  }

  /** Returns true if the bytes of the element identify it. */
  public static boolean hasOneEncoding(long tag) {
    return (int) tag == ONE_ENCODING;
  }

  /** Returns false if elements with these tags and with different bytes cannot be equal. */
  public static boolean mayBeEqual(long one, long other) {
    return !hasOneEncoding(one)
        && !hasOneEncoding(other)
        && (one == NONE || other == NONE || hashOf(one) == hashOf(other) || isEdited(one, other));
  }

  /** Returns true for the tags of two versions of a class, whose hashes need not agree. */
  public static boolean isEdited(long one, long other) {
    int difference = (int) (one ^ other);
    return (int) one < 0 && difference != 0 && difference >>> 16 == 0;
  }

  /** Returns the text that is stored for a tag. */
  public static String toText(long tag) {
    return hasOneEncoding(tag) ? "" : PREFIX + HexFormat.of().toHexDigits(tag);
  }

  /** Parses a stored text. The tag of an element with one encoding lacks the hash. */
  public static long fromText(String text) {
    if (text.isEmpty()) {
      return ONE_ENCODING;
    }
    return text.length() == 1 + DIGITS && text.startsWith(PREFIX)
        ? HexFormat.fromHexDigitsToLong(text, 1, 1 + DIGITS)
        : NONE;
  }
}
