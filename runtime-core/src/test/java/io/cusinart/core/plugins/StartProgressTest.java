package io.cusinart.core.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class StartProgressTest {

  private static final long STANDSTILL_NANOS = StartProgress.MAX_STANDSTILL.toNanos();

  private final AtomicLong nanos = new AtomicLong();
  private final CompletableFuture<Void> programReady = new CompletableFuture<>();
  private final StartProgress progress = new StartProgress(programReady, nanos::get);
  private final BooleanSupplier takesTasks = progress.gateForTasks();

  @Test
  void workerTakesTasksOnceItRunsTheServicesOfTheOthers() {
    var others = new CompletableFuture<Void>();
    progress.awaitAlso(others);

    programReady.complete(null);
    assertThat(takesTasks.getAsBoolean()).isFalse();

    others.completeExceptionally(new IllegalStateException("a service cannot start"));
    assertThat(takesTasks.getAsBoolean()).isTrue();
  }

  @Test
  void waitLastsWhileServicesStartAndEndsForGoodWhenNoneDoes() {
    nanos.addAndGet(STANDSTILL_NANOS - 1);
    progress.onServiceStarted();
    nanos.addAndGet(STANDSTILL_NANOS - 1);
    assertThat(takesTasks.getAsBoolean()).isFalse();

    nanos.incrementAndGet();
    assertThat(takesTasks.getAsBoolean()).isTrue();

    progress.onServiceStarted();
    assertThat(takesTasks.getAsBoolean()).isTrue();
  }

  @Test
  void onlyAStartInProgressIsExtended() {
    var first = new CompletableFuture<Void>();
    var second = new CompletableFuture<Void>();
    var extended = new StartProgress(first, () -> 0);
    extended.extendBy(second);
    first.complete(null);
    assertThat(extended.gateForTasks().getAsBoolean()).isFalse();

    second.complete(null);
    extended.extendBy(new CompletableFuture<>());
    assertThat(extended.gateForTasks().getAsBoolean()).isTrue();
  }
}
