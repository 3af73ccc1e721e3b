package io.cusinart.files.internal.directory;

import java.util.List;

/** A change of one shard of the directory. Immutable. */
public sealed interface DirectoryCommand {

  /** Bytes that have been written to chunks, with the ETag that they get. */
  record Content(String etag, List<ChunkLocation> chunks) {}

  /** A part as the request to complete an upload names it. */
  record PartChoice(int number, String etag) {}

  /**
   * Creates a bucket unless it exists.
   *
   * @param identity becomes the identity of the shard if it has none
   */
  @WireTag(1)
  record CreateBucket(String bucket, long wallMillis, long identity) implements DirectoryCommand {}

  /** Deletes a bucket without objects, and aborts its uploads. */
  @WireTag(2)
  record DeleteBucket(String bucket) implements DirectoryCommand {}

  /**
   * Creates rows for chunks before their first bytes are written, and sets the length of leases.
   */
  @WireTag(3)
  record Allocate(String bucket, long nonce, long leaseMillis, int count)
      implements DirectoryCommand {}

  /** Extends the leases of chunks that are being written or read. */
  @WireTag(4)
  record Renew(List<ChunkId> chunks) implements DirectoryCommand {}

  /** Drops the rows of a failed write, unless they were committed after all. */
  @WireTag(5)
  record Release(List<ChunkId> chunks) implements DirectoryCommand {}

  /** Creates or replaces an object. */
  @WireTag(6)
  record Commit(
      String bucket,
      String key,
      Content content,
      List<ObjectEntry.Header> headers,
      WriteCondition condition,
      long wallMillis)
      implements DirectoryCommand {}

  /** Deletes objects; absent ones are skipped. */
  @WireTag(7)
  record Delete(String bucket, List<String> keys, WriteCondition condition)
      implements DirectoryCommand {}

  /** Begins a multipart upload. */
  @WireTag(8)
  record BeginUpload(String bucket, String key, List<ObjectEntry.Header> headers, long wallMillis)
      implements DirectoryCommand {}

  /** Adds or replaces a part of an upload. */
  @WireTag(9)
  record CommitPart(
      String bucket, String key, long upload, int number, Content content, long wallMillis)
      implements DirectoryCommand {}

  /** Joins parts into an object. Repeating it returns the same object. */
  @WireTag(10)
  record Complete(
      String bucket,
      String key,
      long upload,
      List<PartChoice> parts,
      WriteCondition condition,
      long wallMillis)
      implements DirectoryCommand {}

  /** Drops an upload and its parts. */
  @WireTag(11)
  record Abort(String bucket, String key, long upload) implements DirectoryCommand {}

  /**
   * Records the copies that a node has fetched.
   *
   * @param gone holders that are dropped as far as a chunk has more than it needs
   */
  @WireTag(12)
  record AddHolder(String node, List<ChunkId> chunks, List<String> gone)
      implements DirectoryCommand {}

  /** Removes a holder from each chunk that still has exactly the given holders. */
  @WireTag(13)
  record RemoveHolder(String node, List<ChunkLocation> chunks) implements DirectoryCommand {}

  /** Drops idle uploads, and rows that have neither a reference nor a lease. */
  @WireTag(14)
  record Expire() implements DirectoryCommand {}

  /** Sets the key pair of S3 clients, if there is none or {@code replace} is set. */
  @WireTag(15)
  record SetKeys(DirectoryReply.Keys keys, boolean replace) implements DirectoryCommand {}

  /**
   * Turns the parts 1 to {@code count} of an upload into one object each, which replace all objects
   * with the {@link PartNames} of the prefix. Repeating it changes nothing.
   */
  @WireTag(16)
  record ReplaceParts(String bucket, String prefix, long upload, int count, long wallMillis)
      implements DirectoryCommand {}
}
