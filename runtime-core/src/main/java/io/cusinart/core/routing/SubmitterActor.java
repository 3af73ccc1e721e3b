package io.cusinart.core.routing;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.execution.CarrierThreads;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.internal.monitoring.MemberProfile;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.ActorMessageLimit;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.services.Registration;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * The actor that submits tasks: it receives the replies of executors and watches them.
 *
 * <p>It turns replies, deaths, suspicions and time into events of {@link PendingTasks}, and
 * maintains the cluster view that placement reads. The only user code that it runs is a custom
 * balancing strategy or key ownership, when a task is placed again.
 */
public final class SubmitterActor extends AbstractMatchingBehavior<SubmitterActor.Command> {

  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(50);

  /** Interval of sweeps while no task is in flight. */
  private static final Duration IDLE_SWEEP_INTERVAL = Duration.ofSeconds(1);

  /** The messages that this actor accepts. */
  public sealed interface Command extends LocalMessage {}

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
  public record ExecutorStarted(ActorRef<TaskExecutor.Command> executor) implements Command {}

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

  private record ExecutorsListed(Receptionist.Listing listing) implements Command {}

  private record ExecutorGone(ActorRef<TaskExecutor.Command> executor, long incarnation)
      implements Command {}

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
  public record ChannelParts(
      StreamManager streams, long maxMessageBytes, ActorRef<DeathWitness.Command> witness) {}

  /**
   * The services that a submitter needs.
   *
   * @param localPools the worker pools of this node, if it has any
   * @param facts publishes facts that other submitters need too
   */
  public record Dependencies(
      ClusterViewBuilder views,
      NodeManager nodes,
      Optional<WorkerPools> localPools,
      Optional<ChannelParts> channelParts,
      Consumer<Fact> facts) {}

  private final TimerScheduler<Command> timers;
  private final PendingTasks submissions;
  private final ReplyHandler replyHandler;
  private final ClusterViewBuilder views;
  private final NodeManager nodes;
  private final NodeDirectory.Listening listening;

  /** Receives the replies of executors that are reached through their actor. */
  private final ActorRef<Reply> replies;

  private final Optional<ActorRef<ChannelSupervisor.Command>> channelSupervisor;
  private final ExecutorRegistry<ActorRef<TaskExecutor.Command>> executors =
      new ExecutorRegistry<>();
  private final RoutingTable routes;
  private final DirectExecutors directExecutors;
  private final Registration watching;
  private final SuspicionDeadline cutOff = new SuspicionDeadline();
  private Collection<Fact> facts = List.of();

  /** Outlasts a restart of this actor, because the receptionist may not know the executor. */
  private final AtomicReference<@Nullable ExecutorStarted> started;

  /** This node's executor, until it is registered with the receptionist. */
  private Optional<ActorRef<TaskExecutor.Command>> unregistered = Optional.empty();

