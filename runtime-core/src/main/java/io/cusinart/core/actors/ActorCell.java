package io.cusinart.core.actors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.actors.ActorEnvelope.Letter;
import io.cusinart.core.actors.ActorMailbox.Origin;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.mailbox.SimulatedTime;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A started actor: connects the user's handlers to a mailbox and to the links. Thread-safe. */
final class ActorCell<M> implements ActorLink.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(ActorCell.class);
  private static final int MAX_FAILURE_CHARS = 1_000;

  private final PeerActor<M> actor;
  private final String name;
  private final KernelServices node;
  private final ActorWarnings warnings;
  private final ActorCodec<M> codec;
  private final ActorMailbox mailbox;
  private final PendingAsks asks;
  private final ActorLinks links;
  private final ActorReadiness readiness;

  /**
   * The sessions that the handlers have been told of. They lag behind the links, so that no message
   * enters a new session before those of its {@code onPeerUp}.
   */
  private final Map<PeerId, Long> sessions =
      new ConcurrentSkipListMap<>(
          Comparator.comparing(PeerId::id).thenComparingLong(PeerId::incarnation));

  private volatile PeerId self;
  private volatile @Nullable LineServer server;

  ActorCell(PeerActor<M> actor, String name, Class<M> messageType, KernelServices node) {
    this.actor = actor;
    this.name = name;
    this.node = node;
    this.self = node.membership().now().self();
    long maxQueuedBytes = Math.clamp(node.maxHeapBytes() / 16, 8L << 20, 256L << 20);
    this.codec = new ActorCodec<>(messageType, actor.getClass());
    this.mailbox = new ActorMailbox(name, node.scheduler(), maxQueuedBytes, this::onRoom);
    this.asks = new PendingAsks(node.scheduler());
    this.warnings = new ActorWarnings(name, node);
    this.links = new ActorLinks(node, self, this, this::onRejoined, warnings, maxQueuedBytes);
    this.readiness = new ActorReadiness(node, links, this::updateReadiness);
  }

  void start() {
    warnings.warnIfOnClient();
    mailbox.add(() -> announceUp(self));
    Registration protocol = links.start(name);
    Registration members = node.membership().onChange(_ -> updateReadiness());
    Registration linked =
        () -> {
          members.close();
          protocol.close();
        };
    StopBudget budget = StopBudget.of(node);
    var _ = node.beforeLeaving(() -> finishAndStop(linked, budget));
    try {
      actor.onStart(node);
    } catch (Exception failure) { // from the user's code
      stop(linked);
      throw new IllegalStateException(
          "%s, at %s".formatted(failure, ActorMailbox.lineOf(failure.getStackTrace())), failure);
    }
    // Runs before the actions that onStart has added, which may close what the handlers need.
    var _ = node.beforeLeaving(() -> budget.spendOn(mailbox.afterQueued(() -> {})));
    String check = "actor-" + name;
    var _ =
        node.addHealthCheck(check, () -> findProblem().map(text -> HealthIssue.warns(check, text)));
    readiness.beginWait(actor);
    provideAs(actor.getClass());
    mailbox.open();
  }

  private Optional<String> findProblem() {
    return Stream.concat(mailbox.findProblem().stream(), warnings.findProblem().stream())
        .reduce((first, second) -> first + "; " + second);
  }

  private <T> void provideAs(Class<T> type) {
    var _ = node.provide(type, type.cast(actor));
  }

  private void finishAndStop(Registration linked, StopBudget budget) {
    budget.spendOn(mailbox.afterQueued(mailbox::close));
    budget.spendOn(links.whenNothingIsHeld());
    budget.spendOn(links.whenReceived());
    int unsent = links.heldLetters();
    stop(linked);
    warnings.onStopped(mailbox.unhandled(), unsent);
  }

  private void stop(Registration linked) {
    mailbox.close();
    Optional.ofNullable(server).ifPresent(LineServer::close);
    linked.close();
    asks.failAll(_ -> true, "this node has stopped");
  }

  PeerId self() {
    return self;
  }

  List<PeerId> peers() {
    var all = new ArrayList<>(sessions.keySet());
    all.add(self);
    all.sort(Comparator.comparing(PeerId::id));
    return List.copyOf(all);
  }

  void tell(PeerId peer, M message) {
    if (!send(peer, new Letter(Letter.MESSAGE, 0, codec.encodeMessage(message)))) {
      warnings.onMessageDropped(peer);
    }
  }

  void tellAll(M message) {
    var letter = new Letter(Letter.MESSAGE, 0, codec.encodeMessage(message));
    send(self, letter);
    sessions.keySet().forEach(peer -> send(peer, letter));
  }

  <R> CompletionStage<R> ask(
      PeerId peer, Function<ReplyTo<R>, ? extends M> factory, Duration timeout) {
    CompletableFuture<R> reply = newFuture(node.scheduler());
    // The sign tells the peer that the reply may overtake its other letters.
    Letter letter = encodeRequest(-asks.nextRequest(), factory);
    try {
      sendRequest(peer, letter, timeout, asks.completing(reply));
    } catch (RuntimeFailure.Unavailable tooMany) {
      reply.completeExceptionally(tooMany);
    }
    return reply;
  }

  <R> void ask(
      PeerId peer,
      Function<ReplyTo<R>, ? extends M> factory,
      Duration timeout,
      ReplyHandler<R> handler) {
    if (!mailbox.hasRoomForAction()) {
      throw PendingAsks.notSent(mailbox.describeRefusal());
    }
    sendRequest(
        peer,
        encodeRequest(asks.nextRequest(), factory),
        timeout,
        PendingAsks.queuing(handler, mailbox));
  }

  /** Returns a future that a caller may wait for, also in a simulation. */
  static <T> CompletableFuture<T> newFuture(Scheduler scheduler) {
    return scheduler instanceof SimulatedTime time ? time.newFuture() : new CompletableFuture<>();
  }

  private <R> Letter encodeRequest(long request, Function<ReplyTo<R>, ? extends M> factory) {
    byte[] body = codec.encodeMessage(factory.apply(new ReplyTo<>(self, request)));
    return new Letter(Letter.MESSAGE, request, body);
  }

  private void sendRequest(
      PeerId peer, Letter letter, Duration timeout, PendingAsks.Recipient recipient) {
    long request = letter.request();
    asks.add(request, peer, timeout, recipient);
    try {
      if (!send(peer, letter)) {
        asks.fail(request, PendingAsks.notSent(peer + " was not asked, because it is not up"));
      }
    } catch (RuntimeFailure.Unavailable full) {
      asks.fail(request, full);
    }
  }

  void reply(ReplyTo<?> to, @Nullable Object value) {
    send(to.peer(), new Letter(Letter.REPLY, to.request(), codec.encodeReply(value)));
  }

  /** Returns false if the peer is not up. */
  private boolean send(PeerId peer, Letter letter) {
    PeerId from = self;
    if (!peer.id().equals(from.id())) {
      Long session = sessions.get(peer);
      return session != null && links.send(from, peer, session, letter);
    }
    if (letter.kind() == Letter.MESSAGE && !mailbox.hasRoomForOwnMessage()) {
      throw PendingAsks.notSent(mailbox.describeRefusal());
    }
    onLetter(from, letter);
    return true;
  }

  Registration startTimer(Duration delay, boolean repeats, M message) {
    var letter = new Letter(Letter.MESSAGE, 0, codec.encodeMessage(message));
    var timer =
        new ActorTimer(node.scheduler(), mailbox, delay, repeats, () -> deliver(self, letter));
    timer.schedule();
    return timer;
  }

  void execute(Runnable action) {
    if (!mailbox.hasRoomForAction()) {
      throw new RejectedExecutionException(mailbox.describeRefusal());
    }
    mailbox.add(Origin.OWN, 0, action::run);
  }

  void listen(InetSocketAddress preferred, Consumer<LineConnection> session) {
    if (server != null) {
      throw new IllegalStateException("the actor [%s] already listens at a port".formatted(name));
    }
    if (!(node.scheduler() instanceof SimulatedTime)) {
      var bound =
          new LineServer(
              name,
              StablePort.bind(node, name, preferred),
              AllowedAccounts.of(node),
              node.scheduler(),
              session);
      server = bound;
      node.publishAddress(name, bound.address());
      readiness.whenReadyForClients(bound::start);
    }
  }

  @Override
  public boolean hasRoom() {
    return mailbox.hasRoom();
  }

  private void onRoom() {
    links.grantCredit();
  }

  @Override
  public void onLetter(PeerId peer, Letter letter) {
    byte[] body = letter.body();
    switch (letter.kind()) {
      case Letter.MESSAGE -> queueMessage(peer, letter);
      case Letter.REPLY ->
          asks.complete(letter.request(), body.length, () -> codec.decodeReply(body, warnings));
      case Letter.FAILURE ->
          asks.fail(letter.request(), new RuntimeFailure.Indeterminate(new String(body, UTF_8)));
      default -> LOG.debug("A letter of the unknown kind [{}] is ignored", letter.kind());
    }
  }

  private void queueMessage(PeerId peer, Letter letter) {
    Origin origin = peer.id().equals(self.id()) ? Origin.OWN : Origin.PEER;
    mailbox.add(origin, letter.body().length, () -> deliver(peer, letter));
  }

  private void deliver(PeerId peer, Letter letter) throws Exception {
    // This node may have rejoined since it told itself the message.
    PeerId from = peer.id().equals(self.id()) ? self : peer;
    try {
      actor.receive(from, codec.decodeMessage(letter.body(), warnings));
    } catch (Exception | Error failure) { // from the user's code
      if (letter.request() != 0) {
        String text = "the actor [%s] on %s failed: %s".formatted(name, self, failure);
        byte[] body = HealthIssue.oneLine(text, MAX_FAILURE_CHARS).getBytes(UTF_8);
        send(from, new Letter(Letter.FAILURE, letter.request(), body));
      }
      throw failure;
    }
  }

  @Override
  public void onUp(PeerId peer, long session) {
    mailbox.add(() -> {
      sessions.put(peer, session);
      announceUp(peer);
    });
  }

  private void announceUp(PeerId peer) throws Exception {
    try {
      actor.onPeerUp(peer);
    } catch (Exception | Error failure) { // from the user's code
      warnings.onGreetingFailed(peer, failure);
      throw failure;
    } finally {
      readiness.update(self, sessions.keySet());
    }
  }

  private void updateReadiness() {
    if (!readiness.isReady()) {
      mailbox.add(() -> readiness.update(self, sessions.keySet()));
    }
  }

  @Override
  public void onDown(PeerId peer, String reason) {
    warnings.onPeerDown(peer, reason);
    mailbox.add(() -> {
      sessions.remove(peer);
      warnings.forgetGreeting(peer);
      actor.onPeerDown(peer);
    });
    asks.failAll(peer::equals, reason);
  }

  private void onRejoined(PeerId next) {
    readiness.beginWait(actor);
    mailbox.add(() -> {
      PeerId former = self;
      self = next;
      warnings.forgetGreeting(former);
      try {
        actor.onPeerDown(former);
      } finally {
        announceUp(next);
      }
    });
  }
}
