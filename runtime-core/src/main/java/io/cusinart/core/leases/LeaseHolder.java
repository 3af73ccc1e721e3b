package io.cusinart.core.leases;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.leases.LeaseMessage.Granted;
import io.cusinart.core.leases.LeaseMessage.Leaving;
import io.cusinart.core.leases.LeaseMessage.OpenStream;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Renew;
import io.cusinart.core.leases.LeaseMessage.Renewed;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolPolicy;
import io.cusinart.core.support.NodeVersion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for one incarnation of a thin client: it gets a lease at the seeds, keeps a stream to
 * every worker, and ends when the cluster has ended the lease or cannot be reached. Not
 * thread-safe.
 */
final class LeaseHolder {
  /** The interval at which {@link #tick} must be called. */
  static final Duration TICK = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(LeaseHolder.class);

  /** The time for which the start waits for further workers, once it has a view. */
  private static final Duration START_PATIENCE = Duration.ofSeconds(3);

  /** The time for a worker to grant or refuse the lease, including that for the connection. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  /** The time for which an attempt at a seed stands in for one at the worker with its address. */
  private static final Duration SEED_PATIENCE = Duration.ofSeconds(1);

  /** The effects of a holder. None may block or call the holder before it returns. */
  interface Actions {
    /** Looks up the seeds, and then calls {@link #onSeeds}. */
    void resolveSeeds();

    /** Opens a stream, and then calls {@link ClientStream#onOpened} or {@link #onClosed}. */
    void connect(ClientStream stream, Request request);

    /** Opens the connection that a worker has asked for. */
    void openReverse(NodeInfo worker, long token);

    void onFacts(List<Fact> facts);

    /** Called once, when the client can work. */
    void onListed();

    /** Called instead of {@link #onListed}. */
    void onStartFailed(RuntimeException failure);

    /** Called at most once after {@link #onListed}, when the lease is lost. */
    void onLost(String reason);
  }

  private enum Phase {
    STARTING,
    LISTED,
    ENDED
  }

  private final LeaseClient.Candidate candidate;
  private final NodeManager nodes;
  private final boolean debugged;
  private final Actions actions;
  private final RunningClock clock;
  private final ClientView view;
  private final Following following;
  private final SeedRounds seeds;
  private final Set<ClientStream> farewells = new HashSet<>();
  private Phase phase = Phase.STARTING;
  private String cluster;
  private String leader = "";
  private Duration removeAfter = LeaseTimes.RESET_GRACE;
  private long attempts;
  private long heardNanos;
  private long firstViewNanos = -1;

  /** Includes pauses, so that a client that is resumed for a moment renews its lease. */
  private long renewedAtNanos;

  LeaseHolder(
      LeaseClient.Candidate candidate,
      boolean debugged,
      NodeManager nodes,
      LongSupplier nanoTime,
      Actions actions) {
    this.candidate = candidate;
    this.debugged = debugged;
    this.nodes = nodes;
    this.actions = actions;
    this.clock = new RunningClock(nanoTime, TICK);
    this.view = new ClientView(candidate.self().incarnation(), nodes, clock);
    this.following = new Following(nodes);
    this.seeds = new SeedRounds(clock);
    this.cluster = candidate.cluster().orElse("");
    this.renewedAtNanos = clock.nanoTime();
  }

  String cluster() {
    return cluster;
  }

  String leader() {
    return leader;
  }

  boolean hasEnded() {
    return phase == Phase.ENDED;
  }

  /** Returns whether the holder has ended, and each worker has confirmed the goodbye. */
  boolean hasLeft() {
    return hasEnded() && farewells.isEmpty();
  }

  /** Starts a round at the seeds, unless one is in progress. */
  void askSeeds() {
    if (seeds.begin()) {
      actions.resolveSeeds();
    }
  }

  void onSeeds(List<String> addresses) {
    if (!hasEnded()) {
      seeds.onResolved(
          addresses.stream()
              .map(each -> new ClientStream(++attempts, each, null, clock.now()))
              .toList());
      seeds.open().forEach(each -> connect(each, 0));
      decide();
    }
  }

  private void connect(ClientStream stream, long worker) {
    boolean keepsName = candidate.rejoins() || phase == Phase.LISTED;
    actions.connect(
        stream,
        new Request(cluster, worker, stream.attempt(), self(), roles(), debugged, keepsName));
  }

  private NodeInfo self() {
    return candidate.self().withState(NodeState.UP);
  }

  private Set<String> roles() {
    return Set.of(
        candidate.profile().toRole(),
        NodeVersion.ownRole(),
        MemberRoles.ofProtocol(ProtocolPolicy.CURRENT),
        MemberRoles.HEALTH_CALLS);
  }

  private void connectTo(Grantor worker) {
    String address = worker.entry().node().address();
    boolean asked =
        seeds.open().stream()
            .filter(each -> each.address().equals(address))
            .anyMatch(each -> !clock.hasPassed(SEED_PATIENCE, each.startedNanos()));
    if (worker.needsStream() && !asked) {
      var stream = new ClientStream(++attempts, address, worker, clock.now());
      worker.use(stream);
      connect(stream, worker.incarnation());
    }
  }

