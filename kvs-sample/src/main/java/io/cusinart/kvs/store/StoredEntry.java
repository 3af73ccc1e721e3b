package io.cusinart.kvs.store;

import java.util.Arrays;

/** A key with its value. Immutable. */
final class StoredEntry implements Comparable<StoredEntry> {

  /** Deadline of an entry that never expires. */
  static final long NEVER = Long.MAX_VALUE;

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  final byte[] key;
  final byte[] value;

  /** Hash of the key, by which the entries are ordered. */
  final long hash;

  /** Revision of the store at which the value was set. */
  final long version;

  /** The components of {@link #expiry()}, inlined to save an object per key. */
  final long deadlineMillis;

  final boolean absolute;

  /** Number of times that the expiry was changed since the value was set. */
  final int expiryChanges;

  StoredEntry(
      byte[] key, byte[] value, long hash, long version, KeyExpiry expiry, int expiryChanges) {
    this.key = key;
    this.value = value;
    this.hash = hash;
    this.version = version;
    this.deadlineMillis = expiry.millis();
    this.absolute = expiry.absolute();
    this.expiryChanges = expiryChanges;
  }

  /**
   * Returns the hash of a key: FNV-1a, mixed by the finalizer of MurmurHash3 so that each bit
   * depends on the whole key. The order of snapshots and cursors depends on it.
   */
  static long hashOf(byte[] key) {
    long hash = FNV_OFFSET;
    for (byte each : key) {
      hash = (hash ^ (each & 0xFF)) * FNV_PRIME;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }

  KeyExpiry expiry() {
    return new KeyExpiry(deadlineMillis, absolute);
  }

  boolean expires() {
    return deadlineMillis != NEVER;
  }

  boolean expiredAt(ShardTime time) {
    return expiry().remainingMillis(time) <= 0;
  }

  /** Returns whether this is the entry of a key. */
  boolean hasKey(long keyHash, byte[] otherKey) {
    return hash == keyHash && Arrays.equals(key, otherKey);
  }

  /** Orders by hash, then by key. */
  @Override
  public int compareTo(StoredEntry other) {
    int order = Long.compareUnsigned(hash, other.hash);
    return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredEntry entry && hasKey(entry.hash, entry.key);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash);
  }
}
