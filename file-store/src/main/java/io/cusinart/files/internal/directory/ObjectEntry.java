package io.cusinart.files.internal.directory;

import java.util.List;

/**
 * The attributes of an object. Immutable.
 *
 * @param version changes with each write; 0 stands for an absent object
 * @param etag without quotes
 * @param modifiedMillis by the clock of the node that has accepted the write
 * @param upload the multipart upload that has created it, or 0
 */
public record ObjectEntry(
    String key,
    long version,
    long size,
    String etag,
    long modifiedMillis,
    List<Header> headers,
    long upload) {

  /** The largest number of chunks in an object. */
  public static final int MAX_CHUNKS = 65_536;

  /** An HTTP header that is stored with an object; its name is in lower case. */
  public record Header(String name, String value) {}
}
