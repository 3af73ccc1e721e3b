package io.cusinart.state.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.journal.JournalMetrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.ddata.ReplicatorSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops replication with each incarnation of the node. Changes made between incarnations
 * are merged by the next one. Thread-safe.
 */
public final class ReplicationLifecycle implements IncarnationListener, AutoCloseable {

  private static final String WORKERS = "cusinart-worker";

  /**
   * Time that a starting node waits for a majority before it serves the state from its own disk.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  /** Maximum gossip interval at which Pekko's replicator sends deltas often enough. */
  private static final Duration MAX_UNPUSHED_INTERVAL = Duration.ofSeconds(1);

  private static final Duration MIN_PROPAGATION_TIME = Duration.ofSeconds(5);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicationLifecycle.class);
  private static final String REPLICATOR = "pekko.cluster.distributed-data";

  private final Replica replica;
  private final ActorAccess node;
  private final Membership membership;
  private final Metrics metrics;
  private final PeerClient<ReplicaRequest, ReplicaReply> peers;
  private final BooleanSupplier isNodeClosed;
  private final StateSettings settings;
  private final Optional<Path> folder;
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Void> learned = new CompletableFuture<>();
  private final AtomicReference<Optional<Participation>> current =
      new AtomicReference<>(Optional.empty());

  /** The parts that replicate state during one incarnation. */
  private record Participation(ClusterPropagator propagator, Registration listening) {

    void close() {
      listening.close();
      propagator.close();
    }
  }

  private volatile Optional<RuntimeException> startFailure = Optional.empty();

  /**
   * Creates the lifecycle of a replica, and serves the requests of others from the first
   * incarnation on.
   *
   * @param isNodeClosed tells whether the incarnation that ends is the last one
   * @param folder directory for durable names; empty if there is none
   * @throws IllegalStateException if the node has replicated state already
   */
  public ReplicationLifecycle(
      Replica replica,
      KernelServices node,
      BooleanSupplier isNodeClosed,
      StateSettings settings,
      Optional<Path> folder) {
    this(replica, node, node.peers(), isNodeClosed, settings, folder);
  }

  /** Creates a lifecycle that registers its protocol with the given object. */
  public ReplicationLifecycle(
      Replica replica,
      KernelServices node,
      Peers protocols,
      BooleanSupplier isNodeClosed,
      StateSettings settings,
      Optional<Path> folder) {
    this.replica = replica;
    this.node = ActorAccess.of(node);
    this.membership = node.membership();
    this.metrics = node.metrics();
    this.isNodeClosed = isNodeClosed;
    this.settings = settings;
    this.folder = folder;
    this.peers =
        protocols.register(
            PeerWire.PROTOCOL, new PeerService(replica, () -> current.get().isPresent()));
  }

  /** Returns the protocol between the replicas. */
  public static PeerProtocol<?, ?> protocol() {
    return PeerWire.PROTOCOL;
  }

  /** Returns the exception of the last failed start; empty if none has failed. */
  public Optional<RuntimeException> startFailure() {
    return startFailure;
  }

  @Override
  public void began(NodeInfo self) {
    try {
      startReplication();
    } catch (RuntimeException failed) {
      startFailure = Optional.of(failed);
      throw failed;
    }
  }

  private void startReplication() {
    JournalMetrics.of(node.actors()).reportTo(metrics);
    Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();
    ActorRef<StateSynchronizer.Command> actor =
        node.actors()
            .systemActorOf(
                StateSynchronizer.create(
                    new StateSynchronizer.Parameters(
                        replica,
                        replicatorSettings(),
                        pending,
                        settings.maxClockSkew(),
                        this::push)),
                StateSynchronizer.NAME,
                Props.empty());
    var replicas = new PeerReplicaClient(membership, peers);
    var propagator =
        new ClusterPropagator(replica, actor::tell, replicas::ask, this::quorum, pending);
    Registration listening =
        membership.onChange(_ -> Thread.ofVirtual().start(propagator::onMembershipChanged));
    current.set(Optional.of(new Participation(propagator, listening)));
    replica.attachPropagator(propagator);
    fetchState();
  }

  /**
   * Sends a delta to all workers if gossip is rare. The replicator's own deltas do not suffice:
   * after one that a starting node has missed, that node drops all further ones until the next
   * gossip.
   */
  private void push(BucketSlot slot, Bucket delta) {
    if (isPushing()) {
      var _ = peers.broadcast(new ReplicaRequest(slot.id().ordinal(), BucketWire.bytes(delta)));
    }
  }

  private void fetchState() {
    Consistency enough =
        membership.now().expectedWorkers() > 0 ? StateTransfer.MAJORITY : StateTransfer.ALL;
    if (!started.getAndSet(true)) {
      fetchAll(enough);
    } else if (isPushing()) {
      // Fetches the buckets once more, because with a long gossip interval the changes that others
      // made in the meantime would arrive late.
      var _ = new StateTransfer(replica, enough, _ -> {}, closed::get).start(replica.slots());
    }
  }

  private void fetchAll(Consistency enough) {
    var all = new StateTransfer(replica, enough, replica::open, closed::get);
    replica.setPriorityFetcher(all::fetchNow);
    all.start(replica.slots())
        .thenRun(() -> {
          learned.complete(null);
          // Without a configured size it is unknown whether all workers have replied.
          if (enough.equals(StateTransfer.MAJORITY)) {
            new StateTransfer(replica, StateTransfer.ALL, replica::adoptEarlierRuns, closed::get)
                .start(replica.slotsOfEarlierRuns());
          }
        });
    CompletableFuture.delayedExecutor(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> replica.slots().forEach(this::openWithoutMajority));
  }

  /**
   * Returns whether the replicator alone would send deltas too rarely, so that they must be pushed.
   */
  private boolean isPushing() {
    return settings.gossipInterval().compareTo(MAX_UNPUSHED_INTERVAL) > 0;
  }

  /**
   * Opens a bucket with only the content of this node's disk, because no majority can be reached.
   */
  private void openWithoutMajority(BucketSlot slot) {
    var _ = slot.loaded().thenRun(() -> replica.open(slot));
  }

  /** Completes when this node has fetched the state that a majority had when it started. */
  public CompletionStage<Void> learned() {
    return learned.minimalCompletionStage();
  }

  /**
   * Fetches all buckets from a majority, so that this node has every write that a majority has
   * confirmed. After all workers have done so, such a write is in every majority of any size.
   *
   * <p>The transfer ends early if the members are no majority: the size is then about to follow
   * workers that were removed for good, and they have sent their changes when they left.
   */
  public CompletionStage<Void> catchUp() {
    Consistency enough =
        membership.now().expectedWorkers() > 0 ? StateTransfer.MAJORITY : StateTransfer.ALL;
    BooleanSupplier futile =
        () -> closed.get() || membership.now().others().size() + 1 < quorum().majority();
    return CompletableFuture.supplyAsync(
            () -> new StateTransfer(replica, enough, _ -> {}, futile),
            CoarseTimer.ON_VIRTUAL_THREADS)
        .thenCompose(transfer -> transfer.start(replica.slots()));
  }

  private Quorum quorum() {
    MembershipView view = membership.now();
    int size = view.expectedWorkers();
    // Nodes are counted by name, because a restarted one may be listed twice for a while, this node
    // included.
    long members =
        Stream.concat(Stream.of(view.self()), view.others().stream())
            .map(PeerId::id)
            .distinct()
            .count();
    return new Quorum(size == 0 ? 0 : Math.max(size, (int) members), trustedWorkers(view));
  }

  private static int trustedWorkers(MembershipView view) {
    return view.trustedOthers().size() + (view.joined() ? 1 : 0);
  }

  private ReplicatorSettings replicatorSettings() {
    Config pekkoConfig = node.actors().settings().config().getConfig(REPLICATOR);
    Map<String, Object> durability =
        settings.store().isEmpty()
            ? Map.of("durable.keys", Set.of())
            : Map.of(
                "durable.keys", Set.of(BucketId.DURABLE_PREFIX + "*"),
                "durable.store-actor-class", settings.store(),
                "durable.folder", folder.map(Path::toString).orElse(""));
    return ReplicatorSettings.apply(
        ConfigFactory.parseMap(
                Map.of(
                    "role",
                    WORKERS,
                    "gossip-interval",
                    settings.gossipInterval(),
                    "notify-subscribers-interval",
                    "200ms",
                    "max-delta-elements",
                    2 * BucketId.COUNT,
                    "delta-crdt.enabled",
                    true,
                    "log-data-size-exceeding",
                    "off"))
            .withFallback(ConfigFactory.parseMap(durability))
            .withFallback(pekkoConfig));
  }

  @Override
  public void ended(NodeInfo self) {
    stopReplication();
    if (isNodeClosed.getAsBoolean()) {
      replica.close();
    }
  }

  private void stopReplication() {
    current
        .getAndSet(Optional.empty())
        .ifPresent(participation -> {
          replica.detachPropagator();
          participation.close();
        });
  }

  /**
   * Sends recent changes to the other nodes, then stops replication. Blocks for at most 3 s; an
   * interrupt ends the wait.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true) && trustedWorkers(membership.now()) > 1) {
      current
          .get()
          .ifPresent(participation -> await(participation.propagator().flush(propagationTime())));
    }
    stopReplication();
    peers.close();
  }

  /**
   * Returns the time after which all nodes have a change with near certainty: enough for sending it
   * and for a few rounds of gossip.
   */
  private Duration propagationTime() {
    Duration rounds = settings.gossipInterval().multipliedBy(3);
    return rounds.compareTo(MIN_PROPAGATION_TIME) > 0 ? rounds : MIN_PROPAGATION_TIME;
  }

  private static void await(CompletableFuture<Void> flushed) {
    try {
      flushed.get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException unconfirmed) {
      LOG.warn(
          "The latest changes made on this node may be lost: no other node has confirmed them [{}]",
          unconfirmed.toString());
    }
  }
}