  /** Renews the lease, reconnects, and checks the deadlines. */
  void tick() {
    if (hasEnded()) {
      return;
    }
    giveUpLateAttempts();
    List<Grantor> workers = view.workers();
    if (clock.nanoTime() - renewedAtNanos
        > LeaseTimes.RENEW_INTERVAL.minus(TICK.dividedBy(2)).toNanos()) {
      renewedAtNanos = clock.nanoTime();
      workers.forEach(each -> each.grantedStream().ifPresent(stream -> stream.send(new Renew())));
    }
    view.suspectSilentWorkers();
    if (following.isCurrent()) {
      view.forgetAbsentWorkers();
    }
    checkDeadlines();
    if (!hasEnded()) {
      view.workers().forEach(this::connectTo);
      if (workers.stream().noneMatch(Grantor::isHeard)) {
        askSeeds();
      }
      decide();
    }
  }

  private void giveUpLateAttempts() {
    Stream<ClientStream> toWorkers =
        view.workers().stream()
            .filter(each -> each.grantedStream().isEmpty())
            .flatMap(each -> each.stream().stream());
    Stream.concat(seeds.open().stream(), toWorkers)
        .filter(each -> clock.hasPassed(ANSWER_TIMEOUT, each.startedNanos()))
        .toList()
        .forEach(each -> onClosed(each, false, "no answer"));
  }

  private void checkDeadlines() {
    if (phase == Phase.STARTING) {
      if (firstViewNanos < 0 && clock.hasPassed(candidate.timeout(), 0)) {
        failStart(seeds.explain());
      }
    } else if (view.workers().isEmpty()) {
      // Without workers there is no lease to lose, and the client waits for new ones.
      heardNanos = clock.now();
    } else if (clock.hasPassed(removeAfter, heardNanos)) {
      Duration limit =
          nodes.debugged().isEmpty() ? removeAfter : LeaseTimes.lengthOf(true, removeAfter);
      if (clock.hasPassed(limit, heardNanos)) {
        lose("no worker has answered for %s s".formatted(limit.toSeconds()));
      }
    }
  }

  /** Handles a message of a worker. */
  void onMessage(ClientStream stream, LeaseMessage message) {
    if (hasEnded() || stream.isClosed()) {
      return;
    }
    switch (message) {
      case Granted granted -> onGranted(stream, granted);
      case Refused refusal -> onRefused(stream, refusal);
      default ->
          stream
              .grantor()
              .filter(each -> each.grantedStream().isPresent())
              .ifPresent(worker -> onHeard(worker, stream, message));
    }
    decide();
  }

  private void onGranted(ClientStream stream, Granted granted) {
    seeds.onGranted(stream);
    boolean sameCluster = cluster.isEmpty() || cluster.equals(granted.cluster());
    Optional<Grantor> answering = sameCluster ? view.introduce(granted.worker()) : Optional.empty();
    boolean superseded =
        answering
            .flatMap(Grantor::grantedStream)
            .filter(each -> each.attempt() > stream.attempt())
            .isPresent();
    if (answering.isEmpty() || superseded) {
      stream.close();
      return;
    }
    cluster = granted.cluster();
    removeAfter = Duration.ofMillis(granted.removeAfterMillis());
    heardNanos = clock.now();
    stream.setGrantor(answering.get());
    answering.get().onGranted(stream);
    view.publish(answering.get());
  }

  private void onRefused(ClientStream stream, Refused refusal) {
    seeds.onRefused(stream, refusal);
    stream.close();
    switch (refusal.cause()) {
      case ENDED -> lose("the workers have not heard it for too long");
      case NAME_TAKEN -> {
        if (phase == Phase.STARTING) {
          failStart(
              new LeaseRefusedException(LeaseRefusedException.Kind.NAME_TAKEN, refusal.reason()));
        }
      }
      case FULL, INVALID -> stream.grantor().ifPresent(each -> warn(each, refusal.reason()));
      case NOT_READY -> {}
    }
    boolean notYet =
        refusal.cause() == Refused.Cause.NOT_READY || refusal.cause() == Refused.Cause.NAME_TAKEN;
    onStreamEnded(stream, notYet);
  }

  private static void warn(Grantor worker, String reason) {
    if (worker.startWarning()) {
      LOG.warn(
          "Worker [{}] gets no tasks from this client: {}", worker.entry().node().id(), reason);
    }
  }

  private void onHeard(Grantor worker, ClientStream stream, LeaseMessage message) {
    heardNanos = clock.now();
    boolean wasSilent = worker.isSilent();
    worker.onHeard();
    if (wasSilent) {
      view.publish(worker);
    }
    switch (message) {
      case Renewed(int suspected, String itsLeader) -> {
        worker.setSuspectedWorkers(suspected);
        leader = following.follows(stream) ? itsLeader : leader;
      }
      case View next when following.accepts(stream, next) -> onView(worker.entry(), next);
      case Facts facts when following.follows(stream) -> {
        following.onFacts(facts.toList());
        actions.onFacts(facts.toList());
      }
      case OpenStream(long token) -> actions.openReverse(worker.entry().node(), token);
      case Leaving _ -> view.remove(worker.incarnation());
      default -> {}
    }
  }

