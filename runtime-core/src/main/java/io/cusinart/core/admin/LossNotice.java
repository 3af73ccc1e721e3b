package io.cusinart.core.admin;

import io.cusinart.core.services.Handover;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A handover that moves nothing, and only names what would be lost with this node. That keeps a
 * shrinking cluster from removing the node. Thread-safe.
 *
 * @param loss describes the current loss, if there is one; must not block
 */
public record LossNotice(Supplier<Optional<String>> loss) implements Handover {

  @Override
  public Optional<String> previewLoss() {
    return loss.get();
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
