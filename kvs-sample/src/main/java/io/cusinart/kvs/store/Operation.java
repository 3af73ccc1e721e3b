package io.cusinart.kvs.store;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** An operation on the keys of one shard. Immutable. */
public sealed interface Operation {

  /** An operation on one key. */
  sealed interface OnKey extends Operation {

    /** Returns the key. */
    Bytes key();

    /** Returns whether the result has the value that the key had before. */
    default boolean returnsValue() {
      return false;
    }
  }

  /** An atomic operation on several keys, which must be in one shard. */
  sealed interface OnSeveralKeys extends OnKey {

    /** Returns all keys, beginning with {@link #key()}. */
    List<Bytes> keys();
  }

  /**
   * Reads a key.
   *
   * @param returnsValue whether the result has the value, or only its length, version and lifetime
   */
  record Get(Bytes key, boolean returnsValue) implements OnKey {}

  /** Sets the value of a key if the condition holds. */
  record Put(Bytes key, Bytes value, Condition condition, Lifetime lifetime, boolean returnsValue)
      implements OnKey {}

  /** Deletes a key if the condition holds. */
  record Delete(Bytes key, Condition condition, boolean returnsValue) implements OnKey {}

  /** Adds to an integer in decimal digits; an absent key counts as 0. */
  record Increment(Bytes key, long delta) implements OnKey {}

  /** Adds to a decimal number; an absent key counts as 0. */
  record IncrementDecimal(Bytes key, Bytes delta) implements OnKey {}

  /** Appends to the value; an absent key counts as empty. */
  record Append(Bytes key, Bytes suffix) implements OnKey {}

  /**
   * Changes the remaining time to live, but not the version. A time of 0 deletes the key.
   *
   * @param only the change that is wanted; others are refused
   */
  record Expire(Bytes key, Lifetime lifetime, DeadlineChange only, boolean returnsValue)
      implements OnKey {}

  /**
   * Copies the value and the expiry of a key to another key.
   *
   * @param replaces whether an existing target is replaced; otherwise the operation is refused
   * @param renames whether the source is deleted
   */
  record Copy(Bytes key, Bytes target, boolean replaces, boolean renames) implements OnSeveralKeys {

    @Override
    public List<Bytes> keys() {
      return List.of(key, target);
    }
  }

  /** Sets keys if none of them exists; otherwise the operation is refused. */
  record PutIfAllAbsent(List<Put> puts) implements OnSeveralKeys {

    /** Copies the list, which must not be empty. */
    public PutIfAllAbsent {
      puts = List.copyOf(puts);
      if (puts.isEmpty()) {
        throw new IllegalArgumentException("at least one key is required");
      }
    }

    @Override
    public Bytes key() {
      return puts.getFirst().key();
    }

    @Override
    public List<Bytes> keys() {
      return puts.stream().map(Put::key).toList();
    }
  }

  /**
   * Lists keys in the order of their hashes.
   *
   * @param from position from which to go on: 0, or the number of the last result
   * @param examined number of keys to examine, after which the result ends
   * @param pattern glob pattern for the keys; empty for all
   */
  record Scan(long from, int examined, Bytes pattern) implements Operation {

    /** Bits of a position. */
    public static final int POSITION_BITS = 40;

    /** Checks the ranges. */
    public Scan {
      if (from < 0 || from >= 1L << POSITION_BITS || examined < 1) {
        throw new IllegalArgumentException(
            "a scan needs a position of %d bits and a positive count but has %d and %d"
                .formatted(POSITION_BITS, from, examined));
      }
    }
  }

  /** Counts the keys, or only those that expire. */
  record Count(boolean onlyExpiring) implements Operation {}

  /**
   * Reads entries as they were at one moment, in the order of their hashes. Only for queries. The
   * result has the moment as its version, the next hash as its number (0 at the end), and encoded
   * entries; it is absent if the replica does not know the moment.
   *
   * @param revision the moment; 0 for the present one
   * @param hash hash from which to go on
   */
  record Export(long revision, long hash) implements Operation {}

