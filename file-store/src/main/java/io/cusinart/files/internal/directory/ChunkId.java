package io.cusinart.files.internal.directory;

import io.cusinart.sharding.HashSpace;

/**
 * The name of a chunk, which is never used again. Immutable.
 *
 * @param directory random identity of the shard that has the chunk's row; its remainder by the
 *     number of shards is the shard
 * @param serial counter of that shard
 * @param nonce random, since a shard that was recovered from a minority may repeat a serial
 */
public record ChunkId(long directory, long serial, long nonce) {

  /** Returns the shard that has the chunk's row. */
  public int shard() {
    return Math.floorMod(directory, DirectoryClient.SHARDS);
  }

  /** Returns a hash that is the same on all nodes. */
  public long hash() {
    return HashSpace.mix(directory ^ HashSpace.mix(serial));
  }
}
