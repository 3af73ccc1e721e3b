package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.internal.spawned.ActorCensus;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The build, values and actors of a named actor last as long as it does, and no longer. */
@Tag("cluster")
@Tag("slow")
@Timeout(240)
@SuppressWarnings("NullAway.Init") // The static fields are set before all tests.
final class OutlivingActorsTest {
  private static final List<Cusinart> WORKERS = new ArrayList<>();
  private static final Duration FOR_EVER = Duration.ofDays(1);

  private static TestBuild build;
  private static Cusinart user;

  /** The object of a named actor on the worker a. The class of its task is on no worker. */
  private record Service(
      ExecutionEngine engine,
      DistributedComputation<Object, Object> shipped,
      Shared<List<Shared<String>>> captured,
      Shared<String> own,
      ActorHandle<AtomicInteger> companion) {

    List<Object> broadcast(Object input) {
      return engine.broadcast(shipped, input, Options.DEFAULT).values().stream()
          .map(Stages::join)
          .toList();
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    build =
        TestBuild.compile(
            directory,
            0,
            """
            return input instanceof Shared<?> value ? value.get()
                : input instanceof String name ? ProgramEnvironment.of(task).properties().get(name)
                : task.node().value();
            """);
    WORKERS.add(
        Cusinart.start(NodeSettings.defaults().withName("a"), TestBuild.withCode("shipping = on")));
    WORKERS.add(startWorker("b"));
    user = Cusinart.connect(settingsOf("user"));
  }

  private static NodeSettings settingsOf(String name) {
    return NodeSettings.defaults()
        .withName(name)
        .withSeeds(List.of(WORKERS.getFirst().self().address()));
  }

  private static Cusinart startWorker(String name) {
    Cusinart worker = Cusinart.start(settingsOf(name), TestBuild.withCode("shipping = on"));
    await(() ->
        assertThat(WORKERS.getFirst().engine().broadcast((_, _) -> 0, 0, Options.DEFAULT).keySet())
            .contains(worker.self().id()));
    return worker;
  }

  @AfterAll
  static void stop() {
    user.close();
    WORKERS.reversed().forEach(Cusinart::close);
  }

  @AfterEach
  void nothingIsLeft() {
    await(() -> assertThat(countActors()).isZero());
    await(() ->
        assertThat(WORKERS)
            .allMatch(each -> supportOf(each).builds().unloadIdle(FOR_EVER) == 0, "has no build"));
  }

  private static void await(ThrowingRunnable assertions) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .dontCatchUncaughtExceptions()
        .untilAsserted(assertions);
  }

  private static WorkerSupport supportOf(Cusinart worker) {
    return worker.services().service(WorkerSupport.class);
  }

  private static int countActors() {
    return WORKERS.stream()
        .flatMap(each -> supportOf(each).actors().census().groups().stream())
        .mapToInt(ActorCensus.Group::count)
        .sum();
  }

  private static Cusinart startSpawner() throws Exception {
    return build.asProgram(() ->
        Cusinart.connect(
            settingsOf("spawner"),
            TestBuild.withCode("system-properties = [\"java.version\"]"),
            NodeHooks.NONE));
  }

  /** Closes a program, and waits until no worker lists it. */
  private static void end(Cusinart program) {
    long incarnation = program.self().incarnation();
    program.close();
    await(() ->
        assertThat(WORKERS)
            .allMatch(each -> each.services().membership().now().member(incarnation).isEmpty()));
  }

  private static ActorOptions on(String worker) {
    return ActorOptions.DEFAULT.withTarget(Target.node(worker));
  }

  private static ActorHandle<AtomicInteger> counterOnB(ExecutionEngine engine) {
    return engine.spawn(_ -> new AtomicInteger(), on("b"));
  }

  private static NamedActor<Service> service(
      ExecutionEngine engine, String name, Shared<List<Shared<String>>> captured) {
    DistributedComputation<Object, Object> shipped = build.computation();
    return engine.named(
        name,
        Service.class,
        task ->
            new Service(
                task.engine(),
                shipped,
                captured,
                task.engine().share("own"),
                counterOnB(task.engine())),
        on("a"));
  }

  private static Shared<List<Shared<String>>> shareNested(ExecutionEngine engine) {
    return engine.share(List.of(engine.share("inner")));
  }

  /** Returns the user's handle of a service whose spawner has ended. */
  private static NamedActor<Service> orphan(String name) throws Exception {
    Cusinart spawner = startSpawner();
    var _ = service(spawner.engine(), name, shareNested(spawner.engine()));
    NamedActor<Service> service = user.engine().named(name, Service.class);
    end(spawner);
    return service;
  }

  private static void assertReleased(Shared<?> value) {
    await(() ->
        assertThatThrownBy(value::get)
            .isInstanceOf(RuntimeFailure.Invalid.class)
            .hasMessageContaining("was closed by its owner"));
  }

