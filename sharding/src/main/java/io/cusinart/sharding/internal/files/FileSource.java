package io.cusinart.sharding.internal.files;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The other replicas of a shard, as sources of its files. Thread-safe. */
public interface FileSource {

  /** The most bytes that one fetch may ask for. */
  int MAX_FETCH_BYTES = 1 << 20;

  /** Returns the other members of the group, the leader first. */
  List<Long> members();

  /** Reads a part of a file. Fails if the member does not have that part. */
  CompletionStage<byte[]> fetch(long member, String file, long position, int length);
}
