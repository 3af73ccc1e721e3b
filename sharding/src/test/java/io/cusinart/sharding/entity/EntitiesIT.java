package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.TextRegister.Append;
import io.cusinart.sharding.entity.TextRegister.Command;
import io.cusinart.sharding.entity.TextRegister.Read;
import io.cusinart.sharding.entity.TextRegister.WhichProcess;
import io.cusinart.sharding.entity.TextRegister.Write;
import io.cusinart.sharding.replication.ShardHistory;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests entities on three processes, from a client and from the workers. */
@Tag("long")
final class EntitiesIT {

  /** A hash tag for each shard. */
  private static final List<String> TAGS =
      IntStream.range(0, HashSpace.DEFAULT_SHARDS).mapToObj(EntitiesIT::tagOf).toList();

  @RegisterExtension
  final ProcessClusterExtension cluster =
      ClusterExtension.processes(3)
          .withData()
          .withBeside(RegistersOnWorker.class)
          .withSetting("cusinart.cluster.size", "3");

  private final ShardHistory history = new ShardHistory(System::nanoTime);
  private final AtomicIntegerArray numbers = new AtomicIntegerArray(TAGS.size());
  private final AtomicInteger appended = new AtomicInteger();
  private final List<String> appliedTwice = new CopyOnWriteArrayList<>();
  private Cusinart client;
  private EntityType<Command, String> stored;
  private EntityType<Command, String> inMemory;

  private static String tagOf(int shard) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> "{" + i + "}")
        .filter(tag ->
            ShardSettings.DEFAULT.space().shardOf(tag.getBytes(StandardCharsets.UTF_8)) == shard)
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void startClient() {
    List<String> seeds =
        cluster.engine().nodes().stream().filter(NodeInfo::worker).map(NodeInfo::address).toList();
    client =
        Cusinart.connect(NodeSettings.defaults().withName("caller").withPort(0).withSeeds(seeds));
    Entities entities =
        Entities.open(
            client.services(), ShardSettings.DEFAULT.withTimeout(ClusterExtension.PATIENCE));
    stored = entities.stored("stored", TextRegister.EMPTY);
    inMemory = entities.inMemory("memory", TextRegister.EMPTY);
  }

  @AfterEach
  void stopClient() {
    client.close();
  }

  private TaskHandle<String> processOf(Target target) {
    DistributedComputation<String, String> pid =
        (_, _) -> String.valueOf(ProcessHandle.current().pid());
    return client.engine().submit(pid, "", options -> options.withTarget(target));
  }

  private boolean runsOnOwner(EntityType<Command, String> type, String key) {
    String host = type.ask(key, new WhichProcess()).join();
    return processOf(Target.ownerOf(key)).join().equals(host);
  }

  private void awaitAllOnTheirOwners() {
    cluster.await(
        "all entities run on the owners of their keys",
        () ->
            TAGS.stream().allMatch(key -> runsOnOwner(stored, key) && runsOnOwner(inMemory, key)));
  }

  @Test
  void entitiesAndTasksRunOnTheLeaderOfTheirKeyAndFollowItsSuccessor() {
    awaitAllOnTheirOwners();
    stored.ask("a", new Write("kept")).join();
    TaskHandle<String> before = processOf(Target.ownerOf("a"));
    String killed = before.join();

    cluster.crash(before.explain().placements().getLast().chosen().value());

    assertThat(processOf(Target.ownerOf("a")).join()).isNotEqualTo(killed);
    assertThat(stored.ask("a", new Read()).join()).isEqualTo("kept");
    cluster.await("the entity runs on the new leader", () -> runsOnOwner(stored, "a"));
  }

  /** The first worker is the oldest, and so has the coordinator of the in-memory entities. */
  @Test
  void noCommandIsLostOrAppliedTwiceUnderADrainAKillAndAPause() {
    awaitAllOnTheirOwners();
    try (var onStored = new EntityLoad(TAGS.size(), shard -> callStored(stored, shard));
        var onMemory = new EntityLoad(TAGS.size(), this::callInMemory);
        var _ = new EntityLoad(6, this::callFromWorker)) {
      Consumer<String> report = event -> report(event, onStored, onMemory);
      report.accept("start");
      injectFaults(report);
    }
    System.out.println("stored: " + history);

    assertThat(history.violations()).isEmpty();
    assertThat(appliedTwice).isEmpty();
  }

  private void injectFaults(Consumer<String> report) {
    List<String> workers = cluster.workers();
    cluster.crash(workers.get(0));
    report.accept("kill -9");
    cluster.restart(workers.get(0));
    awaitReturn(report);
    cluster.pause(workers.get(1));
    report.accept("SIGSTOP");
    cluster.resume(workers.get(1));
    awaitReturn(report);
    ProcessHandle draining =
        ProcessHandle.of(Long.parseLong(processOf(Target.node(workers.get(2))).join()))
            .orElseThrow();
    draining.destroy();
    cluster.await("the drained worker has ended", () -> !draining.isAlive());
    report.accept("drain");
  }

  private void awaitReturn(Consumer<String> report) {
    cluster.await(
        "all workers host entities",
        () ->
            TAGS.stream()
                    .map(key -> inMemory.ask(key, new WhichProcess()).join())
                    .distinct()
                    .count()
                == 3);
    report.accept("return");
  }

  private void report(String event, EntityLoad onStored, EntityLoad onMemory) {
    onStored.awaitReplies(cluster, 50);
    onMemory.awaitReplies(cluster, 50);
    System.out.printf(
        Locale.ROOT,
        "%s: longest gap %d ms stored, %d ms in memory%n",
        event,
        onStored.takeLongestGapMillis(),
        onMemory.takeLongestGapMillis());
  }

  private CompletionStage<Boolean> callStored(EntityType<Command, String> registers, int shard) {
    int number = numbers.incrementAndGet(shard);
    return TextRegister.run(history, registers, TAGS.get(shard) + number / 1_000, number);
  }

  private CompletionStage<Boolean> callFromWorker(int index) {
    Options once =
        Options.DEFAULT
            .withTarget(Target.node(cluster.workers().get(index % 3)))
            .withDelivery(Delivery.atMostOnce());
    return callStored(
        (id, command) ->
            client
                .engine()
                .submit(new RegistersOnWorker.AskStored(id), command, once)
                .result()
                .toCompletableFuture(),
        cluster.random().nextInt(TAGS.size()));
  }

  private CompletionStage<Boolean> callInMemory(int shard) {
    int number = appended.incrementAndGet();
    return inMemory
        .ask(TAGS.get(shard) + number / 1_000, new Append(number + " "))
        .handle((text, failure) -> {
          if (failure == null
              && Stream.of(text.split(" ", -1)).distinct().count() < text.split(" ", -1).length) {
            appliedTwice.add(text);
          }
          return failure == null;
        });
  }
}