  private void onView(ViewEntry sender, View next) {
    if (next.complete() && view.isOfAnotherCluster(next)) {
      lose("all workers have been replaced");
      return;
    }
    Optional<RuntimeException> obstacle =
        firstViewNanos < 0 ? findObstacle(sender, next) : Optional.empty();
    if (obstacle.isPresent()) {
      failStart(obstacle.get());
      return;
    }
    firstViewNanos = firstViewNanos < 0 ? clock.now() : firstViewNanos;
    leader = next.leader();
    view.apply(next);
    for (Grantor worker : view.workers()) {
      if (!worker.entry().grantsLeases()) {
        warn(
            worker,
            "it grants no leases; turn on its cusinart.transport.enabled, or set cusinart.client.join = true");
      } else if (worker.isAwaited()) {
        connectTo(worker);
      }
    }
  }

  /** Returns why this client cannot hold leases at the workers of its first view. */
  private Optional<RuntimeException> findObstacle(ViewEntry sender, View first) {
    // A view has no order of arrival, but its sender has been admitted.
    List<ViewEntry> workers =
        Stream.concat(Stream.of(sender), first.nodes().stream())
            .filter(each -> each.node().worker())
            .toList();
    return ProtocolPolicy.findObjection(
            new ProtocolPolicy.Peer(self(), ProtocolPolicy.CURRENT),
            workers.stream().flatMap(each -> each.asPeer().stream()).toList())
        .<RuntimeException>map(RuntimeFailure.Invalid::new)
        .or(() ->
            workers.stream()
                .filter(each -> !each.grantsLeases())
                .findAny()
                .map(each ->
                    new LeaseRefusedException(
                        LeaseRefusedException.Kind.NEEDS_MEMBERSHIP,
                        "worker %s grants no leases".formatted(each.node().id()))));
  }

  /**
   * Records that a stream has ended, or could not be opened.
   *
   * @param old whether the peer accepts no lease streams
   */
  void onClosed(ClientStream stream, boolean old, String reason) {
    farewells.remove(stream);
    if (hasEnded() || stream.isClosed()) {
      return;
    }
    stream.close();
    seeds.onFailed(stream, old, reason);
    boolean wasGranted = stream.grantor().flatMap(Grantor::grantedStream).isPresent();
    onStreamEnded(stream, false);
    if (wasGranted && clock.hasPassed(TICK, stream.startedNanos())) {
      stream.grantor().ifPresent(this::connectTo);
    }
    decide();
  }

  private void onStreamEnded(ClientStream stream, boolean notYet) {
    Optional<Grantor> worker = stream.grantor();
    if (worker.isPresent() && !hasEnded()) {
      worker.get().onStreamEnded(notYet);
      view.publish(worker.get());
    }
  }

  /** Makes the decisions that any event may affect. */
  private void decide() {
    if (hasEnded()) {
      return;
    }
    List<Grantor> workers = view.workers();
    following.choose(workers);
    if (phase == Phase.LISTED) {
      return;
    }
    if (firstViewNanos < 0) {
      if (workers.isEmpty() && seeds.isOver() && !seeds.isWorthRepeating()) {
        if (seeds.isWorthRepeatingAtOnce()) {
          askSeeds();
        } else {
          failStart(seeds.explain());
        }
      }
    } else if (workers.stream().noneMatch(Grantor::isAwaited)
        || clock.hasPassed(START_PATIENCE, firstViewNanos)) {
      phase = Phase.LISTED;
      nodes.registerThin(self(), roles(), LeaseTimes.lengthOf(debugged, removeAfter));
      actions.onListed();
    }
  }

  void publish(Fact fact) {
    if (!hasEnded()) {
      following.publish(fact);
    }
  }

  private void failStart(RuntimeException failure) {
    leave();
    actions.onStartFailed(failure);
  }

  /** Gives the lease up as lost, unless it has already ended. */
  void lose(String reason) {
    if (phase == Phase.STARTING) {
      failStart(new RuntimeFailure.Unavailable("the lease ended at its start: " + reason, TICK));
    } else if (phase == Phase.LISTED) {
      leave();
      actions.onLost(reason);
    }
  }

  /** Says goodbye to all workers, including those whose answers are outstanding. Idempotent. */
  void leave() {
    if (hasEnded()) {
      return;
    }
    phase = Phase.ENDED;
    nodes.markLeaving();
    seeds.open().forEach(ClientStream::sayGoodbye);
    for (Grantor worker : view.workers()) {
      worker.stream().ifPresent(ClientStream::sayGoodbye);
      worker.grantedStream().filter(_ -> worker.isHeard()).ifPresent(farewells::add);
    }
  }
}
