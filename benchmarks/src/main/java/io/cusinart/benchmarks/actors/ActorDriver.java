package io.cusinart.benchmarks.actors;

import io.cusinart.benchmarks.actors.ActorLoad.Message;
import io.cusinart.benchmarks.harness.TurnClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the workloads in turns, and prints the operations per second of each turn.
 *
 * @param self tells the local actor, which has the load
 * @param ask sends a request to the remote actor
 */
record ActorDriver(ActorLoad load, Consumer<Message> self, Supplier<CompletionStage<?>> ask) {

  static final Duration TIMEOUT = Duration.ofSeconds(90);
  static final String READY = "ready";

  enum Workload {
    ROUND_TRIP,
    ASK,
    ONE_WAY
  }

  void run(int turns) {
    TurnClient schedule = TurnClient.connect();
    for (Workload workload : Workload.values()) {
      schedule.awaitNextStage();
      for (int turn = 0; turn < turns; turn++) {
        long startNanos = System.nanoTime();
        long operations = workload == Workload.ASK ? askRepeatedly() : runInActor(workload);
        System.out.println(workload + " " + (operations * 1e9 / (System.nanoTime() - startNanos)));
        schedule.awaitTurn();
      }
    }
  }

  private long runInActor(Workload workload) {
    CompletableFuture<Long> result = load.result();
    self.accept(new ActorLoad.Begin(workload == Workload.ONE_WAY));
    return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private long askRepeatedly() {
    long endNanos = System.nanoTime() + ActorLoad.TURN.toNanos();
    long asks = 0;
    do {
      var _ = ask.get().toCompletableFuture().join();
      asks++;
    } while (System.nanoTime() - endNanos < 0);
    return asks;
  }
}
