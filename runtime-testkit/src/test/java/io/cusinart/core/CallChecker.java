package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Callers that send rising numbers to actors, by a seeded mix of all kinds of calls, while a test
 * injects faults. Each actor records every number that is not the successor of its caller's last.
 */
final class CallChecker {
  private static final int ACTORS = 4;
  private static final Options ONCE = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

  /** The object of each actor. */
  static final class Ledger {
    private final Map<String, Integer> last = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private boolean stopped;

    int add(String caller, int number) {
      int before = last.getOrDefault(caller, 0);
      if (number != before + 1 && violations.size() < 100) {
        violations.add("%s: %s after %s".formatted(caller, number, before));
      }
      last.put(caller, number);
      return number;
    }
  }

  /** Calls until the actor says that it is stopped, and returns the last number. */
  record Caller(ActorHandle<Ledger> ledger, String name, long seed) {
    int run() {
      Random random = new Random(seed);
      int number = 0;
      do {
        var asked = new HashMap<Integer, CompletionStage<Integer>>();
        for (int left = 1 + random.nextInt(20); left > 0; left--) {
          send(++number, random.nextInt(10), asked);
        }
        asked.forEach((sent, reply) -> requireEqual(Stages.join(reply), sent));
      } while (!ledger.<Boolean>call(each -> each.stopped));
      // The end of a task has to wait for these.
      for (int left = random.nextInt(3_000); left > 0; left--) {
        send(++number, 0, Map.of());
      }
      return number;
    }

    private void send(int number, int kind, Map<Integer, CompletionStage<Integer>> asked) {
      String caller = name;
      switch (kind) {
        case 7 -> asked.put(number, ledger.ask(each -> each.add(caller, number)));
        case 8 -> ledger.run(each -> each.add(caller, number));
        case 9 -> requireEqual(ledger.call(each -> each.add(caller, number)), number);
        default -> ledger.tell(each -> each.add(caller, number));
      }
    }

    private void requireEqual(int reply, int sent) {
      if (reply != sent) {
        throw new IllegalStateException("%s has got %s for %s".formatted(name, reply, sent));
      }
    }
  }

  private final List<ActorHandle<Ledger>> ledgers;
  private final Map<Caller, CompletableFuture<Integer>> callers = new HashMap<>();

  /** Spawns the actors on one worker, and calls each from this program and from these workers. */
  CallChecker(ExecutionEngine engine, String host, List<String> workers, Random random) {
    ActorOptions there = ActorOptions.DEFAULT.withTarget(Target.node(host));
    ledgers =
        IntStream.range(0, ACTORS).mapToObj(_ -> engine.spawn(_ -> new Ledger(), there)).toList();
    DistributedComputation<Caller, Integer> task = (Caller caller, TaskContext _) -> caller.run();
    for (ActorHandle<Ledger> ledger : ledgers) {
      var own = new Caller(ledger, "program", random.nextLong());
      callers.put(own, CompletableFuture.supplyAsync(own::run, Thread::startVirtualThread));
      for (String worker : workers) {
        var caller = new Caller(ledger, worker, random.nextLong());
        var handle =
            engine.submit(
                DistributedComputation.blocking(task),
                caller,
                ONCE.withTarget(Target.node(worker)));
        callers.put(
            caller, CompletableFuture.supplyAsync(handle::join, Thread::startVirtualThread));
      }
    }
  }

  /** Returns the last number of each caller that has not ended. */
  Map<Caller, Integer> progress() {
    var numbers = new HashMap<Caller, Integer>();
    callers.forEach((caller, result) -> {
      if (!result.isDone()) {
        numbers.put(caller, lastOf(caller));
      }
    });
    return numbers;
  }

  /** Tests if a call of each running caller has run since then. */
  boolean hasAdvanced(Map<Caller, Integer> before) {
    return progress().entrySet().stream()
        .allMatch(each -> each.getValue() > before.getOrDefault(each.getKey(), 0));
  }

  private static int lastOf(Caller caller) {
    String name = caller.name();
    return caller.ledger().call(each -> each.last.getOrDefault(name, 0));
  }

  /**
   * Stops the callers, and checks that each of their calls has run once and in order.
   *
   * @param killed the workers whose callers were lost; a prefix of their calls must have run
   */
  void verify(List<String> killed) {
    ledgers.forEach(ledger -> ledger.run(each -> each.stopped = true));
    callers.forEach((caller, result) -> {
      if (!killed.contains(caller.name())) {
        int sent = Stages.join(result);
        assertThat(lastOf(caller)).as("the calls of %s", caller).isEqualTo(sent);
      }
    });
    for (ActorHandle<Ledger> ledger : ledgers) {
      try (ledger) {
        assertThat(ledger.<List<String>>call(each -> each.violations)).isEmpty();
      }
    }
  }

  /** Checks that no caller of actors whose worker was killed has succeeded, or still waits. */
  void verifyAllFail() {
    for (CompletableFuture<Integer> result : callers.values()) {
      assertThatThrownBy(() -> Stages.join(result))
          .isInstanceOf(RuntimeFailure.class)
          .hasMessageContaining("the actor Ledger");
    }
  }
}
