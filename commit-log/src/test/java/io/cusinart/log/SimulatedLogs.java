package io.cusinart.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.DiskAccess;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The commit log with one shard on the nodes of a simulated cluster. Not thread-safe. */
final class SimulatedLogs {

  static final String LOG = "orders";

  /** The folder of {@link #LOG}, if it is the first that is created before version 2. */
  static final String FOLDER = "1-orders/";

  private static final ShardSettings SETTINGS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3)).withSnapshotBytes(8 * 1_024);

  final SimulatedCluster cluster;

  /** The folder of {@link #LOG} in this cluster. */
  final String folder;

  /** The version of the nodes that start from now on. */
  int version;

  private final Map<SimulatedNode, RaftShards> shards = new HashMap<>();
  private final Map<SimulatedNode, LogClient> clients = new HashMap<>();

  /** Starts the nodes, and creates the log with segments of 2 KiB. */
  SimulatedLogs(int workers, long seed) {
    this(workers, seed, LogStateMachine.VERSION);
  }

  SimulatedLogs(int workers, long seed, int version) {
    this.version = version;
    this.cluster = new SimulatedCluster(workers, seed);
    cluster.nodes().forEach(this::open);
    configure(Configure.newBuilder().setSegmentBytes(2_048));
    this.folder = describe(1).getNumber() + "-" + LOG + "/";
  }

  void open(SimulatedNode node) {
    var common = new AtomicReference<IntSupplier>(() -> 0);
    KernelServices services = node.services();
    Scheduler scheduler = services.scheduler();
    RaftShards opened =
        RaftShards.openNamed(
            services,
            "log",
            SETTINGS,
            () ->
                new LogStateMachine(scheduler::currentTimeMillis, 1, () -> common.get().getAsInt()),
            version);
    common.set(opened::commonVersion);
    shards.put(node, opened);
    clients.put(
        node, new LogClient(version < 2 ? new OldSender(opened) : opened, scheduler, Metrics.NONE));
  }

  /** Leaves the version of each command to the leader, so that a test can write old data. */
  private record OldSender(ReplicatedShards shards) implements ReplicatedShards {

    @Override
    public int count() {
      return shards.count();
    }

    @Override
    public int shardOf(byte[] key) {
      return shards.shardOf(key);
    }

    @Override
    public CompletionStage<byte[]> execute(int shard, byte[] command) {
      Operations sent = LogStateMachine.parse(Operations.parser(), command);
      return shards.execute(shard, sent.toBuilder().clearNumbersFromClock().build().toByteArray());
    }

    @Override
    public CompletionStage<byte[]> query(int shard, byte[] query) {
      return shards.query(shard, query);
    }

    @Override
    public CompletionStage<byte[]> watch(int shard, byte[] query, Duration wait) {
      return shards.watch(shard, query, wait);
    }

    @Override
    public void close() {
      shards.close();
    }
  }

  /** Stops all nodes, and starts the first two with the current version. */
  void upgradeWithoutTheThirdNode() {
    cluster.nodes().forEach(SimulatedNode::kill);
    version = LogStateMachine.VERSION;
    start(1);
    start(2);
  }

  void start(int node) {
    var _ = cluster.node(node).start();
    open(cluster.node(node));
  }

  void restart(int node) {
    cluster.node(node).kill();
    start(node);
  }

  LogClient on(int node) {
    return requireNonNull(clients.get(cluster.node(node)));
  }

  void configure(Configure.Builder settings) {
    var _ = cluster.await(on(1).configure(LOG, settings.build()));
  }

  int leaderSeenBy(int node) {
    RaftShards own = requireNonNull(shards.get(cluster.node(node)));
    advanceUntil(() -> own.leaderOf(0).isPresent());
    return Integer.parseInt(own.leaderOf(0).orElseThrow().value().substring("node-".length()));
  }

  static Operation request(String producer, long sequence, String... values) {
    var request = new AppendRequest();
    for (String each : values) {
      request.add(RecordConversion.toMessage(CommitLogRecord.of(each)));
    }
    return request.build(LOG, producer, sequence);
  }

  long append(int node, Operation request) {
    return cluster.await(on(node).execute(request)).getOffset();
  }

  /** Returns the value that {@link #fill} gives to an offset. */
  static String contentOf(long offset) {
    return offset + "-" + "x".repeat(200);
  }

  /** Appends records one by one. */
  void fill(int node, int count) {
    for (long offset = describe(node).getNext(), end = offset + count; offset < end; offset++) {
      assertThat(append(node, request("", 0, contentOf(offset)))).isEqualTo(offset);
    }
  }

  LogStatus describe(int node) {
    return cluster.await(on(node).describe(LOG));
  }

  List<String> read(int node, OptionalLong from) {
    LogCursor cursor = on(node).cursor(LOG, from);
    var values = new ArrayList<String>();
    Supplier<RecordPage> pages = () -> cluster.await(cursor.next(7, 1_000, Duration.ZERO));
    for (RecordPage page = pages.get(); page.count() > 0; page = pages.get()) {
      RecordConversion.recordsOf(page).forEach(each -> values.add(each.text()));
    }
    return values;
  }

  /** Checks that a node reads all that {@link #fill} has appended and retention has left. */
  void assertComplete(int node) {
    LogStatus log = describe(node);
    assertThat(read(node, OptionalLong.empty()))
        .isEqualTo(
            LongStream.range(log.getFirst(), log.getNext())
                .mapToObj(SimulatedLogs::contentOf)
                .toList());
  }

  Disk diskOf(int node) {
    return ((DiskAccess) cluster.node(node).services().storage("log").orElseThrow())
        .disk("shard-0");
  }

  /** Returns the content of a node's files, in hexadecimal. */
  Map<String, String> filesOf(int node) {
    try {
      var files = new TreeMap<String, String>();
      for (String each : diskOf(node).names()) {
        files.put(each, HexFormat.of().formatHex(diskOf(node).read(each)));
      }
      return files;
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  void flipBit(int node, String file, int position) throws IOException {
    byte[] flipped = {(byte) (diskOf(node).read(folder + file)[position] ^ 1)};
    diskOf(node).write(folder + file, position, ByteBuffer.wrap(flipped));
  }

  void awaitEqualFiles(int... nodes) {
    advanceSeconds(1);
    advanceUntil(() -> IntStream.of(nodes).mapToObj(this::filesOf).distinct().count() == 1);
  }

  String issuesOf(int node) {
    return cluster.node(node).healthIssues().toString();
  }

  void advanceSeconds(int seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  /** Lets simulated time pass until a condition holds, for at most two minutes. */
  void advanceUntil(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertThat(i)
          .as(() ->
              "still waiting: "
                  + cluster.nodes().stream()
                      .filter(SimulatedNode::isRunning)
                      .map(SimulatedNode::healthIssues)
                      .toList())
          .isLessThan(1_200);
      cluster.advance(Duration.ofMillis(100));
    }
  }

  static void assertFails(Code code, String text, ThrowingCallable call) {
    LogFailure failure = LogFailure.of(requireNonNull(catchThrowable(call), "no failure"));
    assertThat(failure).hasMessageContaining(text);
    assertThat(failure.code()).isEqualTo(code);
  }
}
