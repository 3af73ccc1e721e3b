package io.cusinart.files.internal.repair;

import io.cusinart.core.services.Handover;
import io.cusinart.files.internal.chunks.StorageNodes;
import io.cusinart.files.internal.directory.ChunkLocation;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps a node from being removed until other nodes have verified copies of all of its chunks. The
 * node reports that it leaves, and the reconcilers of all nodes do the work. Thread-safe.
 */
public final class ChunkHandover implements Handover {

  private final StorageNodes nodes;
  private final RepairState state;

  /** Creates the handover of this node. */
  public ChunkHandover(StorageNodes nodes, RepairState state) {
    this.nodes = nodes;
    this.state = state;
  }

  private long countSuccessors() {
    return nodes.all().stream()
        .filter(each -> !each.name().equals(nodes.self()) && !each.report().leaving())
        .count();
  }

  @Override
  public Optional<String> findObjection() {
    return countSuccessors() == 0
        ? Optional.of("the chunks of files have no other node to move to; add one first")
        : Optional.empty();
  }

  @Override
  public Optional<String> preview() {
    long successors = countSuccessors();
    return Optional.of(
        "the chunks of files are copied to other nodes first"
            + (successors < ChunkLocation.COPIES
                ? "; %s of %s copies remain".formatted(successors, ChunkLocation.COPIES)
                : ""));
  }

  @Override
  public Optional<String> proceed() {
    state.setLeaving(true);
    OptionalLong remaining = state.remaining();
    if (remaining.isPresent() && remaining.getAsLong() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "chunks of files handed over: %s%s"
            .formatted(
                state.released(),
                remaining.isEmpty()
                    ? ""
                    : "; not confirmed yet: %s".formatted(remaining.getAsLong())));
  }

  @Override
  public void cancel() {
    state.setLeaving(false);
  }
}
