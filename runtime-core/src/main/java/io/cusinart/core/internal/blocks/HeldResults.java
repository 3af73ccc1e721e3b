package io.cusinart.core.internal.blocks;

import io.cusinart.core.services.Handover;
import java.util.Optional;

/** Reports the results that would be lost with this node. They are not moved. Thread-safe. */
record HeldResults(BlockStore store) implements Handover {

  @Override
  public Optional<String> previewLoss() {
    return Optional.of(
            "it holds shared results or cached datasets, which would have to be computed again; those of at-most-once tasks would be lost")
        .filter(_ -> store.hasOriginals());
  }

  @Override
  public Optional<String> findObjection() {
    return Optional.empty();
  }

  @Override
  public Optional<String> preview() {
    return Optional.empty();
  }

  @Override
  public Optional<String> proceed() {
    return Optional.empty();
  }

  @Override
  public void cancel() {}
}
