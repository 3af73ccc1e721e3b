package io.cusinart.state.replica;

import io.cusinart.core.services.Handover;
import java.util.Optional;

/** Notices that this worker is being removed for good, and not only stopped. Thread-safe. */
final class RemovalNotice implements Handover {
  private volatile boolean given;

  boolean isGiven() {
    return given;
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
    given = true;
    return Optional.empty();
  }

  @Override
  public void cancel() {
    given = false;
  }
}
