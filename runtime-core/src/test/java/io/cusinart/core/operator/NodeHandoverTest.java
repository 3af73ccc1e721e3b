package io.cusinart.core.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Handover;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class NodeHandoverTest {

  private static final class BrokenHandover implements Handover {
    private boolean cancelled;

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
      throw new IllegalStateException("broken");
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }

  @Test
  void handoverWithoutProgressIsCancelledWithItsReason() {
    Queue<Runnable> timer = new ArrayDeque<>();
    var handover = new NodeHandover(new ServiceCommands(), timer::add);
    var service = new BrokenHandover();
    var _ = handover.add(service);
    CompletableFuture<Void> completion = handover.start().toCompletableFuture();
    while (!timer.isEmpty()) {
      timer.remove().run();
    }

    assertThat(completion.exceptionNow())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("no progress for 5 minutes", "broken");
    assertThat(service.cancelled).isTrue();
  }
}
