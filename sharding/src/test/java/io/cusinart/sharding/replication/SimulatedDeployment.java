package io.cusinart.sharding.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.internal.seeds.AddressProbe;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Simulated replicas of an application, each with a new name and address, behind one seed's name.
 * They keep {@link Registers} under the name of the result store. Not thread-safe.
 */
final class SimulatedDeployment {

  static final int SHARDS = 4;

  final SimulatedCluster cluster;

  /** The running replicas, oldest first. */
  final List<SimulatedNode> replicas = new ArrayList<>();

  private final boolean disks;
  private final Set<String> listed = new HashSet<>();
  private final Map<SimulatedNode, RaftShards> shards = new HashMap<>();

  /** One side of a partition after which each side has removed the other. */
  private final Set<NodeId> separated = new HashSet<>();

  private String written = "";

  SimulatedDeployment(int count, long seed, boolean disks) {
    this.cluster = new SimulatedCluster(1, seed);
    this.disks = disks;
    open(cluster.node(1));
    add(count - 1);
    settle();
    write();
  }

  void add(int count) {
    IntStream.range(0, count).forEach(_ -> open(cluster.addWorker()));
  }

  void open(SimulatedNode node) {
    replicas.add(node);
    listed.add(addressOf(node));
    var _ = node.services().provide(AddressProbe.class, new Network());
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(SHARDS, 3));
    shards.put(node, RaftShards.open(servicesOf(node), "results", settings, Registers::new));
  }

  private static String addressOf(SimulatedNode node) {
    return node.id() + ":7000";
  }

  /** The worst network: a process that has ended looks like one that is partitioned. */
  private final class Network implements AddressProbe {
    @Override
    public Optional<Listing> findOwnListing() {
      return Optional.of(new Listing("replicas:7000", Set.copyOf(listed)));
    }

    @Override
    public CompletionStage<Answer> connectTo(String address) {
      return CompletableFuture.completedStage(Answer.UNREACHABLE);
    }
  }

  /** The members of one side of a partition. */
  private final class Side implements Membership {
    private final Membership all;

    Side(Membership all) {
      this.all = all;
    }

    @Override
    public MembershipView now() {
      MembershipView view = all.now();
      boolean own = separated.contains(view.self().id());
      List<NodeInfo> nodes =
          view.nodes().stream().filter(each -> separated.contains(each.id()) == own).toList();
      return new MembershipView(view.self(), view.joined(), nodes, 0);
    }

    @Override
    public Registration onChange(Consumer<MembershipView> listener) {
      return all.onChange(_ -> listener.accept(now()));
    }
  }

  private KernelServices servicesOf(SimulatedNode node) {
    KernelServices real = node.services();
    var side = new Side(real.membership());
    return (KernelServices)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {KernelServices.class},
            (_, method, arguments) -> {
              try {
                return switch (method.getName()) {
                  case "membership" -> side;
                  case "storage" -> disks ? method.invoke(real, arguments) : Optional.empty();
                  default -> method.invoke(real, arguments);
                };
              } catch (InvocationTargetException thrown) {
                throw requireNonNull(thrown.getCause());
              }
            });
  }

  List<SimulatedNode> oldest(int count) {
    return List.copyOf(replicas.subList(0, count));
  }

  /** Sends SIGTERM to replicas at the same time. */
  void terminate(List<SimulatedNode> nodes) {
    nodes.forEach(each -> each.services().scheduler().execute(each::shutDown));
    advanceUntil(() -> nodes.stream().noneMatch(SimulatedNode::isRunning));
    replicas.removeAll(nodes);
    delist(nodes);
  }

  /** Kills replicas, whose addresses stay in the seed's name. */
  void kill(List<SimulatedNode> nodes) {
    nodes.forEach(SimulatedNode::kill);
    replicas.removeAll(nodes);
  }

  void delist(List<SimulatedNode> nodes) {
    nodes.forEach(each -> listed.remove(addressOf(each)));
  }

  void partition(List<SimulatedNode> side) {
    replicas.stream()
        .filter(each -> !side.contains(each))
        .forEach(other -> side.forEach(each -> cluster.cut(each, other)));
  }

  /** Lets these replicas and the others continue as two clusters. */
  void separate(List<SimulatedNode> side) {
    side.forEach(each -> separated.add(each.id()));
  }

  void heal() {
    separated.clear();
    cluster.joinAll();
  }

  void advanceSeconds(int seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  private void advanceUntil(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertThat(i).as(() -> "still waiting: " + issues("")).isLessThan(300);
      cluster.advance(Duration.ofMillis(200));
    }
  }

  /** Waits until all shards are complete. */
  void settle() {
    advanceSeconds(6); // A new replica reports no warning for 5 s.
    advanceUntil(() -> issues("shards-").isEmpty());
  }

  List<HealthIssue> issues(String prefix) {
    return replicas.stream()
        .flatMap(each -> each.healthIssues().stream())
        .filter(each -> each.check().startsWith(prefix))
        .toList();
  }

  private CompletionStage<String> execute(SimulatedNode node, int shard, String command) {
    return requireNonNull(shards.get(node))
        .execute(shard, Registers.bytes(command))
        .thenApply(Registers::text);
  }

  /**
   * Appends to a register in each shard, and returns the number of shards that have lost nothing.
   */
  long write() {
    written += "x";
    return IntStream.range(0, SHARDS)
        .mapToObj(shard -> cluster.await(execute(replicas.getLast(), shard, "append a x")))
        .filter(written::equals)
        .count();
  }

  /** Returns the shards that accept a write from a replica. */
  List<Integer> writableFrom(SimulatedNode node) {
    List<CompletionStage<Boolean>> replies =
        IntStream.range(0, SHARDS)
            .mapToObj(
                shard -> execute(node, shard, "write b x").handle((_, failed) -> failed == null))
            .toList();
    return IntStream.range(0, SHARDS)
        .filter(shard -> cluster.await(replies.get(shard)))
        .boxed()
        .toList();
  }
}
