package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Spawned actors on two workers whose blocking pools have four threads. */
@Tag("cluster")
@Timeout(120)
final class SpawnedActorsTest {

  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      ClusterExtension.local(2).withSetting("cusinart.execution.blocking-threads", "4");

  /** The events that tests and actors wait for, by name. */
  private static final Map<String, CompletableFuture<Boolean>> EVENTS = new ConcurrentHashMap<>();

  private static CompletableFuture<Boolean> event(String name) {
    return EVENTS.computeIfAbsent(name, _ -> new CompletableFuture<>());
  }

  private static final class Log implements AutoCloseable {
    private final String name;
    private final List<Integer> entries = new ArrayList<>();

    Log(String name) {
      this.name = name;
    }

    @Override
    public void close() {
      event(name + " closed with " + entries.size()).complete(true);
    }
  }

  private final ExecutionEngine engine = CLUSTER.engine();

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void callsRunInOrderAndAreCopiedWhenTheyAreMade() {
    try (var log = engine.spawn(_ -> new Log("ordered"))) {
      var buffer = new int[1];
      for (int i = 0; i < 5_000; i++) {
        buffer[0] = i;
        log.tell(each -> each.entries.add(buffer[0]));
      }

      List<Integer> entries = log.call(each -> each.entries);
      assertThat(entries).isEqualTo(numbers(5_000));
    }
  }

  @Test
  void queuedCallsTravelTogetherAndEachResultIsCopiedAtOnce() {
    try (var log = engine.spawn(_ -> new Log("queued"));
        var tasks = engine.spawn(_ -> new HashSet<TaskId>())) {
      log.tell(_ -> event("log may go").get());
      List<CompletionStage<List<Integer>>> results = new ArrayList<>();
      for (int number : numbers(3)) {
        log.tell(each -> each.entries.add(number));
        results.add(log.ask(each -> each.entries));
      }
      event("log may go").complete(true);
      tasks.tell(_ -> event("tasks may go").get());
      numbers(1_000).forEach(_ -> tasks.tell(ids -> ids.add(currentTask())));
      event("tasks may go").complete(true);

      assertThat(results.stream().map(Stages::join))
          .containsExactly(numbers(1), numbers(2), numbers(3));
      int batches = tasks.call(Set::size);
      assertThat(batches).isLessThan(1_000);
    }
  }

  private static TaskId currentTask() {
    return ((TaskContext) Objects.requireNonNull(BodyThreads.caller())).id();
  }

  @Test
  void tasksOnAllWorkersTakeTurns() {
    ActorHandle.Call<AtomicInteger, Integer> countCallers =
        inside -> {
          inside.incrementAndGet();
          CompletableFuture.runAsync(() -> {}, Thread::startVirtualThread).join();
          return inside.getAndDecrement();
        };
    try (var actor = engine.spawn(_ -> new AtomicInteger())) {
      var callers =
          engine.broadcast(
              (Integer calls, TaskContext _) ->
                  numbers(calls).stream().map(_ -> actor.call(countCallers)).toList(),
              300);

      assertThat(callers.values().stream().flatMap(each -> Stages.join(each).stream()))
          .hasSize(600)
          .containsOnly(1);
    }
  }

  @Test
  void failureEndsOnlyItsCall() {
    try (var log = engine.spawn(_ -> new Log("failing"))) {
      log.tell(each -> each.entries.add(1));
      var thrown = log.ask(each -> each.entries.get(7));
      var unsendable = log.ask(_ -> Thread.currentThread());
      var size = log.ask(each -> each.entries.size());

      assertThatThrownBy(() -> Stages.join(thrown))
          .isInstanceOf(RuntimeFailure.ComputationFailed.class)
          .hasMessageContaining("IndexOutOfBoundsException at " + getClass().getName())
          .hasMessageContaining("on node " + log.node());
      assertThatThrownBy(() -> Stages.join(unsendable))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("its result cannot be sent");
      assertThat(Stages.join(size)).isEqualTo(1);
      assertThatThrownBy(() -> log.call(_ -> log.call(_ -> 1)))
          .hasMessageContaining("would wait for itself");
    }
  }

  /** A service whose view, like that of the file store, is closed when its user ends. */
  private static final class Scoped implements AttemptScoped, Registration {
    @Override
    public Registration openScope() {
      return this;
    }

    @Override
    public void close() {
      event("view closed").complete(true);
    }
  }

  @Test
  void servicesOfTheFactoryStayOpenUntilTheActorEnds() {
    Cusinart worker = CLUSTER.nodes().getFirst();
    var there = ActorOptions.DEFAULT.withTarget(Target.node(worker.self().id()));
    try (var _ = worker.services().provide(Scoped.class, new Scoped());
        var _ = engine.spawn(task -> task.service(Scoped.class), there)) {
      assertThat(event("view closed")).isNotDone();
    }

    assertThat(Stages.join(event("view closed"))).isTrue();
  }

