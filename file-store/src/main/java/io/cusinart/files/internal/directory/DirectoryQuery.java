package io.cusinart.files.internal.directory;

import java.util.List;

/** A question to one shard of the directory. Immutable. */
public sealed interface DirectoryQuery {

  /** Lists the buckets. */
  @WireTag(1)
  record ListBuckets() implements DirectoryQuery {}

  /**
   * Finds an object, with the chunks that overlap a range.
   *
   * @param from the first byte; counted from the end if it is negative
   * @param to the byte behind the range
   */
  @WireTag(2)
  record Lookup(String bucket, String key, long from, long to) implements DirectoryQuery {}

  /**
   * Lists a page of objects.
   *
   * @param delimiter ends the common prefixes; empty for none
   * @param after the last key or common prefix of the page before; empty for the first page
   */
  @WireTag(3)
  record ListObjects(
      String bucket, String prefix, String delimiter, String after, int limit, boolean withChunks)
      implements DirectoryQuery {}

  /** Lists a page of uploads, in the order of their keys and ids. */
  @WireTag(4)
  record ListUploads(String bucket, String prefix, String afterKey, long afterUpload, int limit)
      implements DirectoryQuery {}

  /** Lists a page of the parts of an upload. */
  @WireTag(5)
  record ListParts(String bucket, String key, long upload, int after, int limit)
      implements DirectoryQuery {}

  /** Asks for the state of each of these chunks. */
  @WireTag(6)
  record Locate(List<ChunkId> chunks) implements DirectoryQuery {}

  /** Lists a page of the chunks that are in use, beginning behind a serial. */
  @WireTag(7)
  record ListChunks(long after) implements DirectoryQuery {}

  /** Finds the objects and uploads that use any of these chunks. */
  @WireTag(8)
  record FindUsers(List<ChunkId> chunks, int limit) implements DirectoryQuery {}

  /** Asks for the totals. */
  @WireTag(9)
  record Summarize() implements DirectoryQuery {}

  /** Asks for the key pair of S3 clients. */
  @WireTag(10)
  record GetKeys() implements DirectoryQuery {}

  /** Is refused unless two versions of an object are known to have the same content. */
  @WireTag(11)
  record CheckSameContent(long earlier, long later) implements DirectoryQuery {}

  /** Asks for the bytes of the chunks that have lost their last reference and await their lease. */
  @WireTag(12)
  record CountLeased() implements DirectoryQuery {}

  /** Finds a part of an upload with its chunks, as if it were an object. */
  @WireTag(13)
  record LookupPart(String bucket, String key, long upload, int number, String etag)
      implements DirectoryQuery {}
}
