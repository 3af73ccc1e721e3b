package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The real replication of several workers on a {@link SimulatedCluster}, which are counted from 0.
 * Only the identities of the replicas are in real files. Not thread-safe.
 */
public final class SimulatedReplicas {
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);

  /** A request that has reached a worker. */
  record Arrival(
      int from, int to, PeerRequest request, Supplier<CompletionStage<ReplicaReply>> service) {
    CompletionStage<ReplicaReply> serve() {
      return service.get();
    }

    CompletionStage<ReplicaReply> refuseIf(boolean refused) {
      return refused
          ? CompletableFuture.completedStage(ReplicaReply.refused("a test refuses it"))
          : serve();
    }
  }

  private record Run(KernelServices services, Replica replica, ReplicationLifecycle lifecycle) {}

  public final SimulatedCluster cluster;
  public final StateSettings settings;
  private final Optional<Path> folder;
  private final Map<Integer, Run> runs = new TreeMap<>();
  private final Map<Integer, Map<BucketId, Bucket>> disks = new HashMap<>();
  private final Map<Integer, SimulatedSavedBuckets> saved = new HashMap<>();
  private Function<Arrival, CompletionStage<ReplicaReply>> interceptor = Arrival::serve;
  private Duration maxThreadDelay = Duration.ZERO;
  private Duration maxDiskDelay = Duration.ZERO;
  private Duration clocksAhead = Duration.ZERO;
  private long served;
  private long scheduled;

  /**
   * Starts the replicas.
   *
   * @param folder empty if the workers have no data directories
   */
  public SimulatedReplicas(
      SimulatedCluster cluster,
      Optional<Path> folder,
      Duration gossipInterval,
      Duration maxClockSkew) {
    this.cluster = cluster;
    this.folder = folder;
    this.settings =
        new StateSettings(
            gossipInterval,
            maxClockSkew,
            10,
            folder.isEmpty() ? "" : SimulatedStore.class.getName());
    IntStream.range(0, cluster.nodes().size()).forEach(this::start);
  }

  public SimulatedNode node(int worker) {
    return cluster.node(worker + 1);
  }

  private Run run(int worker) {
    return Objects.requireNonNull(runs.get(worker), "the worker is not running");
  }

  public Replica get(int worker) {
    return run(worker).replica();
  }

  public KernelServices services(int worker) {
    return run(worker).services();
  }

  ReplicationLifecycle lifecycle(int worker) {
    return run(worker).lifecycle();
  }

  Map<BucketId, Bucket> disk(int worker) {
    return disks.computeIfAbsent(worker, _ -> new LinkedHashMap<>());
  }

  /** Makes the next run of a worker start without the buckets that it has saved. */
  void eraseSaved(int worker) {
    saved.remove(worker);
  }

  private SimulatedSavedBuckets saved(int worker) {
    return saved.computeIfAbsent(worker, _ -> new SimulatedSavedBuckets());
  }

  public List<Integer> running() {
    return List.copyOf(runs.keySet());
  }

  /** Sets the longest times that a thread takes to start, and a disk to read or write. */
  public void setDelays(Duration thread, Duration disk) {
    maxThreadDelay = thread;
    maxDiskDelay = disk;
  }

  private Duration upTo(Duration max) {
    return Duration.ofNanos(cluster.random().nextLong(max.toNanos() + 1));
  }

  private Duration nextThreadDelay() {
    scheduled++;
    return upTo(maxThreadDelay);
  }

  /** Returns the number of timers and threads that the replicas start during an action. */
  long countScheduled(Runnable action) {
    long before = scheduled;
    action.run();
    return scheduled - before;
  }

  /** Starts the next run of a worker, which has only its disk. */
  public void start(int worker) {
    SimulatedNode node = node(worker);
    var services = new SimulatedServices(node.isRunning() ? node.services() : node.start());
    Optional<Path> own = folder.map(each -> each.resolve(node.id().value()));
    own.ifPresent(each -> each.toFile().mkdirs());
    var replica =
        new Replica(
            own.isPresent(),
            own,
            node.id().value(),
            new JitteringScheduler(services.scheduler(), this::nextThreadDelay));
    var lifecycle =
        new ReplicationLifecycle(
            replica, services, new InterceptedPeers(worker), () -> false, settings, own);
    runs.put(worker, new Run(services, replica, lifecycle));
    if (own.isPresent()) {
      lifecycle.startSaving(
          found -> saved(worker).open(services.scheduler(), () -> upTo(maxDiskDelay), found));
    }
    var _ = lifecycle.addHealthCheck(true);
    var _ =
        services
            .membership()
            .onChange(view -> {
              boolean isNew = view.self().incarnation() != replica.changes().writer();
              if (isNew || !view.joined()) {
                lifecycle.stopReplication();
              }
              if (isNew && view.joined()) {
                lifecycle.startReplication((pending, _) ->
                    new SimulatedStore(replica, disk(worker), () -> upTo(maxDiskDelay), pending));
              }
            });
  }

  /** Starts another worker, and returns its number. */
  public int add() {
    int worker = cluster.nodes().size();
    cluster.addWorker().setClockAhead(clocksAhead);
    start(worker);
    return worker;
  }

  public void kill(int worker) {
    runs.remove(worker);
    node(worker).kill();
  }

  /** Lets a worker hand its state over, and completes when it has left. */
  public CompletableFuture<Void> stop(int worker) {
    Run run = run(worker);
    return run.lifecycle()
        .handOver()
        .thenRunAsync(
            () -> {
              run.lifecycle().close();
              runs.remove(worker);
              node(worker).shutDown();
            },
            run.replica().executor())
        .toCompletableFuture();
  }

  /** Begins a change that is too large for the log, which drops those that are sealed with it. */
  public static void writeOversized(Replica replica) {
    var name = new Replica.Location("oversized", false);
    var value = new EncodedValue(new byte[16_000]);
    var _ =
        replica.update(
            name,
            Consistency.local(),
            Optional.empty(),
            builder -> {
              for (int i = 0; i <= PeerWire.PART_BYTES / value.size(); i++) {
                builder.put(
                    new EntryKey(name.name(), 4, new EncodedValue(new byte[] {(byte) i})), value);
              }
              return true;
            },
            _ -> {});
  }

  /** Moves all clocks forward without running a timer, and returns the new time. */
  public long advance(long millis) {
    clocksAhead = clocksAhead.plusMillis(millis);
    cluster.nodes().forEach(each -> each.setClockAhead(clocksAhead));
    return get(running().getFirst()).nowMillis();
  }

  /** Lets time pass until a condition holds, and fails after three minutes. */
  public void await(String what, BooleanSupplier condition) {
    Duration deadline = cluster.now().plus(MAX_WAIT);
    while (!condition.getAsBoolean()) {
      assertThat(cluster.now()).as("the time until " + what).isLessThan(deadline);
      cluster.advance(Duration.ofMillis(200));
    }
  }

  /** Lets time pass until no request has been served for 100 ms. */
  public void settle() {
    long before;
    do {
      before = served;
      cluster.advance(Duration.ofMillis(100));
    } while (served != before);
  }

  /** Tests if all running workers have started, and have the same entries. */
  public boolean haveConverged() {
    List<BucketSlot> first = get(running().getFirst()).slots();
    return runs.values().stream()
        .allMatch(run ->
            run.lifecycle().learned().toCompletableFuture().isDone()
                && run.replica().slots().stream()
                    .allMatch(slot ->
                        haveSameEntries(slot.bucket(), first.get(slot.id().ordinal()).bucket())));
  }

  /** Contexts may differ in the unused dots of earlier runs, which no delta carries. */
  private static boolean haveSameEntries(Bucket one, Bucket other) {
    return one.equals(other)
        || one.withContext(other.context()).equals(other.withContext(one.context()));
  }

  /** Tests if a real worker would leave its repairs to Pekko's gossip. */
  public boolean fitsGossip(int worker) {
    return BucketStore.fitsGossip(get(worker));
  }

  /** Makes a worker repair its replica from all others. */
  public void repair(int worker) {
    lifecycle(worker).exchange().ifPresent(each -> cluster.await(each.repairAll()));
  }

  /** Merges all buckets of one worker into those of another, as Pekko's replicator does. */
  void gossip(int from, int to) {
    for (BucketSlot slot : get(from).slots()) {
      get(to).slots().get(slot.id().ordinal()).joinFromStore(slot.bucket());
    }
  }

  /** Repairs all replicas until they are equal. */
  public void converge() {
    await(
        "the replicas are equal",
        () -> {
          running().forEach(this::repair);
          return haveConverged();
        });
  }

  /**
   * Refuses the stream of changes, so that a change spreads only by its consistency or by a repair.
   *
   * @param connected tests if the other requests of one worker to another are served
   */
  public void withholdChanges(BiPredicate<Integer, Integer> connected) {
    intercept(each ->
        each.refuseIf(
            each.request() instanceof PeerRequest.Changes
                || !connected.test(each.from(), each.to())));
  }

  void intercept(Function<Arrival, CompletionStage<ReplicaReply>> next) {
    interceptor = next;
  }

  /** Passes the requests to one worker through the interceptor. */
  private final class InterceptedPeers implements Peers {
    private final int worker;

    InterceptedPeers(int worker) {
      this.worker = worker;
    }

    @Override
    @SuppressWarnings("unchecked") // The only protocol is that of PeerService.
    public <Q, R> PeerClient<Q, R> register(
        PeerProtocol<Q, R> protocol, PeerHandler<Q, R> handler) {
      var service = (PeerService) handler;
      return (PeerClient<Q, R>)
          node(worker)
              .services()
              .peers()
              .register(
                  PeerWire.PROTOCOL,
                  (from, request) ->
                      interceptor.apply(
                          new Arrival(
                              numberOf(from),
                              worker,
                              request,
                              () -> {
                                served++;
                                return service.onRequest(from, request);
                              })));
    }

    private int numberOf(PeerId peer) {
      return cluster.nodes().stream().map(SimulatedNode::id).toList().indexOf(peer.id());
    }
  }
}
