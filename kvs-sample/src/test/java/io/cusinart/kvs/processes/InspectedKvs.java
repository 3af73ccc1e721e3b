package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Starts a store on each worker whose replicas a test can read, and which takes snapshots and
 * replaces dead nodes soon.
 */
public final class InspectedKvs implements Consumer<Cusinart> {
  /** The line that a worker prints when it gets a replica. */
  static final String NEW_REPLICA = "a replica is opened";

  private static final List<Replica> REPLICAS = new CopyOnWriteArrayList<>();
  private static final CompletableFuture<Addresses> STARTED = new CompletableFuture<>();

  record Addresses(String node, int respPort) {}

  @Override
  public void accept(Cusinart node) {
    KvsSettings settings = KvsSettings.defaults().withPort(0);
    var eager =
        ShardSettings.DEFAULT
            .withSpace(
                new HashSpace(HashSpace.DEFAULT_SHARDS, Integer.getInteger("kvs.replicas", 3)))
            .withSnapshotBytes(32 << 10)
            .withReplaceAfter(Duration.ofSeconds(Long.getLong("kvs.replace.seconds", 600)))
            .withTimeout(settings.patience());
    var shards = RaftShards.open(node.services(), "kvs", eager, InspectedKvs::newReplica);
    KvsServer server = KvsServer.start(node.services(), shards, settings);
    STARTED.complete(new Addresses(node.self().address(), server.address().getPort()));
  }

  private static Replica newReplica() {
    var replica = new Replica();
    REPLICAS.add(replica);
    System.out.println(NEW_REPLICA);
    return replica;
  }

  static ProcessClusterExtension cluster(int workers) {
    return ClusterExtension.processes(workers)
        .withData()
        .withSetting("cusinart.cluster.size", "" + workers)
        .withBeside(InspectedKvs.class);
  }

  static Addresses addressesOf(ProcessClusterExtension cluster, String worker) {
    return ask(cluster, worker, new GetAddresses(), "");
  }

  private static <T> T ask(
      ProcessClusterExtension cluster,
      String worker,
      DistributedComputation<String, T> question,
      String input) {
    return patiently()
        .until(
            () ->
                cluster
                    .engine()
                    .submit(question, input, options -> options.withTarget(Target.node(worker)))
                    .join(),
            _ -> true);
  }

  static ConditionFactory patiently() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .dontCatchUncaughtExceptions()
        .ignoreExceptions();
  }

  /** Connects a client and waits until every shard answers it. */
  static KvsClient connect(ProcessClusterExtension cluster) {
    KvsClient client =
        KvsClient.connect(
            cluster.workers().stream()
                .map(each -> addressesOf(cluster, each).node())
                .toArray(String[]::new));
    patiently().until(() -> client.blocking().count() >= 0);
    return client;
  }

  /**
   * Waits until exactly three workers follow each shard, with the same bytes. Nobody else may
   * write.
   */
  static void awaitThreeEqualReplicas(ProcessClusterExtension cluster, KvsClient client) {
    patiently()
        .untilAsserted(() -> {
          String mark = UUID.randomUUID().toString();
          IntStream.range(0, 100)
              .mapToObj(i -> client.put(Bytes.of("mark" + i), Bytes.of(mark)))
              .toList()
              .forEach(each -> each.toCompletableFuture().join());
          patiently()
              .atMost(Duration.ofSeconds(4))
              .untilAsserted(() ->
                  assertThat(holdersByDigest(cluster, mark).values())
                      .hasSize(12)
                      .allMatch(holders -> holders.size() == 3));
        });
  }

  private static Map<String, Set<String>> holdersByDigest(
      ProcessClusterExtension cluster, String mark) {
    var holders = new HashMap<String, Set<String>>();
    for (String worker : cluster.workers()) {
      ask(cluster, worker, new GetDigests(), mark)
          .lines()
          .forEach(digest -> holders.computeIfAbsent(digest, _ -> new HashSet<>()).add(worker));
    }
    return holders;
  }

  record GetAddresses() implements DistributedComputation<String, Addresses> {
    @Override
    public Addresses execute(String nothing, TaskContext context) {
      return STARTED.join();
    }
  }

  /** Returns a line with a digest for each replica that contains the mark. */
  record GetDigests() implements DistributedComputation<String, String> {
    @Override
    public String execute(String mark, TaskContext context) throws IOException {
      var digests = new StringBuilder();
      for (Replica each : REPLICAS) {
        var bytes = new ByteArrayOutputStream();
        each.snapshot().writeTo(bytes);
        if (bytes.toString(StandardCharsets.ISO_8859_1).contains(mark)) {
          digests.append(UUID.nameUUIDFromBytes(bytes.toByteArray())).append('\n');
        }
      }
      return digests.toString();
    }
  }

  /** The state machine of the store behind a lock. */
  private static final class Replica implements ReplicatedStateMachine {
    private final StoreStateMachine store = new StoreStateMachine();

    @Override
    public synchronized byte[] apply(byte[] command, long time) {
      return store.apply(command, time);
    }

    @Override
    public synchronized byte[] query(byte[] query, long time) {
      return store.query(query, time);
    }

    @Override
    public synchronized Optional<byte[]> dueCommand(long time) {
      return store.dueCommand(time);
    }

    @Override
    public synchronized ReplicatedStateMachine.Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public synchronized void restore(InputStream snapshot) throws IOException {
      store.restore(snapshot);
    }
  }
}
