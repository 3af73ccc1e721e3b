package io.cusinart.core.submission.routing;

import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.fallback.ChannelOffer;
import io.cusinart.core.submission.fallback.ExecutorFallback;
import io.cusinart.core.submission.fallback.ExecutorRef;
import io.cusinart.core.support.mailbox.Dispatcher;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.retries.Backoff;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a channel open to each executor in use. If a channel breaks without being closed and the
 * node's port refuses connections, the node is {@linkplain DisconnectionSuspicions suspected}
 * immediately. Used only by its mailbox.
 */
public final class ChannelSupervisor implements Mailbox.Receiver<ChannelSupervisor.Command> {

  private static final Logger LOG = LoggerFactory.getLogger(ChannelSupervisor.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(2);

  /** The longest interval of attempts to open a channel to a member that is still starting. */
  private static final Duration MAX_START_POLL = Duration.ofMillis(400);

  /** The messages that a supervisor accepts. */
  public sealed interface Command {}

  /**
   * Requests a channel to an executor that was found.
   *
   * @param directOffer supplies the offer if it follows from the profile of the executor's node;
   *     otherwise the executor is asked for one
   */
  record OpenChannel(
      long incarnation,
      ExecutorRef executor,
      Optional<Supplier<CompletionStage<ChannelOffer>>> directOffer)
      implements Command {
    OpenChannel(long incarnation, ExecutorRef executor) {
      this(incarnation, executor, Optional.empty());
    }
  }

  /** Closes the channel to an executor that is gone or no longer needed. */
  record CloseChannel(long incarnation) implements Command {}

  /** An offer, from an executor or from its profile. */
  record Offered(ChannelOffer offer) implements Command {}

  private record Opened(ChannelOffer offer, ChannelLink<Request, Reply> channel)
      implements Command {}

  private record NotOpened(ChannelOffer offer, Throwable failure) implements Command {}

  private record Closed(long incarnation, ChannelLink<Request, Reply> channel, CloseReason reason)
      implements Command {}

  private record Probed(ChannelOffer offer, StreamManager.Reachability found) implements Command {}

  private record RetryConnect(long incarnation) implements Command {}

  private record OfferTimedOut(long incarnation) implements Command {}

  private record SuspicionExpired(long incarnation) implements Command {}

  /**
   * The services that a supervisor needs.
   *
   * @param onReplies called with the replies of each frame of a channel, on its event loop
   * @param quiet returns whether another request is unlikely to follow soon
   * @param self the incarnation of this node
   * @param remainingNanos returns the time that an attempt has left, without taking a lock
   */
  record Dependencies(
      SubmitterActor.ChannelParts transport,
      NodeManager nodes,
      ExecutorFallback fallback,
      Consumer<SubmitterActor.Command> submitter,
      Consumer<List<Reply>> onReplies,
      BooleanSupplier quiet,
      long self,
      ToLongFunction<AttemptKey> remainingNanos) {}

  private static final class Target {
    final ExecutorRef executor;
    final Optional<Supplier<CompletionStage<ChannelOffer>>> directOffer;
    final TaskChannelConnector.Session session;
    @Nullable ChannelOffer offer;
    @Nullable ChannelLink<Request, Reply> channel;
    Duration backoff = BACKOFF.first();

    /** True if the executor is known to exist. A profile is announced before it has started. */
    boolean started;

    Target(OpenChannel request, TaskChannelConnector.Session session) {
      this.session = session;
      this.executor = request.executor();
      this.directOffer = request.directOffer();
      this.started = directOffer.isEmpty();
    }

    Duration nextBackoff() {
      Duration now = backoff;
      backoff = BACKOFF.next(now);
      return now;
    }
  }

  private final Dependencies dependencies;
  private final Mailbox<Command> self;
  private final TaskChannelConnector connector;
  private final DisconnectionSuspicions<Command> suspicions;
  private final Map<Long, Target> targets = new HashMap<>();

  /**
   * Creates a supervisor without channels. It restarts immediately and without limit, and then asks
   * the submitter actor to name the executors again.
   */
  static Mailbox<Command> start(Dispatcher dispatcher, Dependencies dependencies) {
    return Mailbox.start(
        "channel-supervisor", dispatcher, self -> new ChannelSupervisor(self, dependencies));
  }

  private ChannelSupervisor(Mailbox<Command> self, Dependencies dependencies) {
    this.self = self;
    this.dependencies = dependencies;
    this.connector = new TaskChannelConnector(dependencies);
    this.suspicions =
        new DisconnectionSuspicions<>(dependencies.nodes(), self, SuspicionExpired::new);
    dependencies.submitter().accept(SubmitterActor.ChannelsReset.INSTANCE);
  }

  @Override
  public void onMessage(Command command) {
    switch (command) {
      case OpenChannel request -> onOpenChannel(request);
      case CloseChannel(long incarnation) -> onCloseChannel(incarnation);
      case Offered(ChannelOffer offer) -> onOffered(offer);
      case OfferTimedOut(long incarnation) -> onOfferTimedOut(incarnation);
      case Opened(ChannelOffer offer, var channel) -> onOpened(offer, channel);
      case NotOpened(ChannelOffer offer, Throwable failure) -> onNotOpened(offer, failure);
      case Closed(long incarnation, var channel, CloseReason reason) ->
          onClosed(incarnation, channel, reason);
      case Probed(ChannelOffer offer, var found) -> onProbed(offer, found);
      case RetryConnect(long incarnation) -> onRetryConnect(incarnation);
      case SuspicionExpired(long incarnation) -> suspicions.expire(incarnation);
    }
  }

  @Override
  public void onStop(boolean restarting) {
    targets.keySet().forEach(this::closeChannel);
  }

  private void onOpenChannel(OpenChannel request) {
    onCloseChannel(request.incarnation());
    request.executor().expectChannel();
    targets.put(request.incarnation(), new Target(request, connector.beginSession(request)));
    requestOffer(request.incarnation());
  }

  private void onCloseChannel(long incarnation) {
    closeChannel(incarnation);
    targets.remove(incarnation);
    suspicions.forget(incarnation);
    self.cancelTimer(incarnation);
  }

  private void closeChannel(long incarnation) {
    Target target = targets.get(incarnation);
    if (target != null) {
      target.session.messages().release();
      target.channel = null;
    }
  }

  private void requestOffer(long incarnation) {
    Target target = targets.get(incarnation);
    if (target != null) {
      target.offer = null;
      target.directOffer.ifPresentOrElse(
          direct -> {
            var _ = direct.get().thenAccept(offer -> self.tell(new Offered(offer)));
          },
          target.executor::requestOffer);
      self.startSingleTimer(incarnation, new OfferTimedOut(incarnation), OFFER_TIMEOUT);
    }
  }

  /** Requests the channel again, because the request or the offer was lost, or the node is slow. */
  private void onOfferTimedOut(long incarnation) {
    reportSettled(incarnation);
    requestOffer(incarnation);
  }

  private void onOffered(ChannelOffer offer) {
    Target target = targets.get(offer.incarnation());
    if (target != null
        && target.directOffer.isPresent()
        && offer.token() != ChannelServer.NO_TOKEN) {
      // The executor's actor has answered, so tasks can be sent to it while there is no channel.
      target.started = true;
      dependencies.submitter().accept(new SubmitterActor.ExecutorAnswered(offer.incarnation()));
      return;
    }
    if (target == null || target.channel != null || target.offer != null) {
      return;
    }
    self.cancelTimer(offer.incarnation());
    if (offer.port() == 0) {
      reportSettled(offer.incarnation());
      return;
    }
    target.offer = offer;
    connect(target, offer);
  }

  private void connect(Target target, ChannelOffer offer) {
    var _ =
        connector
            .connect(
                offer,
                target.session,
                (channel, reason) -> self.tell(new Closed(offer.incarnation(), channel, reason)))
            .whenComplete((opened, failed) ->
                self.tell(
                    failed == null ? new Opened(offer, opened) : new NotOpened(offer, failed)));
  }

  /**
   * Returns the target that this offer is for, or null if it was removed or has requested another
   * offer since.
   */
  private @Nullable Target targetOf(ChannelOffer offer) {
    Target target = targets.get(offer.incarnation());
    return target != null && offer.equals(target.offer) ? target : null;
  }

  private void onOpened(ChannelOffer offer, ChannelLink<Request, Reply> channel) {
    long incarnation = offer.incarnation();
    Target target = targetOf(offer);
    // The offer of a profile is the same for an earlier target, whose session has ended.
    if (target == null
        || target.channel != null
        || !channel.session().equals(target.session.messages())) {
      channel.close();
      return;
    }
    if (channel.isClosed()) {
      // The message about its end may have come first, and was then ignored.
      retryLater(incarnation);
      return;
    }
    target.channel = channel;
    channel.session().use(channel);
    target.started = true;
    target.backoff = BACKOFF.first();
    suspicions.clear(incarnation);
    dependencies
        .submitter()
        .accept(new SubmitterActor.ChannelUp(incarnation, target.executor.routeOver(channel)));
  }

  private void onNotOpened(ChannelOffer offer, Throwable failure) {
    Target target = targetOf(offer);
    if (target == null || target.channel != null) {
      return;
    }
    long incarnation = offer.incarnation();
    if (!target.started) {
      if (kindOf(failure) == NegotiationFailure.Kind.STREAM_REFUSED) {
        onStarting(incarnation, target);
        return;
      }
      target.executor.requestOffer();
    }
    reportSettled(incarnation);
    LOG.debug("No channel to [{}]: {}", incarnation, failure.getMessage());
    switch (kindOf(failure)) {
      case CONNECTION_REFUSED -> onConnectionRefused(offer);
      // The token is no longer valid, so a new executor must be running there.
      case STREAM_REFUSED -> {
        var _ = suspicions.suspect(incarnation);
        requestOfferLater(incarnation);
      }
      // The node may have moved to another port. Another process listens here, so nothing suggests
      // that the node is dead.
      case WRONG_PEER -> requestOfferLater(incarnation);
      case UNREACHABLE, POOL_EXHAUSTED, CLOSED -> retryLater(incarnation);
    }
  }

  /**
   * Tries again soon. A member whose start takes longer counts as up in the meantime, because
   * services may be waiting for it; its tasks wait for the channel.
   */
  private void onStarting(long incarnation, Target target) {
    Duration delay = target.nextBackoff();
    if (delay.compareTo(MAX_START_POLL) >= 0) {
      delay = MAX_START_POLL;
      reportSettled(incarnation);
    }
    self.startSingleTimer(incarnation, new RetryConnect(incarnation), delay);
  }

  private static NegotiationFailure.Kind kindOf(Throwable failure) {
    return NegotiationFailure.causeOf(failure) instanceof NegotiationFailure known
        ? known.kind()
        : NegotiationFailure.Kind.UNREACHABLE;
  }

  private void onClosed(long incarnation, ChannelLink<Request, Reply> channel, CloseReason reason) {
    Target target = targets.get(incarnation);
    if (target == null || !channel.equals(target.channel)) {
      return;
    }
    target.channel = null;
    dependencies.submitter().accept(new SubmitterActor.ChannelDown(incarnation));
    LOG.info("Channel to [{}] closed: {}", channel.channel().peer(), reason.detail());
    switch (reason.kind()) {
      case BROKEN -> probe(incarnation);
      case SILENT -> retryLater(incarnation);
      case PLANNED -> requestOfferLater(incarnation);
    }
  }

  private void probe(long incarnation) {
    Target target = targets.get(incarnation);
    ChannelOffer offer = target == null ? null : target.offer;
    if (offer != null) {
      var _ =
          connector
              .probe(offer)
              .exceptionally(_ -> StreamManager.Reachability.SILENT)
              .thenAccept(found -> self.tell(new Probed(offer, found)));
    }
  }

  private void onProbed(ChannelOffer offer, StreamManager.Reachability found) {
    Target target = targetOf(offer);
    if (target == null || target.channel != null) {
      return;
    }
    switch (found) {
      case ACCEPTS -> onRetryConnect(offer.incarnation());
      case REFUSES -> onConnectionRefused(offer);
      case SILENT -> retryLater(offer.incarnation());
    }
  }

  /** Handles a refused connection: no process listens on the node's port. */
  private void onConnectionRefused(ChannelOffer offer) {
    if (suspicions.suspect(offer.incarnation())) {
      dependencies.fallback().reportRefused(offer);
    }
    retryLater(offer.incarnation());
  }

  private void retryLater(long incarnation) {
    Target target = targets.get(incarnation);
    if (target != null) {
      self.startSingleTimer(incarnation, new RetryConnect(incarnation), target.nextBackoff());
    }
  }

  private void requestOfferLater(long incarnation) {
    Target target = targets.get(incarnation);
    if (target != null) {
      self.startSingleTimer(incarnation, new OfferTimedOut(incarnation), target.nextBackoff());
    }
  }

  private void onRetryConnect(long incarnation) {
    Target target = targets.get(incarnation);
    if (target != null && target.channel == null && target.offer != null) {
      connect(target, target.offer);
    }
  }

  /** Reports that tasks can be sent to the executor, with or without a channel. */
  private void reportSettled(long incarnation) {
    dependencies.submitter().accept(new SubmitterActor.ChannelSettled(incarnation));
  }
}