  @Test
  void tasksRunOnAllWorkersEvenOnOneThatJoinsAfterTheSpawnersEnd() throws Exception {
    NamedActor<Service> service = orphan("tasks");
    assertThat(service.<List<Object>>call(each -> each.broadcast(0)))
        .containsExactlyInAnyOrder("a", "b");

    try (Cusinart late = startWorker("c")) {
      assertThat(service.<List<Object>>call(each -> each.broadcast(0)))
          .containsExactlyInAnyOrder("a", "b", "c");
      assertThat(service.<List<Object>>call(each -> each.broadcast("java.version")))
          .hasSize(3)
          .containsOnly(System.getProperty("java.version"));

      service.stop();

      await(() -> assertThat(supportOf(late).builds().unloadIdle(FOR_EVER)).isZero());
    }
    await(() -> assertThat(WORKERS.getFirst().services().membership().now().others()).hasSize(1));
  }

  @Test
  void sharedValuesLastAsLongAsTheActor() throws Exception {
    NamedActor<Service> service = orphan("values");

    Shared<String> inner = service.call(each -> each.captured().get().getFirst());
    Shared<String> own = service.call(Service::own);
    Shared<String> ofTask = service.call(each -> shareOnB(each.engine()));

    for (Shared<String> value : List.of(inner, own, ofTask)) {
      assertThat(service.<List<Object>>call(each -> each.broadcast(value)))
          .containsExactly(value.get(), value.get());
    }
    assertThat(inner.get()).isEqualTo("inner");
    Shared<?> outer = service.call(Service::captured);
    service.stop();
    List.of(outer, inner, own, ofTask).forEach(OutlivingActorsTest::assertReleased);
  }

  private static Shared<String> shareOnB(ExecutionEngine engine) {
    Options onB = Options.DEFAULT.withTarget(Target.node("b"));
    return engine
        .submit((Integer _, TaskContext task) -> task.engine().share("of a task"), 0, onB)
        .join();
  }

  @Test
  void actorsThatItHasSpawnedOrCapturedLastAsLongAsItDoes() throws Exception {
    Cusinart spawner = startSpawner();
    ActorHandle<AtomicInteger> captured = counterOnB(spawner.engine());
    ActorHandle<AtomicInteger> unrelated = counterOnB(spawner.engine());
    var _ =
        spawner
            .engine()
            .named(
                "actors",
                Team.class,
                task ->
                    new Team(
                        List.of(
                            captured,
                            counterOnB(task.engine()),
                            task.engine()
                                .spawn(inner -> new AtomicReference<>(counterOnB(inner.engine())))
                                .call(AtomicReference::get),
                            task.engine()
                                .named(
                                    "member",
                                    AtomicInteger.class,
                                    _ -> new AtomicInteger(),
                                    on("b")))),
                on("a"));
    NamedActor<Team> team = user.engine().named("actors", Team.class);
    assertThat(team.<List<Integer>>call(Team::count)).containsExactly(1, 1, 1, 1);
    assertThat(unrelated.<Integer>call(AtomicInteger::get)).isZero();
    assertThat(countActors()).isEqualTo(7);

    end(spawner);

    await(() -> assertThat(countActors()).isEqualTo(6));
    assertThat(team.<List<Integer>>call(Team::count)).containsExactly(2, 2, 2, 2);
    team.stop();
  }

  private record Team(List<ActorHandle<AtomicInteger>> members) {
    List<Integer> count() {
      return members.stream()
          .map(each -> each.<Integer>call(AtomicInteger::incrementAndGet))
          .toList();
    }
  }

  @Test
  void endOfAnActorReleasesOnlyWhatNoOtherActorOrProgramNeeds() throws Exception {
    try (Cusinart spawner = startSpawner()) {
      Shared<List<Shared<String>>> original = shareNested(spawner.engine());
      NamedActor<Service> first = service(spawner.engine(), "first", original);
      NamedActor<Service> second = service(spawner.engine(), "second", original);
      Shared<String> own = first.call(Service::own);
      Shared<List<Shared<String>>> copy = first.call(Service::captured);
      assertThat(second.<Shared<?>>call(Service::captured)).isEqualTo(copy);

      first.stop();

      assertReleased(own);
      await(() -> assertThat(countActors()).isEqualTo(2));
      assertThat(copy.get().getFirst().get()).isEqualTo("inner");
      second.stop();
      assertReleased(copy);
      assertThat(original.get().getFirst().get()).isEqualTo("inner");
    }
  }

  @Test
  void stopOfItsWorkerReleasesWhatTheOthersHaveKeptForAnActor() throws Exception {
    Cusinart spawner = startSpawner();
    try (Cusinart _ = startWorker("d")) {
      DistributedComputation<Object, Object> shipped = build.computation();
      await(() -> assertThat(spawner.engine().broadcast(shipped, 0, Options.DEFAULT)).hasSize(3));
      var _ =
          spawner
              .engine()
              .named(
                  "lost",
                  Team.class,
                  task -> new Team(List.of(counterOnB(task.engine()))),
                  on("d"));
      var _ = user.engine().named("lost", Team.class);
      end(spawner);
      assertThat(countActors()).isOne();
    }
    await(() -> assertThat(WORKERS.getFirst().services().membership().now().others()).hasSize(1));
  }
}
