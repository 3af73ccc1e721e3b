package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a client whose classes the workers lack. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
@Tag("client")
public final class CodeShippingTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Extensions SHIPPING =
      TestBuild.withCode("shipping = on, max-build-bytes = 100 KiB");

  /** The loaders that tasks have reported. Public, because shipped code uses it. */
  public static final Queue<WeakReference<ClassLoader>> LOADERS = new ConcurrentLinkedQueue<>();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  @BeforeAll
  static void startCluster() {
    cluster = LocalCluster.start(2, NodeSettings.defaults().withCluster("shipping"), SHIPPING);
    client = Cusinart.connect(address());
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    cluster.close();
  }

  private static String address() {
    return cluster.nodes().getFirst().self().address();
  }

  private static List<Object> onAllWorkers(
      Cusinart from, DistributedComputation<Object, Object> body) {
    return from.engine().broadcast(body, 0).values().stream()
        .map(each -> Stages.join(each))
        .toList();
  }

  @Test
  void twoProgramsRunTheirOwnBuildsSideBySide(@TempDir Path directory) throws Exception {
    var first = TestBuild.compile(directory, 1).useOn(client);
    TestBuild edited = TestBuild.compile(directory, 2);

    try (Cusinart other = edited.asProgram(() -> Cusinart.connect(address()))) {
      assertThat(other.self().id()).isNotEqualTo(client.self().id());
      assertThat(onAllWorkers(client, first)).containsExactly(1, 1);
      assertThat(onAllWorkers(other, edited.computation())).containsExactly(2, 2);
      assertThat(onAllWorkers(client, first)).containsExactly(1, 1);
    }
  }

  @Test
  void aWorkerThatJoinsLaterGetsTheBuild(@TempDir Path directory) throws IOException {
    var body = TestBuild.compile(directory, 3).useOn(client);
    assertThat(onAllWorkers(client, body)).containsExactly(3, 3);
    NodeSettings settings =
        NodeSettings.defaults()
            .withCluster("shipping")
            .withName("late")
            .withSeeds(List.of(address()));

    try (Cusinart late = Cusinart.start(settings, SHIPPING)) {
      assertThat(client.running().awaitWorkers(3, PATIENCE)).isTrue();
      Options there = Options.DEFAULT.withTarget(new Target.Node(late.self().id()));
      assertThat(client.engine().submit(body, 0, there).join()).isEqualTo(3);
    }
    await()
        .atMost(PATIENCE)
        .until(() ->
            Stream.concat(Stream.of(client), cluster.nodes().stream())
                .allMatch(node -> node.nodes().available().size() == 2));
  }

  @Test
  void nestedTasksAndSharedValuesUseTheTypesOfTheBuild(@TempDir Path directory) throws IOException {
    String source =
        """
        try (Shared<Item> shared = task.engine().share(new Item(20))) {
          DistributedComputation<Item, Item> add = (item, t) -> new Item(item.value() + shared.get().value());
          int sum = task.engine().mapAll(add, List.of(new Item(1), new Item(2))).stream().mapToInt(Item::value).sum();
          for (var stage : task.engine().broadcast(add, new Item(0)).values()) sum += Stages.join(stage).value();
          return sum;
        }
        """;

    assertThat(onAllWorkers(client, TestBuild.compile(directory, 0, source).useOn(client)))
        .containsExactly(83, 83);
  }

  @Test
  void aBuildDoesNotSeeTheLibrariesOfTheWorker(@TempDir Path directory) throws IOException {
    var body =
        TestBuild.compile(
                directory, 0, "return Class.forName(\"io.netty.buffer.ByteBuf\").getName();")
            .useOn(client);

    assertThatThrownBy(() -> client.engine().submit(body, 0).join())
        .hasMessageContaining("ClassNotFoundException");
  }

  @Test
  void aBuildAboveTheLimitIsRefusedAndOthersStillRun(@TempDir Path directory) throws IOException {
    TestBuild large = TestBuild.compile(directory, 4);
    byte[] noise = new byte[200_000];
    new Random(1).nextBytes(noise);
    Files.write(large.classes().resolve("noise.bin"), noise);

    assertThat(
            client.engine().submit(large.useOn(client), 0).outcome().toCompletableFuture().join())
        .isInstanceOfSatisfying(
            Outcome.Rejected.class,
            rejected ->
                assertThat(rejected.detail())
                    .contains("app.App", "cusinart.code.max-build-bytes 102400"));
    assertThat(onAllWorkers(client, TestBuild.compile(directory, 5).useOn(client)))
        .containsExactly(5, 5);
  }

  @Test
  void unloadedBuildsLeaveNoClassLoader(@TempDir Path directory) throws IOException {
    String source =
        """
        class Pool { static final ThreadLocal<Object> LOCAL = new ThreadLocal<>(); }
        Pool.LOCAL.set(this);
        io.cusinart.core.CodeShippingTest.LOADERS.add(new java.lang.ref.WeakReference<>(getClass().getClassLoader()));
        return task.engine().share(new Item(Helper.version())).get().value();
        """;
    for (int version = 0; version < 10; version++) {
      var body = TestBuild.compile(directory, version, source).useOn(client);
      assertThat(onAllWorkers(client, body)).containsExactly(version, version);
    }
    assertThat(LOADERS).hasSize(20);

    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          cluster
              .nodes()
              .forEach(node ->
                  node.services().service(WorkerSupport.class).builds().unloadIdle(Duration.ZERO));
          System.gc();
          assertThat(LOADERS).allMatch(loader -> loader.refersTo(null));
        });
  }

  @Test
  void aFailedElementIsReplayedWithItsInputAndSharedValue(@TempDir Path directory)
      throws Exception {
    String source =
        """
        var parts = (List<?>) input;
        if (parts.getLast().equals(777)) throw new IllegalStateException(((Shared<?>) parts.getFirst()).get() + " 777");
        return 0;
        """;
    TestBuild build = TestBuild.compile(directory, 0, source);
    var body = build.useOn(client);
    Receipt receipt;
    try (Shared<String> shared = client.engine().share("table");
        var outcomes =
            client.engine().stream(
                body, IntStream.range(0, 2_000).mapToObj(n -> List.of(shared, n)).toList())) {
      receipt =
          outcomes.filter(each -> !each.isCompleted()).toList().getFirst().outcome().receipt();
    }

    Replay replay =
        Replay.of(
            Files.write(directory.resolve("task"), FailedTasks.fetch(cluster, receipt.task())));

    assertThat(replay.task()).isEqualTo(receipt.task());
    assertThat(replay.failure()).contains("java.lang.IllegalStateException: table 777");
    assertThatThrownBy(() -> build.asProgram(replay::run))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("table 777");
    assertThatThrownBy(replay::run)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("app.App");
  }
}
