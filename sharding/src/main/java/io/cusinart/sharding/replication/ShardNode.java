package io.cusinart.sharding.replication;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.client.ReplicaReads;
import io.cusinart.sharding.internal.client.ShardClient;
import io.cusinart.sharding.internal.client.ShardRouter;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberRegistry;
import io.cusinart.sharding.internal.directory.MemberReport.Availability;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.StoreCensus;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.directory.VersionGate;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaContext;
import io.cusinart.sharding.internal.replica.ReplicaHost;
import io.cusinart.sharding.internal.replica.ReplicaMessage;
import io.cusinart.sharding.internal.storage.ReplicaDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The parts of one service's shards on this node, and the timer that drives them. Thread-safe. */
final class ShardNode {

  private static final Logger LOG = LoggerFactory.getLogger(ShardNode.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);

  /** Interval of ticks and steps for {@link #QUICK_PERIOD} after any change. */
  private static final Duration QUICK_TICK = Duration.ofMillis(40);

  private static final Duration QUICK_PERIOD = Duration.ofSeconds(1);

  /**
   * Time after the start in which a node without shards takes quick steps to found or find them.
   */
  private static final Duration FOUNDING_PERIOD = Duration.ofSeconds(2);

  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);

  private final KernelServices node;
  private final ReplicaContext context;
  private final TableAgreement agreement;
  private final VersionGate versions;
  private final MemberRegistry registry;
  private final MemberDirectory directory;
  private final ShardAssignment assignment;
  private final LocalReplicas replicas;
  private final ShardRouter router;
  private final ReplicaReads reads;
  private final ShardKeeper keeper;
  private final ShardInspector inspector;
  private final ShardRecovery recovery;
  private final Optional<AutomaticRecovery> automatic;
  private final ShardHandover handover;
  private final NewDiskWarning newDisk;
  private final CatchUp catchUp;
  private final EmptyStore emptyStore;
  private final DiskShortages shortages;
  private final List<ShardClient> clients;
  private final CompletableFuture<Optional<Succession>> replaced = new CompletableFuture<>();
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile long changedNanos;
  private volatile boolean leaving;
  private volatile boolean closed;

  // The following fields are used by the timer only, whose runs follow each other.
  private final StepPacer pacer = new StepPacer();
  private long startedNanos;
  private long probedNanos;
  private long stayedNanos;

  /**
   * Reads what the node knows of the members. Blocks.
   *
   * @param store the store to join, if this node's own has given way to it
   */
  ShardNode(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines,
      int version,
      Optional<ShardTable> store) {
    this.node = node;
    var disk = new ReplicaDisk(node, name);
    this.context =
        new ReplicaContext(
            name,
            settings,
            disk,
            ReplicaHost.of(node),
            node.scheduler(),
            node.metrics(),
            new ReplicaNetwork(),
            this::onChange);
    this.agreement = new TableAgreement(node, settings.space(), disk.logs());
    store.ifPresent(agreement::adopt);
    this.versions =
        new VersionGate(name, disk.logs(), node.scheduler(), settings.timeout(), version);
    this.registry = new MemberRegistry(disk, versions, node.scheduler().currentTimeMillis());
    this.directory = new MemberDirectory(node, name, agreement, registry, this::onChange);
    this.assignment = new ShardAssignment(directory, settings);
    this.replicas = new LocalReplicas(context, agreement, machines);
    this.inspector = new ShardInspector(context, directory, assignment, replicas);
    this.recovery = new ShardRecovery(context, directory, inspector, replicas);
    this.automatic =
        disk.isVolatile() && AutomaticRecovery.SERVICES.contains(name)
            ? Optional.of(
                new AutomaticRecovery(node, agreement, registry, directory, inspector, replicas))
            : Optional.empty();
    this.router = new ShardRouter(context, agreement, registry, directory, replicas);
    this.reads = new ReplicaReads(name, router, directory, replicas);
    var checks = new RemovalChecks(reads, replicas, assignment, node.scheduler(), this::onChange);
    this.keeper = new ShardKeeper(directory, assignment, replicas, checks);
    this.handover = new ShardHandover(context, agreement, directory, assignment, inspector, checks);
    this.catchUp =
        new CatchUp(settings.space().shards(), directory, assignment, inspector, replicas, router);
    this.emptyStore = new EmptyStore(agreement, directory, router, node.scheduler().nanoTime());
    this.newDisk = new NewDiskWarning(context, agreement, directory);
    this.shortages = new DiskShortages(directory);
    this.clients =
        IntStream.range(0, settings.space().shards())
            .mapToObj(shard -> new ShardClient(shard, router, node.scheduler(), settings.timeout()))
            .toList();
  }

  /** Opens the replicas that are on the disk, and takes part in their groups. Blocks. */
  void start(boolean droppedData) {
    Optional<RuntimeFailure> wrong = router.findWrongSetting();
    if (wrong.isPresent()) {
      var _ = stop();
      throw wrong.get();
    }
    registrations.add(node.addHealthCheck(inspector.checkName(), this::findIssue));
    registrations.add(node.beforeRemoval(handover));
    automatic.ifPresent(each -> registrations.add(each.reportLosses(context.name(), droppedData)));
    if (context.disk().isVolatile() && node instanceof ActorAccess access) {
      registrations.add(access.delayLeaving(this::continueLeaving));
    }
    replicas.openStored();
    registrations.add(router.register(node.peers()));
    registrations.add(reads.register(node.peers()));
    registrations.add(
        new ShardCommands(inspector, recovery).register(node.admin(), context.name()));
    registrations.add(node.membership().onChange(this::onMembership));
    registrations.add(
        new ShardRestartGuard(
                node.membership().now().self().id(), inspector::describeAll, catchUp::findDelay)
            .addTo(node));
    registrations.add(node.membership().beforeResize(inspector::consentToResize));
    registrations.add(
        node.beforeLeaving(() -> {
          leaving = true;
          close();
        }));
    startedNanos = node.scheduler().nanoTime();
    probedNanos = startedNanos;
    tick();
  }

  /**
   * Returns a stage that completes when this object has stopped to give way to another store, and
   * must be replaced. Its value is that store, or empty if this node keeps its own after all.
   */
  CompletionStage<Optional<Succession>> whenReplaced() {
    return replaced;
  }

  private Optional<HealthIssue> findIssue() {
    Optional<HealthIssue> issue =
        automatic
            .flatMap(AutomaticRecovery::findOutage)
            .or(() -> inspector.findIssue(catchUp.findDelay()));
    return issue
        .filter(HealthIssue::blocking)
        .or(() ->
            replicas.findFileProblem().map(text -> HealthIssue.warns(inspector.checkName(), text)))
        .or(() -> issue);
  }

  private final class ReplicaNetwork implements ReplicaContext.Network {

    @Override
    public void send(long to, ShardRequest.Raft message) {
      router.sendRaft(to, message);
    }

    @Override
    public CompletionStage<byte[]> fetch(long from, ReadRequest.Fetch part) {
      return reads.fetch(from, part);
    }
  }

  ReplicaReads reads() {
    return reads;
  }

  VersionGate versions() {
    return versions;
  }

  DiskShortages shortages() {
    return shortages;
  }

  boolean lacksQuorum(int shard) {
    return inspector.lacksQuorum(shard);
  }

  ShardClient clientOf(int shard) {
    return clients.get(shard);
  }

  /** Returns the node that leads a shard, if it is known and there. */
  Optional<NodeId> leaderOf(int shard) {
    return nodeOf(inspector.groupOf(shard).leader());
  }

  Optional<NodeId> firstOwnerOf(int shard) {
    return assignment.ownersOf(shard).stream().findFirst().flatMap(this::nodeOf);
  }

  private Optional<NodeId> nodeOf(long member) {
    return Optional.ofNullable(
            member == directory.self() ? node.membership().now().self() : directory.peerOf(member))
        .map(PeerId::id);
  }

  private void onChange() {
    changedNanos = node.scheduler().nanoTime();
  }

  private void onMembership(MembershipView view) {
    onChange();
    assignment.noteDraining(view);
    if (view.nodes().stream()
        .anyMatch(
            each -> each.state() == NodeState.DRAINING && PeerId.of(each).equals(view.self()))) {
      leaving = true;
    }
    keeper.replaceDeadLeaders(view);
  }

  private void tick() {
    if (closed) {
      return;
    }
    long now = node.scheduler().nanoTime();
    boolean quick = closing.get() || now - changedNanos < QUICK_PERIOD.toNanos();
    try {
      if (quick || !context.host().sendsTicks()) {
        replicas.all().forEach(each -> each.tell(ReplicaMessage.Signal.TICK));
      }
      clients.forEach(each -> each.tick(now));
      boolean regular = probeDiskIfDue(now);
      if (regular
          || closing.get()
          || (quick && pacer.mayStep(now))
          || LocalCondition.hasCrossedReserve(context.disk(), directory)) {
        takeStep(now, regular);
        pacer.onStep(now, node.scheduler().nanoTime());
      }
      shortages.update();
    } catch (RuntimeException failed) {
      if (!closed) {
        LOG.warn(
            "A step of the shards of [{}] failed and will be repeated", context.name(), failed);
      }
    } finally {
      var _ = node.scheduler().after(quick ? QUICK_TICK : TICK, this::tick);
    }
  }

  private boolean probeDiskIfDue(long now) {
    if (now - probedNanos < STEP_INTERVAL.toNanos()) {
      return false;
    }
    probedNanos = now;
    if (context.disk().probe() && !context.disk().isVolatile()) {
      registry.advanceGeneration(node.scheduler().currentTimeMillis());
    }
    return true;
  }

  private void takeStep(long now, boolean regular) {
    MembershipView view = node.membership().now();
    PartitionTable before = registry.table();
    registry.merge(
        shard -> replicas.statusOf(shard).committedRow().orElse(PartitionTable.Row.UNKNOWN));
    if (!before.equals(registry.table())) {
      onChange();
    }
    directory.setAvailability(availability());
    updateCondition(regular);
    versions.update(directory.self(), registry.table(), directory.members());
    automatic
        .flatMap(each -> each.update(view, now, regular))
        .ifPresent(store -> giveWayTo(store, true));
    if (closed) {
      return;
    }
    directory.exchange(view);
    Optional<ShardTable> first = agreement.agreed();
    if (first.isPresent() && view.joined() && router.findWrongSetting().isEmpty()) {
      keepShards(view, first.get().space(), now);
    } else if (closing.get()) {
      handedOver.complete(null);
    }
    if (context.disk().failure().isEmpty()) {
      registry.save();
    }
    catchUp.update(now);
    emptyStore.update(view, now).ifPresent(store -> giveWayTo(store, false));
    if (first.isEmpty() && now - startedNanos < FOUNDING_PERIOD.toNanos()) {
      onChange();
    }
  }

  /** Sizes change with most writes, so they are reported only in the regular steps. */
  private void updateCondition(boolean regular) {
    MemberCondition measured =
        LocalCondition.measure(
            isRemoving(),
            node.maxHeapBytes(),
            context.disk(),
            directory,
            replicas,
            reads.fetchedBytes());
    if (regular
        || directory.conditionOf(directory.self()).filter(measured::differsOnlyInSizes).isEmpty()) {
      directory.setCondition(measured);
    }
  }

  private void giveWayTo(ShardTable store, boolean lost) {
    if (leaving || handover.isRemoving() || closing.getAndSet(true)) {
      return;
    }
    LOG.atLevel(lost ? Level.WARN : Level.INFO)
        .log(
            "The store of [{}] on this node {}, and gives way to store [{}] of the other nodes",
            context.name(),
            lost ? "is the later or the smaller one, drops its data" : "is empty",
            StoreCensus.nameOf(store));
    var _ =
        stop()
            .thenApplyAsync(
                _ -> Optional.of(new Succession(store, lost)).filter(_ -> lost || deleteIfEmpty()),
                node.scheduler()::execute)
            .whenComplete((next, failed) -> {
              if (failed == null) {
                replaced.complete(next);
              } else {
                replaced.completeExceptionally(failed);
              }
            });
  }

  /** Checks the stopped replicas again, since a command may have been accepted before the fence. */
  private boolean deleteIfEmpty() {
    boolean empty = replicas.all().stream().allMatch(each -> each.stateBytes() == 0);
    if (empty) {
      EmptyStore.deleteLogs(context.disk().logs());
    }
    return empty;
  }

  /** A member without a disk never returns, so every stop is a removal. */
  private boolean isRemoving() {
    return handover.isRemoving() || (context.disk().isVolatile() && (leaving || closing.get()));
  }

  private boolean handsOverAll() {
    return context.disk().isVolatile()
        && !(node instanceof ActorAccess access && access.isClusterClosing());
  }

  /** Starts the handover of a node without a disk, and returns true until it is complete. */
  private boolean continueLeaving() {
    leaving = true;
    onChange();
    return handsOverAll() && handover.isPending(node.membership().now(), automatic.isPresent());
  }

  private Availability availability() {
    if (leaving || isRemoving()) {
      return Availability.LEAVING;
    }
    boolean impaired =
        closing.get()
            || context.disk().failure().isPresent()
            || context.disk().isSlow()
            || !replicas.hasSpace()
            || router.findWrongSetting().isPresent();
    return impaired ? Availability.IMPAIRED : Availability.SERVING;
  }

  private void keepShards(MembershipView view, HashSpace space, long now) {
    assignment.update(view, space, now);
    newDisk.logOnce();
    replicas.reconcile();
    keeper.takeSteps(space, now);
    keeper.replaceDeadLeaders(view); // Again, since a last message may follow the news of a death.
    if (context.disk().isVolatile() && automatic.isEmpty() && directory.isWorker()) {
      recovery.recoverVolatile(now);
    }
    if (!leaving && !closing.get()) {
      stayedNanos = now;
    } else if (!assignment.serving().contains(directory.self())
        && (isHandedOver(space) || now - stayedNanos > HANDOVER_TIMEOUT.toNanos())) {
      handedOver.complete(null);
    }
  }

  private boolean isHandedOver(HashSpace space) {
    return handsOverAll() ? !continueLeaving() : keeper.isHandedOver(space);
  }

  /** Hands over what others can take, and stops. Blocks. */
  void close() {
    if (closing.getAndSet(true)) {
      return;
    }
    directory.setAvailability(availability());
    Optional<PeerId> other =
        assignment.serving().stream()
            .flatMap(each -> Stream.ofNullable(directory.peerOf(each)))
            .findFirst();
    if (other.isEmpty() && handsOverAll() && continueLeaving()) {
      other = node.membership().now().others().stream().findFirst();
    }
    if (other.isPresent() && directory.isWorker() && node.membership().now().joined()) {
      // Derived from a call, so that a simulated node waits in simulated time.
      awaitStop(
          directory
              .call(other.get())
              .exceptionally(_ -> null)
              .thenCompose(_ -> handedOver)
              .thenCompose(_ -> stop()));
    }
    var _ = stop();
  }

  private void awaitStop(CompletionStage<Void> stopped) {
    try {
      stopped.toCompletableFuture().get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn(
          "The shards of [{}] stop without a hand-over: {}", context.name(), failed.toString());
    }
  }

  private CompletionStage<Void> stop() {
    if (closed) {
      return CompletableFuture.completedStage(null);
    }
    closed = true;
    registrations.forEach(Registration::close);
    clients.forEach(ShardClient::close);
    directory.close();
    versions.close();
    context.disk().close();
    return replicas.close();
  }
}
