package io.cusinart.core.health;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.HealthSettings;
import io.cusinart.core.support.mailbox.Dispatcher;
import io.cusinart.core.support.mailbox.Mailbox;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the health of workers: asks them for their load periodically, answers the same request of
 * others, and tells the {@link NodeManager} which nodes to suspect.
 *
 * <p>Each round checks the workers on the node's watch list, and those that have failed a check.
 * Every fifth round also checks the node's neighbors, so that a worker whose actors hang is noticed
 * in an idle cluster too. A worker that has not answered by the next round has failed the check.
 * Answers also go to {@code reports} for placement, and the node's report about itself goes to the
 * {@link HealthReports}.
 *
 * <p>A check is a call over a channel. If the call fails or takes half a round, the check is sent
 * as the actor message {@link AskLoad}, so that a worker is not suspected for a broken channel. In
 * a larger cluster, calls get more time, and {@link FirstContacts} limits these messages. A thin
 * client has only calls, and waits longer for them. Used only by its mailbox.
 */
public final class HealthMonitor implements Mailbox.Receiver<HealthMonitor.Command> {

  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

  /** The name of the actor to which other nodes send {@link AskLoad}. */
  public static final String NAME = "health-monitor";

  /** The number of rounds from one check of an idle neighbor to the next. */
  static final int IDLE_ROUNDS = 5;

  /** The number of rounds for which a late reply counts if there are no actor messages. */
  private static final int CALL_ROUNDS = 10;

  public sealed interface Command {}

  /** Requests the load of this node. Answered with a {@link LoadReport}. */
  public record AskLoad(ActorRef<LoadReport> replyTo) implements WireMessage {

