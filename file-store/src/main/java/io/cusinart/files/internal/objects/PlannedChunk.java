package io.cusinart.files.internal.objects;

import io.cusinart.files.internal.directory.ChunkLocation;
import java.util.List;
import java.util.Optional;

/**
 * The content of one chunk of an object after a ranged write. Equal values have equal bytes, so one
 * stored chunk can stand for all of them. Immutable.
 *
 * @param length the sum of the lengths of the extents
 */
record PlannedChunk(List<Extent> extents, int length) {

  static PlannedChunk of(Extent extent) {
    return new PlannedChunk(List.of(extent), extent.length());
  }

  static PlannedChunk keeping(ChunkLocation chunk) {
    return of(new Extent.Stored(chunk, 0, chunk.length()));
  }

  static PlannedChunk merging(List<PlannedChunk> run) {
    return new PlannedChunk(
        run.stream().flatMap(each -> each.extents.stream()).toList(),
        run.stream().mapToInt(PlannedChunk::length).sum());
  }

  /** Returns the chunk of the former version that has exactly this content, if there is one. */
  Optional<ChunkLocation> findKept() {
    return extents.getFirst() instanceof Extent.Stored only
            && only.length() == length
            && only.chunk().length() == length
        ? Optional.of(only.chunk())
        : Optional.empty();
  }
}
