package io.cusinart.state.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.state.internal.UpgradeGate;
import io.cusinart.state.journal.JournalMetrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.ddata.ReplicatorSettings;

/**
 * Starts and stops replication with each incarnation of the node. Changes made between incarnations
 * are merged by the next one. Thread-safe.
 */
public final class ReplicationLifecycle implements IncarnationListener, AutoCloseable {

  private static final String WORKERS = "cusinart-worker";

  private static final String HEALTH_CHECK = "replication";
  private static final String REPLICATOR = "pekko.cluster.distributed-data";

  private final Replica replica;
  private final ActorAccess node;
  private final Membership membership;
  private final Metrics metrics;
  private final PeerClient<PeerRequest, ReplicaReply> peers;
  private final BooleanSupplier isNodeClosed;
  private final StateSettings settings;
  private final Optional<Path> folder;
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final KernelServices services;
  private final UpgradeGate versions;
  private final InitialFetch initialFetch;
  private final RemovalNotice removal = new RemovalNotice();
  private final Registration removalRegistration;
  private final Registration restartRegistration;
  private final AtomicReference<Optional<Participation>> current =
      new AtomicReference<>(Optional.empty());

  /** The parts that replicate state during one incarnation. */
  private record Participation(
      ClusterPropagator propagator, ChangeExchange exchange, Registration listening) {

    void close() {
      listening.close();
      exchange.close();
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
    this.services = node;
    this.versions = UpgradeGate.of(node);
    this.initialFetch = new InitialFetch(replica, membership, this::exchange);
    this.peers =
        protocols.register(
            PeerWire.PROTOCOL,
            new PeerService(
                replica,
                () -> current.get().isPresent(),
                sender -> exchange().flatMap(each -> each.link(sender))));
    this.removalRegistration = node.beforeRemoval(removal);
    this.restartRegistration = new StateRestartGuard(membership, this::hasCaughtUp).addTo(node);
  }

  private boolean hasCaughtUp() {
    return initialFetch.isDone()
        && exchange().flatMap(each -> each.findLag(System.nanoTime())).isEmpty();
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
    JournalMetrics journal = JournalMetrics.of(node.actors());
    journal.reportTo(metrics);
    replica.setDiskRejection(() -> findDiskRejection(journal));
    Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();
    ActorRef<StateSynchronizer.Command> actor =
        node.actors()
            .systemActorOf(
                StateSynchronizer.create(
                    new StateSynchronizer.Parameters(
                        replica, replicatorSettings(), pending, this::mayGossip)),
                StateSynchronizer.NAME,
                Props.empty());
    var replicas = new PeerReplicaClient(membership, peers, versions::supports);
    var propagator =
        new ClusterPropagator(replica, actor::tell, replicas::ask, this::quorum, pending);
    var exchange =
        new ChangeExchange(replica, membership.now().self().incarnation(), this::replicaOf);
    Registration listening =
        membership.onChange(view -> {
          exchange.onMembershipChanged(view);
          Thread.ofVirtual().start(propagator::onMembershipChanged);
        });
    current.set(Optional.of(new Participation(propagator, exchange, listening)));
    replica.attachPropagator(propagator);
    exchange.start();
    exchange.compareAtIntervals(settings.gossipInterval());
    if (!started.getAndSet(true)) {
      initialFetch.start(exchange, enough());
      // A call for a large collection needs all buckets, and fails if it waits too long.
      node.delayTasks(initialFetch.transferred());
      new ReplicaSweeper(replica, settings.maxClockSkew()).runAtIntervals(services, this::exchange);
    } else {
      replica.log().addGap();
      var _ = exchange.repairAll();
    }
  }

  /** Clients and tasks turn to another worker after this failure. */
  private Optional<RuntimeException> findDiskRejection(JournalMetrics journal) {
    return journal
        .findRefusal(() -> !membership.now().trustedOthers().isEmpty())
        .map(why ->
            new RuntimeFailure.Unavailable(
                "node %s cannot store durable state, and nothing was changed: %s"
                    .formatted(membership.now().self().id(), why),
                Duration.ofSeconds(1)));
  }

  private PeerReplica replicaOf(PeerId peer) {
    return new PeerReplica(
        peer,
        versions.supports(peer),
        request -> peers.call(peer, request, ClusterPropagator.LISTING_TIMEOUT));
  }

  private Optional<ChangeExchange> exchange() {
    return current.get().map(Participation::exchange);
  }

  /** Workers of an earlier release send large changes only by gossip. */
  private boolean mayGossip() {
    return !membership.now().others().stream().allMatch(versions::supports)
        || (initialFetch.isDone() && StateSynchronizer.fitsGossip(replica));
  }

  private Consistency enough() {
    return membership.now().expectedWorkers() > 0 ? StateTransfer.MAJORITY : StateTransfer.ALL;
  }

  /**
   * Adds the health check of replication to the node.
   *
   * @param delaysReadiness true if the node is not ready before it has fetched the state
   */
  public Registration addHealthCheck(boolean delaysReadiness) {
    return services.addHealthCheck(
        HEALTH_CHECK,
        () -> {
          Optional<String> lag = exchange().flatMap(each -> each.findLag(System.nanoTime()));
          return delaysReadiness && !initialFetch.isDone()
              ? Optional.of(
                  HealthIssue.blocks(
                      HEALTH_CHECK, lag.orElse("this node is still fetching the replicated state")))
              : lag.map(text -> HealthIssue.warns(HEALTH_CHECK, text));
        });
  }

  /** Completes when this node has fetched the state that a majority had when it started. */
  public CompletionStage<Void> learned() {
    return initialFetch.learned();
  }

  /**
   * Fetches all buckets from a majority, so that this node has every write that a majority has
   * confirmed. After all workers have done so, such a write is in every majority of any size.
   *
   * <p>The transfer ends early if the members are no majority: the size is then about to follow
   * workers that were removed for good, and they have sent their changes when they left.
   */
  public CompletionStage<Void> catchUp() {
    Consistency enough = enough();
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
   * Closes the replica, hands its state over to the other workers, and stops replication. Blocks
   * for less than 5 s; an interrupt ends the wait.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      replica.close();
      if (folder.isEmpty() || (removal.isGiven() && ReplicaId.forget(folder.get()))) {
        replica.retired().includeOwn();
      }
      exchange()
          .ifPresent(each -> new StateHandover(replica, each.trusted(), each::isStarting).run());
    }
    removalRegistration.close();
    restartRegistration.close();
    stopReplication();
    peers.close();
  }
}
