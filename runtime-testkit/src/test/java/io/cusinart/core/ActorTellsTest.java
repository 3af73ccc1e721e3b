package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls as messages, and the reports of tells, on two workers on which eight tasks may wait. */
@Tag("cluster")
@Timeout(120)
final class ActorTellsTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2).withSetting("cusinart.execution.max-waiting", "8");

  private static final ActorOptions FIRST = ActorOptions.DEFAULT.withTarget(Target.node("local-1"));
  private static final ActorOptions SECOND =
      ActorOptions.DEFAULT.withTarget(Target.node("local-2"));
  private static final Options ON_SECOND = Options.DEFAULT.withTarget(Target.node("local-2"));

  /** The events that tests and actors wait for, by name. */
  private static final Map<String, CompletableFuture<Boolean>> EVENTS = new ConcurrentHashMap<>();

  private final ExecutionEngine engine = CLUSTER.engine();

  private static CompletableFuture<Boolean> event(String name) {
    return EVENTS.computeIfAbsent(name, _ -> new CompletableFuture<>());
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static void fail(AtomicInteger counter) throws IOException {
    throw new IOException(counter + " is not saved: the disk is full");
  }

  private static final class Player {
    private final ExecutionEngine engine;
    private @Nullable ActorHandle<Player> next;
    private int count;

    Player(TaskContext task) {
      this.engine = task.engine();
    }

    void pass(int left) {
      if (left == 0) {
        event("last pass").complete(true);
      } else {
        Objects.requireNonNull(next).tell(other -> other.pass(left - 1));
      }
    }

    void visit(int levels) {
      count++;
      for (int i = 0; levels > 1 && i < 2; i++) {
        Objects.requireNonNull(next).tell(self -> self.visit(levels - 1));
      }
    }

    /** Runs a job whose inputs each tell an actor. */
    int runJob(ActorHandle<Player> told, int inputs) {
      DistributedComputation<Integer, Integer> tell =
          (input, _) -> {
            told.tell(each -> each.count++);
            return input;
          };
      return engine.mapAll(tell, numbers(inputs)).size();
    }
  }

  private static void awaitCount(ActorHandle<Player> player, int count) {
    CLUSTER.await("the count is " + count, () -> player.<Integer>call(each -> each.count) == count);
  }

  @Test
  void taskThatTimesOutWhileItsTellsWaitNamesTheActorButAnAskDoesNotWait() {
    try (var busy = engine.spawn(Player::new, FIRST)) {
      busy.tell(_ -> Stages.join(event("export ends")));
      DistributedComputation<Integer, Integer> tell =
          (input, _) -> {
            busy.tell(each -> each.count += 100);
            return input;
          };
      DistributedComputation<Integer, Integer> ask =
          (input, _) -> {
            var _ = busy.ask(each -> each.count++);
            return input;
          };
      Options brief = ON_SECOND.withTimeout(Duration.ofSeconds(3));
      try {
        assertThat(engine.mapAll(ask, numbers(3), ON_SECOND)).hasSize(3);
        assertThatThrownBy(() -> engine.mapAll(tell, numbers(1), brief))
            .hasMessageContaining(
                "at its end, waiting for its tells to the actor Player on local-1")
            .hasMessageNotContaining("check node");
      } finally {
        event("export ends").complete(true);
      }
      awaitCount(busy, 103);
    }
  }

  @Test
  void tokenPassesMoreOftenThanTasksMayBeNested() {
    try (var one = engine.spawn(Player::new, FIRST);
        var other = engine.spawn(Player::new, SECOND)) {
      one.run(each -> each.next = other);
      other.run(each -> each.next = one);

      one.tell(each -> each.pass(1_200));

      assertThat(Stages.join(event("last pass"))).isTrue();
    }
  }

  @Test
  void actorTellsItselfMoreThanOtherCallersMayQueue() {
    try (var walker = engine.spawn(Player::new, FIRST)) {
      walker.run(each -> each.next = walker);

      walker.tell(each -> each.visit(17));

      awaitCount(walker, (1 << 17) - 1);
    }
  }

  @Test
  @Tag("slow")
  void actorThatTellsItselfBeyondItsLimitGetsAnExceptionAndLosesNothing() {
    try (var counter = engine.spawn(_ -> new AtomicInteger())) {
      var load = new byte[100_000];
      int accepted =
          counter.call(_ -> {
            for (int sent = 0; ; sent++) {
              try {
                counter.tell(each -> each.addAndGet(Integer.signum(load.length)));
              } catch (RuntimeFailure.Unavailable _) {
                return sent;
              }
            }
          });

      assertThat(accepted).isPositive();
      CLUSTER.await("all have run", () -> counter.<Integer>call(AtomicInteger::get) == accepted);
    }
  }

  @Test
  void moreActorsWaitForOneThanTasksMay() {
    try (var bank = engine.spawn(_ -> new AtomicInteger(), SECOND)) {
      List<ActorHandle<Integer>> players =
          Stream.generate(() -> engine.spawn(_ -> 0, SECOND)).limit(30).toList();
      var calling = bank.ask(_ -> event("all players call").get());
      var replies =
          numbers(30).stream()
              .map(i ->
                  players
                      .get(i)
                      .ask(_ -> {
                        event("player " + i).complete(true);
                        return bank.call(AtomicInteger::incrementAndGet);
                      }))
              .toList();

      numbers(30).forEach(i -> Stages.join(event("player " + i)));
      event("all players call").complete(true);

      assertThat(Stages.join(calling)).isTrue();
      assertThat(replies.stream().map(Stages::join)).doesNotHaveDuplicates().hasSize(30);
      players.forEach(ActorHandle::close);
    }
  }

  @Test
  void interruptStatusOfACallDoesNotReachTheNext() {
    try (var actor = engine.spawn(_ -> 0)) {
      actor.tell(_ -> event("batch is queued").get());
      actor.tell(_ -> Thread.currentThread().interrupt());
      var interrupted = actor.ask(_ -> Thread.currentThread().isInterrupted());
      event("batch is queued").complete(true);

      assertThat(Stages.join(interrupted)).isFalse();
    }
  }

  @Test
  void nextCallOrCloseThrowsTheFailureOfATellOnce() {
    var counter = engine.spawn(_ -> new AtomicInteger());
    counter.tell(ActorTellsTest::fail);
    counter.tell(AtomicInteger::incrementAndGet);

    assertThatThrownBy(() -> counter.run(AtomicInteger::incrementAndGet))
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .hasMessageContaining("the disk is full (in a tell to the actor AtomicInteger");
    assertThat(counter.<Integer>call(AtomicInteger::get)).isEqualTo(2);

    counter.tell(ActorTellsTest::fail);
    assertThatThrownBy(counter::close).hasMessageContaining("the disk is full");
    assertThat(Stages.join(counter.ended())).contains("was closed");
  }

  @Test
  void jobEndsAfterItsTellsAlsoFromThreadsOfItsTasks() {
    try (var counter = engine.spawn(_ -> new AtomicInteger(), FIRST)) {
      DistributedComputation<String, String> tell =
          (thread, _) -> {
            Consumer<Integer> add = _ -> counter.tell(AtomicInteger::incrementAndGet);
            switch (thread) {
              case "own" -> numbers(20_000).forEach(add);
              case "started" ->
                  Thread.startVirtualThread(() -> numbers(20_000).forEach(add)).join();
              default -> numbers(200).parallelStream().forEach(add);
            }
            return thread;
          };

      for (String thread : List.of("own", "started", "pooled")) {
        var _ = engine.mapAll(tell, List.of(thread, thread), ON_SECOND);

        assertThat(counter.<Integer>call(each -> each.getAndSet(0)))
            .as(thread)
            .isEqualTo(thread.equals("pooled") ? 400 : 40_000);
      }
    }
  }

  @Test
  void taskFailsWithItsOwnTellsOnly() {
    try (var counter = engine.spawn(_ -> new AtomicInteger(), FIRST)) {
      var shared = engine.share(counter);
      DistributedComputation<Integer, Integer> tell =
          (input, _) -> {
            shared.get().tell(input == 7 ? ActorTellsTest::fail : AtomicInteger::incrementAndGet);
            return input;
          };

      try (var outcomes = engine.stream(tell, numbers(100))) {
        assertThat(outcomes.filter(each -> !each.isCompleted()).map(each -> each.input()))
            .containsExactly(7);
      }
      assertThatThrownBy(() -> engine.submit(tell, 7).join())
          .hasMessageContaining("the disk is full");
      assertThat(counter.<Integer>call(AtomicInteger::get)).isEqualTo(99);
    }
  }

  @Test
  void closeOfAnActorWaitsForItsTellsAndFailsWithThem() {
    try (var counter = engine.spawn(_ -> new AtomicInteger(), FIRST)) {
      var sender = engine.spawn(_ -> 0, SECOND);
      sender.run(_ -> {
        numbers(5_000).forEach(_ -> counter.tell(AtomicInteger::incrementAndGet));
        counter.tell(ActorTellsTest::fail);
      });

      assertThatThrownBy(sender::close).hasMessageContaining("the disk is full");
      assertThat(counter.<Integer>call(AtomicInteger::get)).isEqualTo(5_000);
    }
  }

  @Test
  void actorAwaitsTasksThatTellIt() {
    try (var player = engine.spawn(Player::new)) {
      assertThat(player.<Integer>call(each -> each.runJob(player, 50))).isEqualTo(50);

      awaitCount(player, 50);
    }
  }

  @Test
  void actorAwaitsAnotherWhoseTasksTellIt() {
    try (var outer = engine.spawn(Player::new);
        var inner = engine.spawn(Player::new)) {
      int inputs = outer.call(_ -> inner.<Integer>call(each -> each.runJob(outer, 50)));

      assertThat(inputs).isEqualTo(50);
      awaitCount(outer, 50);
    }
  }

  @Test
  @Tag("slow")
  void tasksOfAnActorWaitForAnotherThatIsOnlySlow() {
    try (var slow = engine.spawn(Player::new);
        var runner = engine.spawn(Player::new)) {
      slow.tell(_ -> {
        event("slow is busy").complete(true);
        event("slow may go").get();
      });
      Stages.join(event("slow is busy"));

      var job = runner.ask(each -> each.runJob(slow, 2)).toCompletableFuture();

      Awaitility.await().during(Duration.ofSeconds(4)).until(() -> !job.isDone());
      event("slow may go").complete(true);
      assertThat(Stages.join(job)).isEqualTo(2);
      assertThat(slow.<Integer>call(each -> each.count)).isEqualTo(2);
    }
  }

  @Test
  void closeOfAClientOutlastsItsTimeoutAndThrowsTheFailureOfATell() throws Exception {
    Cusinart client = Cusinart.connect(CLUSTER.nodes().getFirst().self().address());
    var actor = client.engine().spawn(_ -> new AtomicInteger());
    actor.tell(_ -> event("client closes").get());
    actor.tell(_ -> event("tell has run").complete(true));
    actor.tell(ActorTellsTest::fail);

    var closed =
        CompletableFuture.runAsync(
            () -> client.engine().close(Duration.ofMillis(1)), Thread::startVirtualThread);
    Awaitility.await().during(Duration.ofMillis(300)).until(() -> !closed.isDone());
    event("client closes").complete(true);
    closed.get(60, TimeUnit.SECONDS);

    assertThat(event("tell has run")).isDone();
    assertThatThrownBy(client::close).hasMessageContaining("the disk is full");
  }
}