  @Test
  void failedFactoryLeavesNoActor() {
    assertThatThrownBy(() ->
            engine.spawn(_ -> {
              throw new IOException("no such model");
            }))
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .hasMessageContaining("no such model");

    assertThat(losses()).isEmpty();
  }

  private static List<String> losses() {
    return CLUSTER.nodes().stream()
        .flatMap(node -> node.services().service(NodeControl.class).previewLoss().stream())
        .toList();
  }

  @Test
  @Tag("slow")
  void callThatTimesOutFailsAlone() {
    var options = ActorOptions.DEFAULT.withTimeout(Duration.ofSeconds(3));
    try (var log = engine.spawn(_ -> new Log("slow"), options)) {
      var endless =
          log.ask(_ -> {
            new CountDownLatch(1).await();
            return 0;
          });
      var behind = log.ask(each -> each.entries.add(1));

      assertThatThrownBy(() -> Stages.join(endless))
          .isInstanceOf(RuntimeFailure.Indeterminate.class)
          .hasMessageContaining("ActorOptions.withTimeout");
      assertThat(Stages.join(behind)).isTrue();
      assertThat(log.<List<Integer>>call(each -> each.entries)).containsExactly(1);
    }
  }

  @Test
  void closeFollowsTheEarlierCallsAndReachesAllHandles() {
    var log = engine.spawn(_ -> new Log("shared"));
    CompletionStage<String> ended = log.ended();

    var _ =
        engine
            .submit(
                (Integer _, TaskContext _) -> {
                  numbers(100).forEach(number -> log.tell(each -> each.entries.add(number)));
                  log.close();
                  return 0;
                },
                0,
                options -> options.withTarget(Target.node("local-2")))
            .join();

    assertThat(event("shared closed with 100")).isDone();
    assertThat(Stages.join(ended)).contains("the actor Log on " + log.node(), "was closed");
    assertThatThrownBy(() -> log.call(_ -> 1))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("has ended");
    log.close();
  }

  @Test
  void actorsAreSpreadTakeNoThreadAndKeepTheirWorkers() {
    List<ActorHandle<int[]>> all =
        Stream.generate(() -> engine.spawn(_ -> new int[1])).limit(100).toList();

    Map<NodeId, Long> counts =
        all.stream().collect(Collectors.groupingBy(ActorHandle::node, Collectors.counting()));
    assertThat(counts.values()).hasSize(2).allMatch(count -> count >= 45);
    assertThat(all.stream().map(each -> each.ask(count -> ++count[0])).toList())
        .allMatch(reply -> Stages.join(reply) == 1);
    assertThat(losses()).hasSize(2).allMatch(loss -> loss.contains("int[] of local-1"));

    all.forEach(ActorHandle::close);
    assertThat(losses()).isEmpty();
  }

  @Test
  void declaredMemoryFillsEachWorkerBeforeASpawnIsRefused() {
    var large = ActorOptions.DEFAULT.withMemoryBytes(Runtime.getRuntime().maxMemory() / 5 * 2);
    var first = ActorOptions.DEFAULT.withTarget(Target.node("local-1"));
    try (var one = engine.spawn(_ -> 1, large.withTarget(Target.node("local-2")));
        var _ = engine.spawn(_ -> 0, first);
        var _ = engine.spawn(_ -> 0, first);
        var other = engine.spawn(_ -> 2, large)) {
      assertThat(other.node()).isNotEqualTo(one.node());
      assertThatThrownBy(() -> engine.spawn(_ -> 3, large))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("no worker has room for the actor");
    }
  }

  @Test
  void embeddedWorkerRunsItsProgramsTellsBeforeItClosesItsActors() {
    try (Cusinart embedded = Cusinart.start(NodeSettings.defaults().withName("embedded"))) {
      var log = embedded.engine().spawn(_ -> new Log("embedded"));
      numbers(20_000).forEach(number -> log.tell(each -> each.entries.add(number)));
    }

    assertThat(event("embedded closed with 20000")).isDone();
  }

  @Test
  void programDeliversItsCallsBeforeItsActorsEndWithIt() {
    try (Cusinart client = Cusinart.connect(CLUSTER.nodes().getFirst().self().address())) {
      var log = client.engine().spawn(_ -> new Log("unclosed"));
      numbers(20_000).forEach(number -> log.tell(each -> each.entries.add(number)));
    }

    assertThat(Stages.join(event("unclosed closed with 20000"))).isTrue();
    assertThat(losses()).isEmpty();
  }
}
