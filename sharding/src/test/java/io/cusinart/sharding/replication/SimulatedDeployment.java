package io.cusinart.sharding.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.seeds.AddressProbe;
import io.cusinart.core.membership.seeds.OutsiderWatch;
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

  /** The fate of a connection to a process that is out of reach or has ended. */
  enum Fault {
    DROPS,
    REJECTS,
    /** As a sidecar does. */
    ACCEPTS_SILENTLY
  }

  final SimulatedCluster cluster;

  Fault fault = Fault.DROPS;

  /** The running replicas, oldest first. */
  final List<SimulatedNode> replicas = new ArrayList<>();

  private final boolean disks;
  private final Set<String> listed = new HashSet<>();
  private final Map<SimulatedNode, RaftShards> shards = new HashMap<>();

  /** One side of a partition after which each side has removed the other. */
  private final Set<NodeId> separated = new HashSet<>();

  private final Set<SimulatedNode> cutOff = new HashSet<>();
  private final Set<SimulatedNode> paused = new HashSet<>();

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
    var _ = node.services().provide(AddressProbe.class, new Network(node));
    var _ =
        node.services()
            .provide(OutsiderWatch.class, OutsiderWatch.start(servicesOf(node), 7000, 7001));
    var settings = ShardSettings.DEFAULT.withSpace(new HashSpace(SHARDS, 3));
    shards.put(node, RaftShards.open(servicesOf(node), "results", settings, Registers::new));
  }

  private static String addressOf(SimulatedNode node) {
    return node.id() + ":7000";
  }

  /** The worst network: a process that has ended looks like one that is partitioned. */
  private final class Network implements AddressProbe {
    private final SimulatedNode from;

    Network(SimulatedNode from) {
      this.from = from;
    }

    @Override
    public Optional<Listing> findOwnListing() {
      return Optional.of(new Listing("replicas:7000", Set.copyOf(listed)));
    }

    @Override
    public CompletionStage<Answer> ask(String address, MembershipView view) {
      Optional<SimulatedNode> reached =
          replicas.stream()
              .filter(each -> addressOf(each).equals(address) && each.isRunning())
              .filter(each -> cutOff.contains(each) == cutOff.contains(from))
              .findFirst();
      if (reached.filter(each -> !paused.contains(each)).isPresent()) {
        return CompletableFuture.completedStage(Answer.RUNNING);
      }
      // NetworkProbeTest shows that a real probe has this answer for an accepted connection too.
      var answer = new CompletableFuture<Answer>();
      var delay = Duration.ofSeconds(reached.isEmpty() && fault == Fault.REJECTS ? 0 : 2);
      var _ = from.services().scheduler().after(delay, () -> answer.complete(Answer.UNREACHABLE));
      return answer;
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

  void pause(SimulatedNode node) {
    paused.add(node);
    node.pause();
  }

  void resume(SimulatedNode node) {
    paused.remove(node);
    node.resume();
  }

  /** Starts replicas that do not reach the running ones, and form a cluster of their own. */
  void addApart(int count) {
    List<SimulatedNode> running = List.copyOf(replicas);
    separate(running);
    add(count);
    partition(running);
  }

  /** Ends a split: these replicas leave their cluster, and join the other. */
  void merge(List<SimulatedNode> movers) {
    movers.forEach(SimulatedNode::remove);
    cluster.advance(Duration.ofMillis(500));
    heal();
    movers.forEach(SimulatedNode::rejoin);
  }

  void partition(List<SimulatedNode> side) {
    cutOff.addAll(side);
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
    cutOff.clear();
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

  /** Makes the store of a replica larger than one that has only the writes of other methods. */
  void enlargeStoreOf(SimulatedNode node) {
    cluster.await(execute(node, 0, "write large " + "x".repeat(2_000)));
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
