package io.cusinart.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a program leaves on a worker, while it runs and after it has ended. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
@Tag("client")
public final class ProgramLifecycleTest {

  /** Objects that tasks have reported, by name. Public, because shipped code uses it. */
  public static final Map<String, Object> SEEN = new ConcurrentHashMap<>();

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SEEN_IN_BUILD = "io.cusinart.core.ProgramLifecycleTest.SEEN";

  private static final String LEAVES_EVERYTHING =
      """
      class Runs { static int count; static final ThreadLocal<Object> LOCAL = new ThreadLocal<>(); }
      class Own extends java.security.Provider { Own() { super("lifecycle", "1", ""); } }
      Runs.LOCAL.set(this);
      SEEN.put("loader", new java.lang.ref.WeakReference<>(getClass().getClassLoader()));
      SEEN.put("child", new ProcessBuilder("cat").start());
      SEEN.put("temporary", java.nio.file.Files.createTempDirectory("lifecycle"));
      java.nio.file.Files.createFile(((java.nio.file.Path) SEEN.get("temporary")).resolve("inner"));
      java.nio.file.Files.createFile((java.nio.file.Path) input).toFile().deleteOnExit();
      var executor = java.util.concurrent.Executors.newFixedThreadPool(1);
      executor.submit(() -> {}).get();
      SEEN.put("executor", executor);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> SEEN.put("hook", true)));
      PerWorker.of(() -> "pool", value -> SEEN.put("closed", value)).get(task);
      boolean added = java.security.Security.addProvider(new Own()) > 0;
      return List.of(++Runs.count, added, task.engine().share("value"));
      """;

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static Cusinart worker;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  @BeforeAll
  static void startCluster() {
    worker = Cusinart.start(NodeSettings.defaults(), TestBuild.withCode("shipping = on"));
    client =
        Cusinart.connect(
            NodeSettings.defaults().withSeeds(List.of(address())),
            TestBuild.withCode("system-properties = [java.version, unset]"),
            NodeHooks.NONE);
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    worker.close();
  }

  private static String address() {
    return worker.self().address();
  }

  private static TestBuild compile(Path directory, String body) throws IOException {
    return TestBuild.compile(directory, 0, body.replace("SEEN", SEEN_IN_BUILD));
  }

  @Test
  void eachRunStartsAfreshAndLeavesNothing(@TempDir Path directory) throws Exception {
    TestBuild build = compile(directory, LEAVES_EVERYTHING);
    Path marked = directory.resolve("marked");

    for (int run = 0; run < 2; run++) {
      SEEN.remove("hook");
      SEEN.remove("closed");
      try (Cusinart program = build.asProgram(() -> Cusinart.connect(address()))) {
        var result = (List<?>) program.engine().submit(build.computation(), marked).join();

        assertThat(result.subList(0, 2)).isEqualTo(List.of(1, true));
        assertThat(((Process) seen("child")).isAlive()).isTrue();
        assertThat(SEEN).doesNotContainKeys("hook", "closed");
        SEEN.put("shared", encodedFor(program, result.getLast()));
      }
      await().atMost(PATIENCE).untilAsserted(() -> assertNothingIsLeft(marked));
    }
  }

  /** Returns a copy of a handle that is bound to the worker, and so outlasts the program. */
  private static Object encodedFor(Cusinart program, Object handle) {
    var objects = worker.services().objects();
    return requireNonNull(objects.decode(program.services().objects().encode(handle)));
  }

  private static Object seen(String name) {
    return SEEN.getOrDefault(name, "nothing");
  }

  private static void assertNothingIsLeft(Path marked) {
    assertThat(marked).doesNotExist();
    assertThat((Path) seen("temporary")).doesNotExist();
    assertThat(((Process) seen("child")).isAlive()).isFalse();
    assertThat(((ExecutorService) seen("executor")).isTerminated()).isTrue();
    assertThat(SEEN).containsEntry("hook", true).containsEntry("closed", "pool");
    assertThatThrownBy(((Shared<?>) seen("shared"))::get).hasMessageContaining("has ended");
    System.gc();
    assertThat(((WeakReference<?>) seen("loader")).get()).isNull();
  }

  @Test
  void cancelledStaticInitializerDoesNotBreakLaterTasks(@TempDir Path directory)
      throws IOException {
    String source =
        """
        class Model {
          static final String NAME = load();
          static String load() {
            try {
              if (SEEN.put("loading", true) == null) new java.util.concurrent.CountDownLatch(1).await();
              return "model";
            } catch (InterruptedException e) { throw new IllegalStateException(e); }
          }
        }
        return Model.NAME;
        """;
    var body = compile(directory, source).useOn(client);

    var first = client.engine().submit(body, 0);
    await().atMost(PATIENCE).until(() -> SEEN.containsKey("loading"));
    first.cancel();

    assertThat(client.engine().submit(body, 0).join()).isEqualTo("model");
  }

  @Test
  void failedStaticInitializerIsReportedWithItsCause(@TempDir Path directory) throws IOException {
    String source =
        "class Model { static int size = Integer.parseInt(\"many\"); } return Model.size;";
    var body = compile(directory, source).useOn(client);

    assertThatThrownBy(() -> client.engine().submit(body, 0).join())
        .hasMessageContaining("a static initializer threw java.lang.NumberFormatException");
    assertThatThrownBy(() -> client.engine().submit(body, 0).join())
        .hasMessageContainingAll("many", "PerWorker");
  }

  @Test
  void programClosesAHandleThatATaskHasReturned(@TempDir Path directory) throws IOException {
    String source =
        """
        if (input instanceof Shared<?> handle) { handle.close(); return handle.get(); }
        return task.engine().share("value");
        """;
    var body = compile(directory, source).useOn(client);
    var handle = (Shared<?>) client.engine().submit(body, 0).join();
    assertThat(client.engine().submit(body, handle).join()).isEqualTo("value");

    handle.close();

    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThatThrownBy(handle::get).isInstanceOf(RuntimeFailure.Invalid.class));
  }

  @Test
  void tasksGetTheNamedPropertiesOfTheirProgram(@TempDir Path directory) throws IOException {
    var body = compile(directory, "return ProgramEnvironment.of(task).properties();").useOn(client);

    assertThat(client.engine().submit(body, 0).join())
        .isEqualTo(Map.of("java.version", System.getProperty("java.version")));
  }

  @Test
  void valueOfTheWorkersOwnClassesIsCreatedOnceAndClosedWithTheProgram() {
    PerWorker<Object> value = PerWorker.of(Object::new, _ -> SEEN.put("own closed", true));
    DistributedComputation<Integer, Integer> identify =
        (Integer _, TaskContext task) -> System.identityHashCode(value.get(task));

    try (Cusinart program = Cusinart.connect(address())) {
      List<Integer> all =
          program.engine().mapAll(identify, IntStream.range(0, 100).boxed().toList());

      assertThat(all).containsOnly(all.getFirst());
      assertThat(SEEN).doesNotContainKey("own closed");
    }
    await().atMost(PATIENCE).until(() -> SEEN.containsKey("own closed"));
  }
}
