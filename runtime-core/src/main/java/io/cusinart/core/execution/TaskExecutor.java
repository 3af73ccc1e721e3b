package io.cusinart.core.execution;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.submission.placement.PoolRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The actor that runs tasks on this node. Submitters find it by the profile of its node; those that
 * cannot read profiles find it through the receptionist and watch it.
 *
 * <p>Task bodies run in the worker pools, whose threads reply to the submitter directly. The actor
 * only passes on the requests that arrive as its messages. Requests that arrive over a channel
 * bypass it. When it stops or restarts, these channels are closed. Its name ends with the node's
 * incarnation, which tells submitters whose executor they have found.
 */
public final class TaskExecutor extends AbstractMatchingBehavior<TaskExecutor.Command> {

  /** Key under which executors are registered with the receptionist. */
  public static final ServiceKey<Command> KEY =
      ServiceKey.create(Command.class, "cusinart-task-executor");

  private static final String NAME_PREFIX = "task-executor-";
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);

  /** Interval while the node has no tasks. */
  private static final Duration IDLE_SWEEP_INTERVAL = Duration.ofSeconds(1);

  /** A message to this actor. */
  public sealed interface Command {}

  /** {@link Request.RunTask} as an actor's message. */
  public record Run(Request.RunTask order, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {

    public Run {
      requireNonNull(order, "order");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** {@link Request.Cancel} as an actor's message. */
  public record Cancel(AttemptKey key, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {

    public Cancel {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** {@link Request.Recall} as an actor's message. */
  public record Recall(AttemptKey key, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {
    public Recall {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** {@link Request.Locate} as an actor's message. */
  public record Locate(AttemptKey key, boolean timedOut, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {
    public Locate {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** {@link Request.Backlog} as an actor's message. */
  public record Backlog(AttemptKey key, long nanos, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {
    public Backlog {
      requireNonNull(key, "key");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** {@link Request.StatusQuery} as an actor's message. */
  public record Inquire(List<AttemptKey> keys, ActorRef<? super Reply> replyTo)
      implements Command, WireMessage {

    public Inquire {
      keys = List.copyOf(requireNonNull(keys, "keys"));
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Asks for a channel. Answered with {@link ChannelOffered}.
   *
   * @param submitter receives replies while no channel is open
   */
  public record OpenChannel(
      ActorRef<? super ChannelOffered> replyTo, ActorRef<? super Reply> submitter)
      implements Command, WireMessage {

    public OpenChannel {
      requireNonNull(replyTo, "replyTo");
      requireNonNull(submitter, "submitter");
    }
  }

  /**
   * Tells where to open a channel. A port of 0 means that this node has no channels.
   *
   * @param mostBytes largest request that the node reads; 0 if it has no channels
   */
  public record ChannelOffered(long incarnation, String host, int port, long token, long mostBytes)
      implements WireMessage {

    public ChannelOffered {
      requireNonNull(host, "host");
    }
  }

  private record NodesChanged(List<NodeInfo> nodes) implements Command, LocalMessage {}

  private enum Sweep implements Command, LocalMessage {
    INSTANCE
  }

  private enum SweepFrequently implements Command, LocalMessage {
    INSTANCE
  }

  private final TimerScheduler<Command> timers;
  private final WorkerPools pools;
  private final NodeDirectory.Listening subscription;
  private final Optional<ChannelServer> server;
  private final long incarnation;

  /**
   * Creates the executor for these worker pools. It restarts immediately and without limit, because
   * a node without an executor is useless, and no state is lost: the data about submitters is
   * stored outside the actor.
   */
  public static Behavior<Command> create(
      WorkerPools pools, Optional<ChannelServer> server, NodeDirectory nodes) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(
                    timers -> new TaskExecutor(context, timers, pools, server, nodes))))
        .onFailure(SupervisorStrategy.restart());
  }

  /** Returns the rules by which one of an executor's two pools starts tasks, for simulations. */
  public static <T extends PoolRules.Task> PoolRules<T> newPoolRules(
      ExecutionSettings settings, boolean blocking) {
    return new ThreadlessPool<>(
        blocking ? WorkerPool.Size.ofBlockingPool(settings) : WorkerPool.Size.ofCpuPool(settings),
        settings.lanes());
  }

  private TaskExecutor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      WorkerPools pools,
      Optional<ChannelServer> server,
      NodeDirectory nodes) {
    super(context);
    this.timers = timers;
    this.pools = pools;
    ActorRef<Command> self = context.getSelf();
    pools.sweeping().startFrequentSweeps(() -> self.tell(SweepFrequently.INSTANCE));
    timers.startTimerWithFixedDelay(Sweep.INSTANCE, SWEEP_INTERVAL);
    this.subscription = nodes.onChange(list -> self.tell(new NodesChanged(list)));
    this.server = server;
    this.incarnation = incarnationOf(context.getSelf()).orElse(0L);
    ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
    server.ifPresent(channels -> channels.grantAll(pools, resolver::resolveActorRef));
    server.ifPresent(channels -> pools.drainUntil(channels::hasDeliveredReplies));
  }

  /** Returns the name of the executor of this incarnation. */
  public static String nameFor(long incarnation) {
    return NAME_PREFIX + Long.toUnsignedString(incarnation);
  }

  /** Returns the incarnation of an executor, or empty if the actor is not an executor. */
  public static Optional<Long> incarnationOf(ActorRef<Command> executor) {
    String name = executor.path().name();
    return name.matches(NAME_PREFIX + "[0-9]{1,20}")
        ? Optional.of(Long.parseUnsignedLong(name.substring(NAME_PREFIX.length())))
        : Optional.empty();
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
      case Run(Request.RunTask order, var replyTo) -> onRequest(order, replyTo);
      case Cancel(AttemptKey key, var replyTo) -> onRequest(new Request.Cancel(key), replyTo);
      case Inquire(List<AttemptKey> keys, var replyTo) ->
          onRequest(new Request.StatusQuery(keys), replyTo);
      case Recall(AttemptKey key, var replyTo) -> onRequest(new Request.Recall(key), replyTo);
      case Locate(AttemptKey key, boolean timedOut, var replyTo) ->
          onRequest(new Request.Locate(key, timedOut), replyTo);
      case Backlog(AttemptKey key, long nanos, var replyTo) ->
          onRequest(new Request.Backlog(key, nanos), replyTo);
      case OpenChannel(var replyTo, var submitter) -> onOpenChannel(replyTo, submitter);
      case NodesChanged(List<NodeInfo> nodes) -> onNodesChanged(nodes);
      case Sweep _ -> onSweep();
      case SweepFrequently _ -> onSweepFrequently();
    };
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop || signal instanceof PreRestart) {
      server.ifPresent(ChannelServer::revokeAll);
      subscription.close();
    }
    if (signal instanceof PostStop) {
      server.ifPresent(ChannelServer::close);
      pools.close();
    }
    return this;
  }

  private Behavior<Command> onRequest(Request request, ActorRef<? super Reply> replyTo) {
    pools.handleRequest(request, repliesTo(replyTo));
    return this;
  }

  private ReplySender repliesTo(ActorRef<? super Reply> submitter) {
    return server
        .map(channels -> channels.replies(submitter))
        .orElseGet(() -> new ActorReplies(submitter, Optional.empty()));
  }

  private Behavior<Command> onNodesChanged(List<NodeInfo> nodes) {
    pools.nodesChanged(nodes);
    server.ifPresent(channels -> channels.setNodes(nodes));
    return this;
  }

  private Behavior<Command> onOpenChannel(
      ActorRef<? super ChannelOffered> replyTo, ActorRef<? super Reply> submitter) {
    replyTo.tell(
        server
            .map(open ->
                new ChannelOffered(
                    incarnation,
                    open.address().getHostString(),
                    open.address().getPort(),
                    open.grant(pools, open.replies(submitter)),
                    open.maxRequestBytes()))
            .orElseGet(() -> new ChannelOffered(incarnation, "", 0, 0, 0)));
    return this;
  }

  private Behavior<Command> onSweep() {
    long now = System.nanoTime();
    pools.sweep(now);
    server.ifPresent(channels -> channels.sweep(now));
    if (pools.sweeping().maySlowDown(this::isIdle)) {
      timers.startTimerWithFixedDelay(Sweep.INSTANCE, IDLE_SWEEP_INTERVAL);
    }
    return this;
  }

  private boolean isIdle() {
    return pools.isIdle() && server.map(ChannelServer::isIdle).orElse(true);
  }

  private Behavior<Command> onSweepFrequently() {
    timers.startTimerWithFixedDelay(Sweep.INSTANCE, SWEEP_INTERVAL);
    return this;
  }
}