    public AskLoad {
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** An answer. {@code calledMillis} is empty for the answer to an actor message. */
  private record Answered(LoadReport report, OptionalLong calledMillis) implements Command {}

  private record Refresh(CompletableFuture<Void> answered) implements Command {}

  private enum WatchListGrew implements Command {
    INSTANCE
  }

  private record Called(CompletableFuture<LoadReport> reply) implements Command {}

  private record CallFailed(long incarnation) implements Command {}

  private record NodesChanged(List<NodeInfo> nodes) implements Command {}

  private enum Round implements Command {
    INSTANCE
  }

  /**
   * The collaborators of a monitor. Other nodes and placement are functions, so that tests can
   * replace them.
   *
   * @param askLoad sends {@link AskLoad} to a worker, whose answer must go to {@link
   *     #receiveAnswer}; empty without an actor system
   */
  public record Collaborators(
      NodeManager nodes,
      MetricsCollector metrics,
      Optional<Consumer<NodeInfo>> askLoad,
      Consumer<LoadReport> reports,
      HealthReports healthReports) {}

  private final Supplier<HealthSettings> settings;
  private final Mailbox<Command> self;
  private Duration interval;
  private final Collaborators collaborators;
  private final BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call;
  private final NodeDirectory.Listening nodeListener;
  private final Registration watchListener;
  private final Map<Long, MonitoredNode> monitored = new HashMap<>();
  private final FirstContacts firstContacts = new FirstContacts();
  private Set<Long> neighbors = Set.of();
  private long roundNanos = System.nanoTime();

  /**
   * Creates a monitor, whose first round starts after one interval. Settings are read in each
   * round, so a new interval applies after the current one. It restarts immediately and without
   * limit; the counts of answered and unanswered checks then start from zero. Without a monitor,
   * the node would appear dead to all others.
   *
   * @param call checks a worker; its stage fails if there is no reply within the given time
   */
  public static Mailbox<Command> start(
      Dispatcher dispatcher,
      Supplier<HealthSettings> settings,
      Collaborators collaborators,
      BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call) {
    return Mailbox.start(
        NAME, dispatcher, self -> new HealthMonitor(self, settings, collaborators, call));
  }

  /** Passes the answer to an {@link AskLoad} to the monitor. */
  public static void receiveAnswer(Mailbox<Command> monitor, LoadReport report) {
    monitor.tell(new Answered(report, OptionalLong.empty()));
  }

  /**
   * Answers the call of another node. The monitor completes the stage, so a node whose dispatcher
   * hangs fails the check.
   */
  public static CompletionStage<LoadReport> answerCall(Mailbox<Command> monitor) {
    var reply = new CompletableFuture<LoadReport>();
    monitor.tell(new Called(reply));
    return reply;
  }

  /**
   * Checks the workers whose reports are not current. The stage completes when those that are not
   * suspected have answered, which may be never.
   */
  public static CompletionStage<Void> refresh(Mailbox<Command> monitor) {
    var answered = new CompletableFuture<Void>();
    monitor.tell(new Refresh(answered));
    return answered;
  }

  private HealthMonitor(
      Mailbox<Command> self,
      Supplier<HealthSettings> settings,
      Collaborators collaborators,
      BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call) {
    this.call = call;
    this.self = self;
    this.settings = settings;
    this.interval = settings.get().checkInterval();
    self.startPeriodicTimer(Round.INSTANCE, interval);
    this.collaborators = collaborators;
    this.nodeListener = collaborators.nodes().onChange(nodes -> self.tell(new NodesChanged(nodes)));
    this.watchListener =
        collaborators.nodes().watchList().onAdded(() -> self.tell(WatchListGrew.INSTANCE));
  }

  @Override
  public void onMessage(Command command) {
    switch (command) {
      case Answered(LoadReport report, var calledMillis) -> onAnswered(report, calledMillis);
      case Refresh(CompletableFuture<Void> answered) -> onRefresh(answered);
      case WatchListGrew _ -> onWatchListGrew();
      case Called(CompletableFuture<LoadReport> reply) -> onCalled(reply);
      case CallFailed(long incarnation) -> onCallFailed(incarnation);
      case NodesChanged(List<NodeInfo> nodes) -> onNodesChanged(nodes);
      case Round _ -> onRound();
    }
  }

  @Override
  public void onStop(boolean restarting) {
    nodeListener.close();
    watchListener.close();
  }

  private void onCalled(CompletableFuture<LoadReport> reply) {
    // Runs here, and fails the call if the report cannot be created.
    var _ = reply.completeAsync(this::ownReport, Runnable::run);
  }

  private LoadReport ownReport() {
    return collaborators.metrics().read().with(collaborators.healthReports().own());
  }

  private void onAnswered(LoadReport report, OptionalLong calledMillis) {
    MonitoredNode node = monitored.get(report.incarnation());
    if (node != null) {
      updateHealth(node, node.health.recordSuccess(settings.get()));
      storeHealthReport(report, calledMillis.isPresent() ? calledMillis : node.takeOldestMessage());
      collaborators.reports().accept(report.with(null));
      node.onAnswer(report);
      if (calledMillis.isPresent()) {
        firstContacts.onCallAnswered(report.incarnation());
      } else {
        firstContacts.onMessageAnswered(report.incarnation());
        sendAdmittedMessages();
      }
    }
  }

  /** Stores the node's report about itself, unless it is this node. */
  private void storeHealthReport(LoadReport report, OptionalLong askedMillis) {
    HealthReport own = report.self();
    if (own != null && !isSelf(report.incarnation())) {
      long skew =
          askedMillis.isEmpty()
              ? 0
              : HealthRules.skewMillis(askedMillis.getAsLong(), nowMillis(), own.wallMillis());
      collaborators.healthReports().others().put(report.incarnation(), own, skew);
    }
  }

  private boolean isSelf(long incarnation) {
    return incarnation == collaborators.metrics().incarnation();
  }

  private long nowMillis() {
    return collaborators.healthReports().clock().millis();
  }

  private void onNodesChanged(List<NodeInfo> nodes) {
    neighbors = collaborators.nodes().neighborsOf(collaborators.metrics().incarnation());
    var stillMonitored = new HashMap<Long, MonitoredNode>();
    for (NodeInfo node : nodes) {
      if (isMonitored(node)) {
        MonitoredNode known = monitored.get(node.incarnation());
        stillMonitored.put(node.incarnation(), known == null ? startMonitoring(node) : known);
      }
    }
    monitored.clear();
    monitored.putAll(stillMonitored);
    collaborators.healthReports().others().retainAll(monitored.keySet());
    firstContacts.retainAll(monitored.keySet());
    sendAdmittedMessages();
  }

  /** A worker without a profile can be used and checked only with actor messages. */
  private boolean isMonitored(NodeInfo node) {
    return node.worker()
        && node.state() != NodeState.JOINING
        && node.state() != NodeState.DOWN
        && (collaborators.askLoad().isPresent()
            || collaborators.nodes().profileOf(node.incarnation()).isPresent());
  }

  /**
   * Starts to monitor a worker, which is trusted at first. This clears a suspicion from before a
   * restart, which nothing else would remove. The first check of a worker without a profile is an
   * actor message, because it may not accept calls.
   */
  private MonitoredNode startMonitoring(NodeInfo info) {
    collaborators.nodes().trust(info.incarnation(), Suspicion.UNHEALTHY);
    var node = new MonitoredNode(info);
    if (!hasProfile(node)) {
      node.startCheck();
      sendAskLoad(node);
    } else if (isInUse(node) || isNeighbor(node)) {
      check(node);
    }
    return node;
  }

  private boolean hasProfile(MonitoredNode node) {
    return collaborators.nodes().profileOf(node.info.incarnation()).isPresent();
  }

  /** Workers without a profile are always in use, because a route to each of them is kept. */
  private boolean isInUse(MonitoredNode node) {
    return collaborators.nodes().watchList().contains(node.info.incarnation()) || !hasProfile(node);
  }

  private boolean isNeighbor(MonitoredNode node) {
    return neighbors.contains(node.info.incarnation()) || isSelf(node.info.incarnation());
  }

  private void onRound() {
    long nowNanos = System.nanoTime();
    // If this node was paused or starved, answers may be waiting that it has not read yet.
    boolean onTime = nowNanos - roundNanos < interval.multipliedBy(2).plusSeconds(1).toNanos();
    roundNanos = nowNanos;
    updateInterval();
    for (MonitoredNode node : monitored.values()) {
      if (node.isAwaited() && onTime) {
        updateHealth(node, node.health.recordFailure(settings.get()));
      }
      boolean stale = node.countRound() >= IDLE_ROUNDS;
      if (node.isAwaited()
          || !node.health.trusted()
          || isInUse(node)
          || (stale && isNeighbor(node))) {
        check(node);
      } else if (stale) {
        node.takeIdleReport().ifPresent(this::replaceStaleReport);
      }
    }
  }

  private void replaceStaleReport(LoadReport idle) {
    collaborators.reports().accept(idle);
    collaborators.healthReports().others().remove(idle.incarnation());
  }

  private void onWatchListGrew() {
    monitored.values().stream()
        .filter(each -> !each.isAwaited() && each.isOutdated() && isInUse(each))
        .forEach(this::check);
  }

  private void onRefresh(CompletableFuture<Void> answered) {
    Set<Long> suspected = collaborators.nodes().suspectedFor(Set.of(Suspicion.values()));
    List<MonitoredNode> outdated =
        monitored.values().stream()
            .filter(each -> each.isOutdated() && !suspected.contains(each.info.incarnation()))
            .toList();
    outdated.stream().filter(each -> !each.isAwaited()).forEach(this::check);
    var _ =
        CompletableFuture.allOf(
                outdated.stream().map(MonitoredNode::nextAnswer).toArray(CompletableFuture[]::new))
            .thenRun(() -> answered.complete(null));
  }

  /** Restarts the timer if the interval in the settings, or the node's slowdown, has changed. */
  private void updateInterval() {
    Duration now = settings.get().checkInterval().multipliedBy(collaborators.nodes().slowdown());
    if (!now.equals(interval)) {
      interval = now;
      self.startPeriodicTimer(Round.INSTANCE, now);
    }
  }

  private void check(MonitoredNode node) {
    node.startCheck();
    long incarnation = node.info.incarnation();
    if (isSelf(incarnation)) {
      sendAskLoad(node);
      return;
    }
    var calledMillis = OptionalLong.of(nowMillis());
    var _ =
        call.apply(node.info, callTimeout())
            .whenComplete((report, failed) ->
                self.tell(
                    failed == null
                        ? new Answered(report, calledMillis)
                        : new CallFailed(incarnation)));
  }

  /**
   * In a larger cluster, a call ends just in time for an actor message to prevent the suspicion.
   * Few workers are sent such a message at once, so the late replies of the others must count.
   */
  private Duration callTimeout() {
    if (collaborators.askLoad().isEmpty()) {
      return interval.multipliedBy(CALL_ROUNDS);
    }
    Duration half = interval.dividedBy(2);
    return monitored.size() <= FirstContacts.MAX_PENDING + 1
        ? half
        : half.plus(interval.multipliedBy(settings.get().failures() - 1L));
  }

  private void onCallFailed(long incarnation) {
    MonitoredNode node = monitored.get(incarnation);
    if (node != null && collaborators.askLoad().isPresent() && firstContacts.request(incarnation)) {
      sendAskLoad(node);
    }
  }

  private void sendAdmittedMessages() {
    firstContacts.admit().stream()
        .map(monitored::get)
        .filter(Objects::nonNull)
        .forEach(this::sendAskLoad);
  }

  private void sendAskLoad(MonitoredNode node) {
    node.onMessageSent(nowMillis());
    collaborators.askLoad().ifPresent(each -> each.accept(node.info));
  }

  private void updateHealth(MonitoredNode node, NodeHealth newHealth) {
    boolean before = node.health.trusted();
    node.health = newHealth;
    if (before && !newHealth.trusted()) {
      LOG.warn(
          "Node [{}] did not answer [{}] health checks and is suspected",
          node.info.id(),
          settings.get().failures());
      collaborators.nodes().suspect(node.info.incarnation(), Suspicion.UNHEALTHY);
    } else if (!before && newHealth.trusted()) {
      LOG.info("Node [{}] answers health checks again and is no longer suspected", node.info.id());
      collaborators.nodes().trust(node.info.incarnation(), Suspicion.UNHEALTHY);
    }
  }
}
