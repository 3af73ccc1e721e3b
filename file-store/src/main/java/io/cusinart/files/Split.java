package io.cusinart.files;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.List;

/**
 * A range of an object that lies on the same nodes, as the input of one task. Immutable.
 *
 * @param version the version of the object; reading fails if it has other content by then
 * @param holders the nodes that had a copy when the split was listed
 */
public record Split(
    String bucket, String key, long version, long offset, long length, List<NodeId> holders)
    implements Target.Located {

  /** Checks the range, and copies the holders. */
  public Split {
    requireNonNull(bucket, "bucket");
    requireNonNull(key, "key");
    if (offset < 0 || length < 0 || offset + length < 0) {
      throw new IllegalArgumentException(
          "offset and length must be 0 or more but are %s and %s".formatted(offset, length));
    }
    holders = List.copyOf(holders);
  }

  @Override
  public long bytes() {
    return length;
  }
}