  /**
   * Reads the changes of a key after a revision of its shard. Only for queries. The result has the
   * present revision as its number, and as its value an encoded reply with the result of a {@link
   * Get} after each change. If the replica does not know the changes, that reply has the present
   * state only, and the result has the version 1.
   *
   * @param after the revision; negative for the present state
   */
  record Changes(Bytes key, long after) implements OnKey {}

  /** Reads the memory that the entries of the shard take. Sent in queries only. */
  record MemoryUsage() implements Operation {}

  /** Deletes all keys. */
  record Clear() implements Operation {}

  /** Changes of a deadline that {@link Expire} may be limited to. */
  enum DeadlineChange {
    /** Any change. */
    ANY,
    /** Only if the key does not expire. */
    FROM_NEVER,
    /** Only if the key expires. */
    FROM_DEADLINE,
    /** Only to a later deadline; a key that does not expire has the latest. */
    LATER,
    /** Only to an earlier deadline. */
    EARLIER,
    /** Only to an earlier deadline, if the key expires. */
    EARLIER_FROM_DEADLINE
  }

  /**
   * A condition that the present state of a key must fulfil.
   *
   * @param value the value that is compared, if any
   * @param version the version that is compared, if any
   */
  record Condition(Kind kind, Bytes value, long version) {

    /** Always holds. */
    public static final Condition NONE = new Condition(Kind.NONE, Bytes.EMPTY, 0);

    /** Holds if the key is absent. */
    public static final Condition ABSENT = new Condition(Kind.ABSENT, Bytes.EMPTY, 0);

    /** Holds if the key is there. */
    public static final Condition PRESENT = new Condition(Kind.PRESENT, Bytes.EMPTY, 0);

    /** Kinds of conditions. */
    public enum Kind {
      /** Always holds. */
      NONE,
      /** The key is absent. */
      ABSENT,
      /** The key is there. */
      PRESENT,
      /** The key is there with this value. */
      VALUE_IS,
      /** The key is absent or has another value. */
      VALUE_IS_NOT,
      /** The key has this version; 0 is the version of an absent key. */
      VERSION_IS
    }

    /** Checks the kind. */
    public Condition {
      requireNonNull(kind, "kind");
    }

    /** Returns the condition that the key has this value. */
    public static Condition valueIs(Bytes value) {
      return new Condition(Kind.VALUE_IS, value, 0);
    }

    /** Returns the condition that the key is absent or has another value. */
    public static Condition valueIsNot(Bytes value) {
      return new Condition(Kind.VALUE_IS_NOT, value, 0);
    }

    /** Returns the condition that the key has this version; 0 is that of an absent key. */
    public static Condition versionIs(long version) {
      return new Condition(Kind.VERSION_IS, Bytes.EMPTY, version);
    }
  }

  /**
   * The time that a key lives from now on.
   *
   * @param millis time to live in milliseconds, if the type needs one
   * @param absolute whether {@code millis} counts from 1970 instead of from now
   */
  record Lifetime(Type type, long millis, boolean absolute) {

    /** Without an end. */
    public static final Lifetime UNLIMITED = new Lifetime(Type.UNLIMITED, 0);

    /** As before; without an end for a new key. */
    public static final Lifetime KEPT = new Lifetime(Type.KEPT, 0);

    /** Types of lifetimes. */
    public enum Type {
      /** Without an end. */
      UNLIMITED,
      /** As before. */
      KEPT,
      /** For a number of milliseconds. */
      LIMITED
    }

    /** Checks that only a limited lifetime is absolute. */
    public Lifetime {
      if (absolute && type != Type.LIMITED) {
        throw new IllegalArgumentException("an absolute lifetime must be LIMITED but is " + type);
      }
    }

    /** Creates a lifetime that counts from now. */
    public Lifetime(Type type, long millis) {
      this(type, millis, false);
    }

    /** Returns a lifetime that ends at a time in milliseconds since 1970. */
    public static Lifetime until(long epochMillis) {
      return new Lifetime(Type.LIMITED, Math.max(0, epochMillis), true);
    }

    /** Returns a lifetime in milliseconds; one that is not positive has ended already. */
    public static Lifetime ofMillis(long millis) {
      return new Lifetime(Type.LIMITED, Math.max(0, millis));
    }
  }
}
