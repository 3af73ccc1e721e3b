package io.cusinart.files.internal.directory;

import java.util.List;

/** The answer to a command or a query. Immutable. */
public sealed interface DirectoryReply {

  /** A bucket and the time of its creation. */
  record BucketEntry(String name, long createdMillis) {}

  /** An upload that is neither complete nor aborted. */
  record UploadEntry(String key, long id, long createdMillis) {}

  /** A part of an upload. */
  record PartEntry(int number, String etag, long size, long modifiedMillis) {}

  /** The number of chunks in use that have exactly these holders. */
  record HolderGroup(List<String> holders, long chunks) {}

  /** A number of bytes on one node. */
  record HeldBytes(String node, long bytes) {}

  /** The state of a chunk. */
  enum ChunkState {
    /** This directory has not issued the id, so it says nothing about the chunk. */
    FOREIGN,
    /** The row was dropped, and will never return. */
    DEAD,
    /** The chunk is being written. */
    ALLOCATED,
    /** The chunk is complete. */
    COMMITTED
  }

  /** A chunk's state; its length and holders are known only if it is committed. */
  record ChunkStatus(ChunkState state, ChunkLocation chunk) {}

  /** The command was applied. */
  @WireTag(1)
  record Done() implements DirectoryReply {}

  /** Nothing was changed. */
  @WireTag(2)
  record Refused(RefusedException.Reason reason, String message) implements DirectoryReply {}

  /** The ids of new chunks. */
  @WireTag(3)
  record Allocated(List<ChunkId> ids) implements DirectoryReply {}

  /** An object that was found or written. */
  @WireTag(4)
  record Found(LocatedObject object) implements DirectoryReply {}

  /** The id of a new upload. */
  @WireTag(5)
  record Begun(long upload) implements DirectoryReply {}

  /** All buckets of the shard. */
  @WireTag(6)
  record Buckets(List<BucketEntry> buckets) implements DirectoryReply {}

  /**
   * A page of objects and common prefixes.
   *
   * @param next the value of {@code after} for the next page; empty on the last one
   */
  @WireTag(7)
  record ObjectPage(List<LocatedObject> objects, List<String> prefixes, String next)
      implements DirectoryReply {}

  /** A page of uploads. */
  @WireTag(8)
  record UploadPage(List<UploadEntry> uploads, boolean truncated) implements DirectoryReply {}

  /** A page of parts. */
  @WireTag(9)
  record PartPage(List<PartEntry> parts, boolean truncated) implements DirectoryReply {}

  /** The states of chunks, in the order of the query. */
  @WireTag(10)
  record Statuses(List<ChunkStatus> chunks) implements DirectoryReply {}

  /**
   * A page of chunks.
   *
   * @param next the value of {@code after} for the next page; 0 on the last one
   */
  @WireTag(11)
  record ChunkPage(List<ChunkLocation> chunks, long next) implements DirectoryReply {}

  /** Objects as {@code BUCKET/KEY}. */
  @WireTag(12)
  record Users(List<String> names) implements DirectoryReply {}

  /**
   * The totals of a shard.
   *
   * @param bytes sum of the sizes of the objects
   * @param heapBytes estimated size of the shard in the heap
   */
  @WireTag(13)
  record Summary(long buckets, long objects, long bytes, long heapBytes, List<HolderGroup> groups)
      implements DirectoryReply {}

  /** The key pair of S3 clients; both are empty if there is none yet. */
  @WireTag(14)
  record Keys(String accessKey, String secretKey) implements DirectoryReply {

    /** The absence of a pair. */
    public static final Keys NONE = new Keys("", "");

    /** Hides the secret. */
    @Override
    public String toString() {
      return "Keys[" + accessKey + "]";
    }
  }

  /** The bytes that await the end of their lease, for each node that has any. */
  @WireTag(15)
  record Leased(List<HeldBytes> nodes) implements DirectoryReply {}
}
