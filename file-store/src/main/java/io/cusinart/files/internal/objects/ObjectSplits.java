package io.cusinart.files.internal.objects;

import io.cusinart.api.NodeId;
import io.cusinart.files.Split;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import java.util.ArrayList;
import java.util.List;

/** Divides an object into splits along its chunks. */
final class ObjectSplits {

  private ObjectSplits() {}

  /**
   * Returns a split for each chunk, or one for a whole gzip file. The small chunks that ranged
   * writes leave between two multiples of 16 MiB share a split, with the holders of the longest.
   */
  static List<Split> of(String bucket, LocatedObject object) {
    ObjectEntry entry = object.entry();
    List<ChunkLocation> chunks = object.chunks();
    var splits = new ArrayList<Split>();
    long offset = 0;
    for (int next = 0; next < chunks.size(); ) {
      long limit = limitOf(entry, offset);
      ChunkLocation longest = chunks.get(next++);
      long end = offset + longest.length();
      for (; next < chunks.size() && end + chunks.get(next).length() <= limit; next++) {
        ChunkLocation each = chunks.get(next);
        end += each.length();
        longest = each.length() > longest.length() ? each : longest;
      }
      List<NodeId> holders = longest.holders().stream().map(NodeId::new).toList();
      splits.add(new Split(bucket, entry.key(), entry.version(), offset, end - offset, holders));
      offset = end;
    }
    return splits;
  }

  /** Returns the position up to which further chunks join the split that begins at an offset. */
  private static long limitOf(ObjectEntry entry, long offset) {
    if (entry.key().endsWith(".gz")) {
      return entry.size();
    }
    return PositionalWrite.hasWritten(entry)
        ? (offset / ChunkLocation.MAX_BYTES + 1) * ChunkLocation.MAX_BYTES
        : offset;
  }
}
