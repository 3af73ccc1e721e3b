package io.cusinart.files.internal.directory;

import java.util.List;

/**
 * A complete chunk and the nodes that hold a copy. Immutable.
 *
 * @param holders names of the nodes, sorted
 */
public record ChunkLocation(ChunkId id, int length, List<String> holders) {

  /** The size of a full chunk. */
  public static final int MAX_BYTES = 16 << 20;

  /** The number of copies of each chunk, if there are as many nodes. */
  public static final int COPIES = 3;
}
