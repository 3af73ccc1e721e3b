package io.cusinart.core.submission.routing;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.execution.CarrierThreads;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.services.Registration;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.fallback.ChannelOffer;
import io.cusinart.core.submission.fallback.ExecutorFallback;
import io.cusinart.core.submission.fallback.ExecutorRef;
import io.cusinart.core.support.mailbox.Dispatcher;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the replies of executors and watches them. It is an actor in the sense that only its
 * {@link Mailbox} calls it, one message at a time; it needs no actor system.
 *
 * <p>It turns replies, deaths, suspicions and time into events of {@link PendingTasks}, and
 * maintains the cluster view that placement reads. The only user code that it runs is a custom
 * balancing strategy or key ownership, when a task is placed again.
 */
public final class SubmitterActor implements Mailbox.Receiver<SubmitterActor.Command> {

  private static final Logger LOG = LoggerFactory.getLogger(SubmitterActor.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(50);

  /** Interval of sweeps while no task is in flight. */
  private static final Duration IDLE_SWEEP_INTERVAL = Duration.ofSeconds(1);

  /** A longer gap between two sweeps means that the process was paused, as by a debugger. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** The messages that this actor accepts. */
  public sealed interface Command {}

  /** A reply of an executor. */
  record Replied(Reply reply) implements Command {}

  /** A load report that came without a reply. */
  public record LoadArrived(LoadReport report) implements Command {}

  /** The facts that all nodes know. */
  public record FactsKnown(Collection<Fact> facts) implements Command {}

  /** A channel to the executor has opened. */
  record ChannelUp(long incarnation, ExecutorRoute route) implements Command {}

  /**
   * This node's own executor has started. This actor registers it with the receptionist if a member
   * needs that.
   */
  public record ExecutorStarted(ExecutorRef executor) implements Command {}

  /** Completed when the actor handles it, which measures the delay of its mailbox. */
  public record Echo(CompletableFuture<Void> heard) implements Command {}

  /** The channel to the executor has closed. */
  record ChannelDown(long incarnation) implements Command {}

  /** The first attempt to open a channel to the executor has succeeded or failed. */
  record ChannelSettled(long incarnation) implements Command {}

  /** An executor to which no channel can be opened has answered an actor message. */
  record ExecutorAnswered(long incarnation) implements Command {}

  /** The channel supervisor has restarted without channels. */
  enum ChannelsReset implements Command {
    INSTANCE
  }

  private record NodesChanged(List<NodeInfo> nodes) implements Command {}

  private record ExecutorsListed(Map<Long, ExecutorRef> listing) implements Command {}

  private record ExecutorGone(ExecutorRef executor, long incarnation) implements Command {}

  private enum WatchListGrew implements Command {
    INSTANCE
  }

  private enum DispatchHeld implements Command {
    INSTANCE
  }

  private enum Sweep implements Command {
    INSTANCE
  }

  private enum SweepFrequently implements Command {
    INSTANCE
  }

  /** The services that channels need; without them, tasks travel as actor messages. */
  public record ChannelParts(StreamManager streams, long maxMessageBytes) {}

  /**
   * The services that a submitter needs.
   *
   * @param incarnation the incarnation of this node
   * @param localPools the worker pools of this node, if it has any
   * @param facts publishes facts that other submitters need too
   */
  public record Dependencies(
      long incarnation,
      ClusterViewBuilder views,
      NodeManager nodes,
      Optional<WorkerPools> localPools,
      Optional<ChannelParts> channelParts,
      ExecutorFallback fallback,
      Consumer<Fact> facts) {}

  private final Mailbox<Command> self;
  private final long ownIncarnation;
  private final PendingTasks submissions;
  private final ReplyHandler replyHandler;
  private final ClusterViewBuilder views;
  private final NodeManager nodes;
  private final NodeDirectory.Listening listening;

  private final Optional<Mailbox<ChannelSupervisor.Command>> channelSupervisor;
  private final ExecutorRegistry<ExecutorRef> executors = new ExecutorRegistry<>();
  private final RoutingTable routes;
  private final DirectExecutors directExecutors;
  private final Registration watching;
  private final SuspicionDeadline cutOff = new SuspicionDeadline();
  private Collection<Fact> facts = List.of();
  private long sweptNanos = System.nanoTime();

  /** Outlasts a restart of this actor, because the receptionist may not know the executor. */
  private final AtomicReference<@Nullable ExecutorStarted> started;

  /** This node's executor, until it is registered with the receptionist. */
  private Optional<ExecutorRef> unregistered = Optional.empty();

  /**
   * Creates the submitter actor of one engine. It restarts immediately and without limit, because
   * no task would end without it. The tasks themselves are stored outside the actor.
   */
  public static Mailbox<Command> start(
      Dispatcher dispatcher, PendingTasks submissions, Dependencies dependencies) {
    var started = new AtomicReference<@Nullable ExecutorStarted>();
    return Mailbox.start(
        "submitter",
        dispatcher,
        self -> new SubmitterActor(self, dispatcher, submissions, dependencies, started));
  }

  /** Returns a function that handles replies as this actor does, for simulations. */
  public static Consumer<Reply> newReplyHandler(PendingTasks tasks, ClusterViewBuilder views) {
    return new ReplyHandler(tasks, views, _ -> {})::handle;
  }

  private SubmitterActor(
      Mailbox<Command> self,
      Dispatcher dispatcher,
      PendingTasks submissions,
      Dependencies dependencies,
      AtomicReference<@Nullable ExecutorStarted> started) {
    this.started = started;
    this.self = self;
    this.ownIncarnation = dependencies.incarnation();
    this.submissions = submissions;
    this.views = dependencies.views();
    this.nodes = dependencies.nodes();
    this.replyHandler = new ReplyHandler(submissions, views, dependencies.facts());
    submissions.sweeping().startFrequentSweeps(() -> self.tell(SweepFrequently.INSTANCE));
    self.startPeriodicTimer(Sweep.INSTANCE, SWEEP_INTERVAL);
    submissions.onDispatchNeeded(() -> self.tell(DispatchHeld.INSTANCE));
    ExecutorFallback fallback = dependencies.fallback();
    this.channelSupervisor =
        dependencies
            .channelParts()
            .map(parts -> startChannelSupervisor(dispatcher, parts, fallback));
    Optional<ExecutorRoute> localPools =
        dependencies
            .localPools()
            .map(pools -> new LocalRoute(pools, reply -> replyHandler.handleDirectly(reply, self)));
    this.routes = new RoutingTable(executors, localPools, submissions::updateRoutes);
    this.directExecutors =
        new DirectExecutors(
            ownIncarnation, submissions, nodes, routes, channelSupervisor, fallback);
    this.watching = nodes.watchList().onAdded(() -> self.tell(WatchListGrew.INSTANCE));
    Optional.ofNullable(started.get()).ifPresent(self::tell);
    this.listening = nodes.onChange(list -> self.tell(new NodesChanged(list)));
    fallback.setListener(new FallbackListener());
  }

  private Mailbox<ChannelSupervisor.Command> startChannelSupervisor(
      Dispatcher dispatcher, ChannelParts parts, ExecutorFallback fallback) {
    return ChannelSupervisor.start(
        dispatcher,
        new ChannelSupervisor.Dependencies(
            parts,
            nodes,
            fallback,
            self::tell,
            frame -> replyHandler.handleFrame(frame, self),
            submissions::quiet,
            ownIncarnation,
            submissions::remainingNanos));
  }

  /** Turns the events of the fallback into messages. */
  private final class FallbackListener implements ExecutorFallback.Listener {

    @Override
    public void onReply(Reply reply) {
      self.deliver(new Replied(reply));
    }

    @Override
    public void onOffer(ChannelOffer offer) {
      channelSupervisor.ifPresent(each -> each.tell(new ChannelSupervisor.Offered(offer)));
    }

    @Override
    public void onListed(Map<Long, ExecutorRef> listing) {
      self.tell(new ExecutorsListed(listing));
    }

    @Override
    public void onTerminated(long incarnation, ExecutorRef executor) {
      self.tell(new ExecutorGone(executor, incarnation));
    }

    @Override
    public void onStopped() {
      self.stop();
    }
  }

  @Override
  public void onMessage(Command command) {
    switch (command) {
      case Replied(Reply reply) -> onReplied(reply);
      case LoadArrived(LoadReport report) -> onLoadArrived(report);
      case ExecutorStarted(var executor) -> onExecutorStarted(executor);
      case Echo(CompletableFuture<Void> heard) -> onEcho(heard);
      case FactsKnown(Collection<Fact> known) -> onFactsKnown(known);
      case ChannelUp(long incarnation, ExecutorRoute route) -> onChannelUp(incarnation, route);
      case ChannelDown(long incarnation) -> onChannelDown(incarnation);
      case ChannelSettled(long incarnation) -> onChannelSettled(incarnation);
      case ExecutorAnswered(long incarnation) -> onExecutorAnswered(incarnation);
      case WatchListGrew _ -> onWatchListGrew();
      case ChannelsReset _ -> onChannelsReset();
      case NodesChanged(List<NodeInfo> list) -> onNodesChanged(list);
      case ExecutorsListed(Map<Long, ExecutorRef> listing) -> onExecutorsListed(listing);
      case ExecutorGone(var executor, long incarnation) -> onExecutorGone(executor, incarnation);
      case DispatchHeld _ -> onDispatchHeld();
      case Sweep _ -> onSweep();
      case SweepFrequently _ -> onSweepFrequently();
    }
  }

  @Override
  public void onStop(boolean restarting) {
    listening.close();
    watching.close();
    channelSupervisor.ifPresent(Mailbox::stop);
    if (!restarting) {
      submissions.abandonAll("this node has left the cluster");
    }
  }

  private void onReplied(Reply reply) {
    replyHandler.handle(reply);
  }

  private void onLoadArrived(LoadReport report) {
    views.updateLoad(report);
  }

  private void onEcho(CompletableFuture<Void> heard) {
    heard.complete(null);
  }

  private void onFactsKnown(Collection<Fact> known) {
    facts = known;
    known.forEach(this::applyFact);
  }

  private void applyFact(Fact fact) {
    switch (fact) {
      case Fact.OfNode node -> views.updateCapacity(node);
      case Fact.ForeignClass(long incarnation, long identity) -> {
        if (views.isKnown(incarnation)) {
          submissions.addIncompatibleClass(incarnation, identity);
        }
      }
      case Fact.SharedSetting _ -> {} // they are the console's
    }
  }

  private void onNodesChanged(List<NodeInfo> list) {
    views.setInterrupted(nodes.interrupted());
    if (nodes.anyHasRole(MemberRoles.CHILD_JVMS)) {
      views.recordChildJvms();
    }
    ClusterViewBuilder.Changes changes = views.updateNodes(list);
    // A silent worker may be alive, and a submitter that was removed sees all workers disappear.
    changes.suspected().stream()
        .filter(each -> nodes.suspicionsOf(each).contains(Suspicion.DISCONNECTED))
        .forEach(submissions::workerDied);
    changes.gone().stream().filter(_ -> nodes.isCurrent()).forEach(submissions::workerDied);
    changes.trusted().forEach(submissions::nodeTrusted);
    changes.suspected().forEach(submissions::nodeSuspected);
    changes.draining().forEach(submissions::nodeDraining);
    changes.gone().forEach(submissions::nodeGone);
    // Applies the facts again, because a fact may arrive before the node that it describes.
    facts.forEach(this::applyFact);
    list.forEach(this::applyProfile);
    directExecutors.update(list);
    submissions.clusterChanged();
    watchNewExecutors();
    registerIfNeeded();
  }

  private void applyProfile(NodeInfo node) {
    Optional<MemberProfile> found = nodes.profileOf(node.incarnation());
    found.ifPresent(profile ->
        views.updateCapacity(
            new Fact.OfNode(
                node.incarnation(), false, profile.processors(), profile.heapMaxBytes())));
  }

  /** A registration is written to all members, so it is omitted while none of them needs it. */
  private void registerIfNeeded() {
    if (unregistered.isPresent() && nodes.hasMemberWithoutProfile()) {
      unregistered.get().register();
      unregistered = Optional.empty();
    }
  }

  private void onWatchListGrew() {
    directExecutors.updateChannels();
  }

  private void onExecutorAnswered(long incarnation) {
    directExecutors.onAnswered(incarnation);
    onChannelSettled(incarnation);
  }

  private void onExecutorStarted(ExecutorRef executor) {
    executors.add(ownIncarnation, executor);
    watchNewExecutors();
    started.set(new ExecutorStarted(executor));
    unregistered = Optional.of(executor);
    registerIfNeeded();
  }

  private void onExecutorsListed(Map<Long, ExecutorRef> listing) {
    executors.replaceListed(listing);
    watchNewExecutors();
  }

  /**
   * Watches new executors and makes them available to placement. Must run before the cluster view
   * shows their nodes as up, because tasks for these nodes would otherwise be rejected.
   */
  private void watchNewExecutors() {
    for (long incarnation :
        executors.watchNew(
            each -> views.isKnown(each) && nodes.isUp(each) && !directExecutors.covers(each))) {
      executors.find(incarnation).ifPresent(each -> watch(each, incarnation));
      routes.publish();
      if (channelSupervisor.isEmpty() || isLocal(incarnation)) {
        nodes.enrol(incarnation);
      }
    }
  }

  /** Returns whether this is the executor of this node, which needs no channel. */
  private boolean isLocal(long incarnation) {
    return executors.find(incarnation).map(ExecutorRef::isLocal).orElse(false);
  }

  private void onChannelUp(long incarnation, ExecutorRoute route) {
    if (executors.find(incarnation).isEmpty() && !directExecutors.isWanted(incarnation)) {
      // The executor is gone or not needed, and the channel supervisor was told to close the
      // channel.
      return;
    }
    routes
        .addChannel(incarnation, route)
        .ifPresent(downNanos -> submissions.queryAttempts(incarnation, downNanos));
    onChannelSettled(incarnation);
  }

  private void onChannelsReset() {
    routes.removeAllChannels();
    executors.watched().forEach(this::requestChannel);
    directExecutors.reopenChannels();
  }

  private void requestChannel(long incarnation, ExecutorRef executor) {
    if (!executor.isLocal()) {
      channelSupervisor.ifPresent(
          each -> each.tell(new ChannelSupervisor.OpenChannel(incarnation, executor)));
    }
  }

  private void onChannelDown(long incarnation) {
    routes.removeChannel(incarnation);
  }

  /**
   * The node is made available to placement only now, so that its first task already uses the
   * fastest route.
   */
  private void onChannelSettled(long incarnation) {
    if (routes.contains(incarnation)) {
      nodes.enrol(incarnation);
      submissions.requestDispatch();
    }
  }

  private void watch(ExecutorRef executor, long incarnation) {
    executor.watch();
    requestChannel(incarnation, executor);
  }

  private void onExecutorGone(ExecutorRef executor, long incarnation) {
    if (executors.unwatch(incarnation, executor)) {
      LOG.debug("The executor of [{}] is gone", incarnation);
      routes.removeExecutor(incarnation);
      channelSupervisor.ifPresent(
          each -> each.tell(new ChannelSupervisor.CloseChannel(incarnation)));
      nodes.dismiss(incarnation);
      submissions.nodeGone(incarnation);
    }
  }

  private void onDispatchHeld() {
    submissions.dispatchHeld();
  }

  private void onSweep() {
    long nowNanos = System.nanoTime();
    if (nowNanos - sweptNanos > PAUSE.toNanos()) {
      // The answers of suspected workers may have arrived while this process stood still.
      cutOff.reset();
    }
    sweptNanos = nowNanos;
    routes.sendHeld();
    views.setInterrupted(nodes.interrupted());
    submissions.sweep(nowNanos);
    // On a worker, the worker pools perform this check. A client has none.
    CarrierThreads.ofThisJvm().check(nowNanos);
    watchNewExecutors();
    if (!submissions.idle()) {
      nodes.watchList().addAll();
    }
    directExecutors.sweep(nowNanos);
    cutOff.update(nodes, nowNanos).forEach(submissions::nodeGone);
    if (submissions.sweeping().maySlowDown(submissions::idle)) {
      self.startPeriodicTimer(Sweep.INSTANCE, IDLE_SWEEP_INTERVAL);
    }
  }

  private void onSweepFrequently() {
    nodes.watchList().addAll();
    self.startPeriodicTimer(Sweep.INSTANCE, SWEEP_INTERVAL);
  }
}
