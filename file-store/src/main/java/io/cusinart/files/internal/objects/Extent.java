package io.cusinart.files.internal.objects;

import io.cusinart.files.internal.directory.ChunkLocation;

/**
 * A sequence of bytes that a ranged write puts into a chunk, described by its origin. Immutable.
 */
sealed interface Extent {

  /** Returns the number of bytes. */
  int length();

  /** Bytes of a stored chunk, beginning at a position in that chunk. */
  record Stored(ChunkLocation chunk, int from, int length) implements Extent {}

  /** Bytes of the caller, beginning at a position in the caller's buffer. */
  record Given(int from, int length) implements Extent {}

  /** Zeros that fill a gap. */
  record Zeros(int length) implements Extent {}
}
