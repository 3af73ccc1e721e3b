package io.cusinart.state.journal;

import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the values of a journal. A value that is stored after another under the same
 * name must include it, as successive versions of a CRDT replica do.
 */
public interface Codec<T> {

  /** Encodes the whole value. */
  byte[] encode(T value);

  /**
   * Encodes the difference from {@code stored}. Returns no bytes if the values are equal; empty if
   * only the whole value can be stored.
   */
  Optional<byte[]> encodeChange(T value, T stored);

  /**
   * Decodes a value from all its records.
   *
   * @param records the whole value first, then the changes in order
   */
  T decode(List<byte[]> records);
}