  /**
   * Creates the submitter actor of one engine. It restarts immediately and without limit, because
   * no task would end without it. The tasks themselves are stored outside the actor.
   */
  public static Behavior<Command> create(PendingTasks submissions, Dependencies dependencies) {
    var started = new AtomicReference<@Nullable ExecutorStarted>();
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(timers ->
                    new SubmitterActor(context, timers, submissions, dependencies, started))))
        .onFailure(SupervisorStrategy.restart());
  }

  private SubmitterActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      PendingTasks submissions,
      Dependencies dependencies,
      AtomicReference<@Nullable ExecutorStarted> started) {
    super(context);
    this.started = started;
    this.timers = timers;
    this.submissions = submissions;
    this.views = dependencies.views();
    this.nodes = dependencies.nodes();
    this.replyHandler = new ReplyHandler(submissions, views, dependencies.facts());
    ActorRef<Command> self = context.getSelf();
    submissions.sweeping().startFrequentSweeps(() -> self.tell(SweepFrequently.INSTANCE));
    timers.startTimerWithFixedDelay(Sweep.INSTANCE, SWEEP_INTERVAL);
    submissions.onDispatchNeeded(() -> self.tell(DispatchHeld.INSTANCE));
    this.replies = context.messageAdapter(Reply.class, Replied::new);
    this.channelSupervisor = dependencies.channelParts().map(this::startChannelSupervisor);
    Optional<ExecutorRoute> localPools =
        dependencies
            .localPools()
            .map(pools -> new LocalRoute(pools, reply -> replyHandler.handleDirectly(reply, self)));
    this.routes = new RoutingTable(executors, localPools, replies, submissions::updateRoutes);
    this.directExecutors =
        new DirectExecutors(
            Cluster.get(context.getSystem()).selfMember().uniqueAddress().longUid(),
            submissions,
            nodes,
            routes,
            channelSupervisor,
            ActorRefResolver.get(context.getSystem())::resolveActorRef);
    this.watching = nodes.watchList().onAdded(() -> self.tell(WatchListGrew.INSTANCE));
    Optional.ofNullable(started.get()).ifPresent(self::tell);
    this.listening = nodes.onChange(list -> self.tell(new NodesChanged(list)));
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.subscribe(
                TaskExecutor.KEY,
                context.messageAdapter(Receptionist.Listing.class, ExecutorsListed::new)));
  }

  private ActorRef<ChannelSupervisor.Command> startChannelSupervisor(ChannelParts parts) {
    ActorRef<Command> self = getContext().getSelf();
    return getContext()
        .spawn(
            ChannelSupervisor.create(
                new ChannelSupervisor.Dependencies(
                    parts.streams(),
                    parts.maxMessageBytes(),
                    nodes,
                    parts.witness(),
                    self,
                    replies,
                    frame -> replyHandler.handleFrame(frame, self),
                    submissions::quiet)),
            "channel-supervisor");
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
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
      case ExecutorsListed(Receptionist.Listing listing) -> onExecutorsListed(listing);
      case ExecutorGone(var executor, long incarnation) -> onExecutorGone(executor, incarnation);
      case DispatchHeld _ -> onDispatchHeld();
      case Sweep _ -> onSweep();
      case SweepFrequently _ -> onSweepFrequently();
    };
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PreRestart || signal instanceof PostStop) {
      listening.close();
      watching.close();
    }
    if (signal instanceof PostStop) {
      submissions.abandonAll("this node has left the cluster");
    }
    return this;
  }

  private Behavior<Command> onReplied(Reply reply) {
    replyHandler.handle(reply);
    return this;
  }

  private Behavior<Command> onLoadArrived(LoadReport report) {
    views.updateLoad(report);
    return this;
  }

  private Behavior<Command> onEcho(CompletableFuture<Void> heard) {
    heard.complete(null);
    return this;
  }

  private Behavior<Command> onFactsKnown(Collection<Fact> known) {
    facts = known;
    known.forEach(this::applyFact);
    return this;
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

  private Behavior<Command> onNodesChanged(List<NodeInfo> list) {
    ClusterViewBuilder.Changes changes = views.updateNodes(list);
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
    return this;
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
      getContext()
          .getSystem()
          .receptionist()
          .tell(Receptionist.register(TaskExecutor.KEY, unregistered.get()));
      unregistered = Optional.empty();
    }
  }

  private Behavior<Command> onWatchListGrew() {
    directExecutors.updateChannels();
    return this;
  }

  private Behavior<Command> onExecutorAnswered(long incarnation) {
    directExecutors.onAnswered(incarnation);
    return onChannelSettled(incarnation);
  }

  private Behavior<Command> onExecutorStarted(ActorRef<TaskExecutor.Command> executor) {
    TaskExecutor.incarnationOf(executor).ifPresent(owner -> executors.add(owner, executor));
    watchNewExecutors();
    started.set(new ExecutorStarted(executor));
    unregistered = Optional.of(executor);
    registerIfNeeded();
    return this;
  }

  private Behavior<Command> onExecutorsListed(Receptionist.Listing listing) {
    var listed = new HashMap<Long, ActorRef<TaskExecutor.Command>>();
    for (ActorRef<TaskExecutor.Command> executor :
        listing.getAllServiceInstances(TaskExecutor.KEY)) {
      TaskExecutor.incarnationOf(executor).ifPresent(owner -> listed.put(owner, executor));
    }
    executors.replaceListed(listed);
    watchNewExecutors();
    return this;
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
    return executors.find(incarnation).map(ActorMessageLimit::isLocal).orElse(false);
  }

  private Behavior<Command> onChannelUp(long incarnation, ExecutorRoute route) {
    if (executors.find(incarnation).isEmpty() && !directExecutors.isWanted(incarnation)) {
      // The executor is gone or not needed, and the channel supervisor was told to close the
      // channel.
      return this;
    }
    routes
        .addChannel(incarnation, route)
        .ifPresent(downNanos -> submissions.queryAttempts(incarnation, downNanos));
    return onChannelSettled(incarnation);
  }

  private Behavior<Command> onChannelsReset() {
    routes.removeAllChannels();
    executors.watched().forEach(this::requestChannel);
    directExecutors.reopenChannels();
    return this;
  }

  private void requestChannel(long incarnation, ActorRef<TaskExecutor.Command> executor) {
    if (!ActorMessageLimit.isLocal(executor)) {
      channelSupervisor.ifPresent(
          each -> each.tell(new ChannelSupervisor.OpenChannel(incarnation, executor)));
    }
  }

  private Behavior<Command> onChannelDown(long incarnation) {
    routes.removeChannel(incarnation);
    return this;
  }

  /**
   * The node is made available to placement only now, so that its first task already uses the
   * fastest route.
   */
  private Behavior<Command> onChannelSettled(long incarnation) {
    if (routes.contains(incarnation)) {
      nodes.enrol(incarnation);
      submissions.requestDispatch();
    }
    return this;
  }

  private void watch(ActorRef<TaskExecutor.Command> executor, long incarnation) {
    getContext().watchWith(executor, new ExecutorGone(executor, incarnation));
    requestChannel(incarnation, executor);
  }

  private Behavior<Command> onExecutorGone(
      ActorRef<TaskExecutor.Command> executor, long incarnation) {
    if (executors.unwatch(incarnation, executor)) {
      getContext().getLog().debug("Executor [{}] is gone", executor.path());
      routes.removeExecutor(incarnation);
      channelSupervisor.ifPresent(
          each -> each.tell(new ChannelSupervisor.CloseChannel(incarnation)));
      nodes.dismiss(incarnation);
      submissions.nodeGone(incarnation);
    }
    return this;
  }

  private Behavior<Command> onDispatchHeld() {
    submissions.dispatchHeld();
    return this;
  }

  private Behavior<Command> onSweep() {
    long nowNanos = System.nanoTime();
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
      timers.startTimerWithFixedDelay(Sweep.INSTANCE, IDLE_SWEEP_INTERVAL);
    }
    return this;
  }

  private Behavior<Command> onSweepFrequently() {
    nodes.watchList().addAll();
    timers.startTimerWithFixedDelay(Sweep.INSTANCE, SWEEP_INTERVAL);
    return this;
  }
}
