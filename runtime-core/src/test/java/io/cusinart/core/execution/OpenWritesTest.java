package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class OpenWritesTest {

  private final RuntimeFailure full = new RuntimeFailure.Unavailable("full", Duration.ofSeconds(3));

  private final OpenWrites writes = new OpenWrites(() -> false);

  private CompletionStage<Integer> failedWrite() {
    return writes.watch(CompletableFuture.<Integer>failedStage(full));
  }

  @Test
  void ignoredFailureIsReportedOnceAndKeepsItsKind() {
    var _ = failedWrite();

    assertThat(writes.takeFailure().orElseThrow())
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessage("a write whose stage was ignored has failed: full");
    assertThat(writes.takeFailure()).isEmpty();
  }

  @Test
  void callbackThatGetsOnlyTheResultDoesNotHandleAFailure() {
    var _ = failedWrite().thenApply(each -> each + 1).thenRun(() -> {});

    assertThat(writes.takeFailure()).isPresent();
  }

  @Test
  void eachWayToGetAFailureHandlesIt() {
    List<Function<CompletionStage<Integer>, Object>> ways =
        List.of(
            stage -> stage.toCompletableFuture().isDone(),
            stage -> stage.handle((_, _) -> 0),
            stage -> stage.whenComplete((_, _) -> {}),
            stage -> stage.exceptionally(_ -> 0),
            stage -> stage.exceptionallyAsync(_ -> 0),
            stage -> stage.exceptionallyCompose(_ -> CompletableFuture.completedStage(0)),
            stage -> stage.thenApply(each -> each + 1).exceptionally(_ -> 0));
    for (var way : ways) {
      var _ = way.apply(failedWrite());

      assertThat(writes.takeFailure()).isEmpty();
    }
  }

  @Test
  void earlyFailureOutlastsManyLaterWrites() {
    var _ = failedWrite();
    for (int i = 0; i < 5_000; i++) {
      var reply = new CompletableFuture<Integer>();
      var _ = writes.watch(reply);
      reply.complete(i);
      var _ = failedWrite().toCompletableFuture();
    }

    assertThat(writes.takeFailure()).isPresent();
  }

  @Test
  void writerWaitsOnlyForTheWritesThatItHasIgnored() {
    var _ = writes.watch(new CompletableFuture<Integer>()).exceptionally(_ -> 0);
    writes.await();

    var _ = writes.watch(new CompletableFuture<Integer>());
    Thread.currentThread().interrupt();

    assertThatThrownBy(writes::await).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void futureThatHasFailedBeforeAllOfGetsItCountsAsHandled() {
    CompletableFuture<Integer> failed = writes.watchFuture(CompletableFuture.failedFuture(full));

    assertThatThrownBy(CompletableFuture.allOf(failed)::join).hasCause(full);
    assertThat(writes.takeFailure()).isEmpty();
  }

  @Test
  void futureIsReportedUnlessItsFailureWasInspected() {
    assertThat(writes.watchFuture(CompletableFuture.failedFuture(full)).exceptionNow())
        .isSameAs(full);
    assertThat(writes.takeFailure()).isEmpty();

    var reply = new CompletableFuture<Integer>();
    CompletableFuture<Integer> ignored = writes.watchFuture(reply);
    assertThat(ignored.isDone()).isFalse();
    reply.completeExceptionally(full);

    assertThat(writes.takeFailure()).isPresent();
    assertThatThrownBy(ignored::join).hasCause(full);
  }

  @Test
  void onlyAThreadOfTheProgramWaitsForRoom() throws InterruptedException {
    assertThat(checksForRoomOn(Thread.ofPlatform().daemon(false))).isEqualTo(3);
    assertThat(checksForRoomOn(Thread.ofVirtual())).isOne();
    assertThat(checksForRoomOn(Thread.ofPlatform().daemon())).isOne();
    assertThat(checksForRoomOn(Thread.ofPlatform().daemon(false).name("cusinart-io"))).isOne();
  }

  private static int checksForRoomOn(Thread.Builder thread) throws InterruptedException {
    var checks = new AtomicInteger();
    thread.start(() -> OpenWrites.awaitRoom(() -> checks.incrementAndGet() < 3)).join();
    return checks.get();
  }
}
