package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Stages;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.state.internal.ReplyFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on which threads the writes of a real worker complete. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class WriteThreadsTest {

  @AutoClose private static final LocalCluster CLUSTER = Cusinart.local(2);

  private static final List<ReplicatedState> WORKERS =
      CLUSTER.nodes().stream().map(ReplicatedState::start).toList();

  private final StateManager writer = WORKERS.getFirst();
  private final StateManager other = WORKERS.getLast();
  private final CompletableFuture<Void> updateEnds = new CompletableFuture<>();

  WriteThreadsTest() {
    WORKERS.forEach(each -> Stages.join(each.learned()));
  }

  @AfterEach
  void endUpdate() {
    updateEnds.complete(null);
  }

  /** Withholds the confirmations of a name: an update holds its bucket on the other worker. */
  private void lockOnOtherWorker(String name) {
    var started = new CompletableFuture<Void>();
    Thread.startVirtualThread(() -> {
      var _ =
          other
              .flag(name)
              .update(value -> {
                started.complete(null);
                updateEnds.join();
                return value;
              });
    });
    started.join();
  }

  private CompletionStage<?> write(String kind) {
    return switch (kind) {
      case "counter" -> writer.pnCounter(kind).increment();
      case "map" -> writer.<Integer, Integer>orMap(kind).put(1, 1);
      case "set" -> writer.<Integer>orSet(kind).add(1);
      default -> writer.<Integer>lwwRegister(kind).set(1);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"counter", "map", "set", "register"})
  void waitingThreadTakesTheConfirmationItself(String kind) throws InterruptedException {
    lockOnOtherWorker(kind);
    CompletionStage<?> written = write(kind);
    Thread waiter = Thread.ofPlatform().start(() -> Stages.join(written));
    await().until(() -> LockSupport.getBlocker(waiter) != null);
    assertThat(LockSupport.getBlocker(waiter)).isInstanceOf(ReplyFuture.class);
    CompletionStage<Thread> callback = written.thenApply(_ -> Thread.currentThread());

    updateEnds.complete(null);
    waiter.join();

    assertThat(Stages.join(callback)).isEqualTo(waiter);
  }

  @Test
  void callbackRunsOnAVirtualThreadAndMayWaitForAnotherWrite() {
    lockOnOtherWorker("visits");
    var visits = writer.pnCounter("visits");
    var thread = new CompletableFuture<Thread>();
    var _ =
        visits
            .increment()
            .thenRun(() -> {
              visits.blocking().increment();
              thread.complete(Thread.currentThread());
            });

    updateEnds.complete(null);

    assertThat(thread.join().isVirtual()).isTrue();
    assertThat(other.pnCounter("visits").blocking().get()).isEqualTo(2);
  }

  @Test
  void subscriberIsNotCalledOnTheEventLoopThatMerges() {
    var thread = new CompletableFuture<Thread>();
    var subscribed = new CompletableFuture<Void>();
    other
        .pnCounter("watched")
        .changes()
        .subscribe(
            new CallbackSubscriber<>(value -> {
              subscribed.complete(null);
              if (value > 0) {
                thread.complete(Thread.currentThread());
              }
            }));
    subscribed.join();

    writer.pnCounter("watched").blocking().increment();

    assertThat(thread.join().getName()).doesNotStartWith("cusinart-transport");
  }
}
