package io.cusinart.sharding.replication;

import static java.util.Objects.requireNonNull;

import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** One shard on a simulated cluster, whose state is the text of its commands. Not thread-safe. */
final class TranscriptCluster {

  /** Commands from this size on are padding, of which only the length is kept. */
  private static final int PADDING_BYTES = 100;

  final SimulatedCluster cluster;

  /** Decides by node and command whether {@code apply} throws, after it has changed the state. */
  BiPredicate<Integer, String> fails = (_, _) -> false;

  IntConsumer onRestore = _ -> {};
  boolean keepsPadding;
  ShardSettings settings;
  int version;
  long totalSnapshotBytes;
  long lastSnapshotBytes;

  private final Map<Integer, RaftShards> shards = new HashMap<>();
  private final Map<Integer, Transcript> machines = new HashMap<>();

  TranscriptCluster(int nodes, long seed, int snapshotBytes) {
    this.cluster = new SimulatedCluster(nodes, seed);
    this.settings =
        ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3)).withSnapshotBytes(snapshotBytes);
    IntStream.rangeClosed(1, nodes).forEach(this::open);
    advance(10);
  }

  void open(int node) {
    Supplier<ReplicatedStateMachine> factory =
        () -> {
          var machine = new Transcript(node);
          machines.put(node, machine);
          return machine;
        };
    shards.put(node, RaftShards.open(node(node).services(), "s", settings, factory, version));
  }

  SimulatedNode node(int node) {
    return cluster.node(node);
  }

  RaftShards on(int node) {
    return requireNonNull(shards.get(node));
  }

  void kill(int... nodes) {
    IntStream.of(nodes).forEach(each -> node(each).kill());
  }

  /** Starts nodes that were killed, and gives them time to settle. */
  void start(int... nodes) {
    for (int each : nodes) {
      node(each).start();
      open(each);
    }
    advance(10);
  }

  void add() {
    cluster.addWorker();
    open(cluster.nodes().size());
    advance(10);
  }

  void advance(int seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  int leaderSeenBy(int node) {
    return Integer.parseInt(on(node).ownerOf("").orElseThrow().value().substring("node-".length()));
  }

  void write(int node, String text) {
    cluster.await(on(node).execute(0, Registers.bytes(text)));
  }

  /** Writes padding, one command in each tick. */
  void pad(int node, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      cluster.await(on(node).execute(0, new byte[bytes]));
      cluster.advance(Duration.ofMillis(100));
    }
  }

  String read(int node) {
    return Registers.text(cluster.await(on(node).query(0, new byte[0])));
  }

  long readTime(int node) {
    return Long.parseLong(Registers.text(cluster.await(on(node).query(0, new byte[1]))));
  }

  /** Returns the state of a node's own replica, once it has learned of all commits. */
  String stateOf(int node) {
    advance(1);
    return requireNonNull(machines.get(node)).text;
  }

  /** Sends an operator's command about the shard. */
  String command(int node, String verb) {
    return cluster.await(node(node).command("shards", verb, "{\"shard\":0}"));
  }

  private final class Transcript implements ReplicatedStateMachine {

    private final int node;
    private String text = "";
    private int padding;

    Transcript(int node) {
      this.node = node;
    }

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      if (command.length >= PADDING_BYTES) {
        padding += keepsPadding ? command.length : 0;
      } else if (command.length == 0) {
        padding = 0;
      } else {
        text += Registers.text(command);
        if (fails.test(node, Registers.text(command))) {
          throw new IllegalStateException("a bug");
        }
      }
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      return Registers.bytes(query.length == 0 ? text : Long.toString(timeMillis));
    }

    @Override
    public long sizeBytes() {
      return (long) text.length() + padding;
    }

    @Override
    public Snapshot snapshot() {
      String copy = text;
      int size = padding;
      totalSnapshotBytes += size;
      lastSnapshotBytes = size;
      return target -> {
        new DataOutputStream(target).writeUTF(copy);
        target.write(new byte[size]);
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      text = new DataInputStream(snapshot).readUTF();
      padding = snapshot.readAllBytes().length;
      onRestore.accept(node);
    }
  }
}
