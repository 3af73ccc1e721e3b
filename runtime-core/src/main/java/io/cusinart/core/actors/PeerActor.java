package io.cusinart.core.actors;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An actor that runs on each worker. Its instances are peers: they are all equal, and any of them
 * may join or fail. {@code cusinart up --lib FILE.java} starts a public subclass that has a public
 * constructor without parameters.
 *
 * <p>The actor handles one message or event at a time, so its fields need no locks. Any thread may
 * call the final methods, and a task gets its worker's instance from {@code
 * task.service(MyActor.class)}. After the actor's start, that call waits for up to 5 s until the
 * instances on the other workers are up.
 *
 * <ol>
 *   <li>Messages from a peer arrive in order, at most once, and only between its {@link #onPeerUp}
 *       and {@link #onPeerDown}.
 *   <li>A loss is never silent: if a message to a peer that is up is lost, both sides get {@code
 *       onPeerDown} before any later message arrives. A slow peer only takes longer.
 *   <li>A message to oneself behaves like any other: it is copied when it is sent, and queued. A
 *       planned stop handles the queue, or logs how much of it is lost.
 *   <li>An exception in a handler is logged with its line, and the actor continues with its state.
 *   <li>A full mailbox, a blocked handler or a failed {@code onPeerUp} shows in {@code cusinart
 *       status}, and harms no other service.
 * </ol>
 *
 * <p>A running node keeps the code that it has started with. A program that contains an edited
 * version of the actor logs a warning.
 *
 * @param <M> the type of the messages, usually a sealed interface of records. They may contain the
 *     same types as those of a {@link io.cusinart.core.services.RecordCodec}, and have up to 4 MiB
 */
public abstract class PeerActor<M> implements NodePlugin, Executor {

  private final String name;
  private final Class<M> messageType;
  private final AtomicReference<@Nullable ActorCell<M>> cell = new AtomicReference<>();

  /**
   * Creates an actor that is not started yet.
   *
   * @param name identifies the actor's peers: 1 to 26 lower-case letters, digits and hyphens
   */
  protected PeerActor(String name, Class<M> messageType) {
    if (!name.matches("[a-z][a-z0-9-]{0,25}")) {
      throw new IllegalArgumentException(
          "the name of an actor must be 1 to 26 of a-z 0-9 - and begin with a letter but is [%s]"
              .formatted(name));
    }
    this.name = name;
    this.messageType = Objects.requireNonNull(messageType, "messageType");
  }

  /** Prepares the actor, before any other handler runs. An exception ends the starting node. */
  protected void onStart(KernelServices node) throws Exception {}

  /** Handles a message. It may block, which delays only this actor. */
  protected abstract void receive(PeerId from, M message) throws Exception;

  /**
   * Called when messages can be exchanged with a peer, for the first time or again. Tell the peer
   * here what it must know. The first peer that comes up is this actor {@linkplain #self itself}.
   */
  protected void onPeerUp(PeerId peer) throws Exception {}

  /**
   * Called when a peer has left, died or been silent for 10 s, or when a message between the two
   * was lost. The latest messages in both directions may be missing.
   */
  protected void onPeerDown(PeerId peer) throws Exception {}

  /**
   * Returns this actor as a peer. If its node is removed from the cluster and joins again, the
   * actor keeps its state, timers and messages to itself, but this peer goes down and a new one
   * comes up.
   */
  public final PeerId self() {
    return cell().self();
  }

  /** Returns the peers that are up, including this one, sorted by the names of their nodes. */
  public final List<PeerId> peers() {
    return cell().peers();
  }

  /**
   * Sends a copy of a message. Never blocks: while the peer's mailbox is full, messages wait here,
   * in up to a quarter of the heap. A message to a peer that is not up is dropped with a warning in
   * the log.
   *
   * @throws IllegalArgumentException if the message is too large, or would not read back equal
   * @throws RuntimeFailure.Unavailable if the peer is this actor, and its mailbox is full
   */
  public final void tell(PeerId peer, M message) {
    cell().tell(peer, message);
  }

  /**
   * {@linkplain #tell Tells} all {@link #peers}, including this one. If it throws an exception, no
   * peer was told.
   */
  public final void tellAll(M message) {
    cell().tellAll(message);
  }

  /**
   * Sends a request, in order with other messages, and returns its {@linkplain #reply reply}. The
   * stage fails with {@link RuntimeFailure.Unavailable} if the request was not sent. It fails with
   * {@link RuntimeFailure.Indeterminate} if the peer goes down, its {@code receive} throws an
   * exception, or the timeout expires.
   *
   * <p>The stage completes outside the actor, and in no order with the peer's messages. To use the
   * reply in the actor, {@linkplain #ask(PeerId, Function, Duration, ReplyHandler) pass a handler}.
   *
   * <p>A callback on the stage has no such order even if the actor is its executor, and nothing
   * logs its exceptions. A handler may wait for the stage, also with a full mailbox, because the
   * reply passes the waiting messages. The actor handles nothing else meanwhile, so the request
   * times out if it has asked itself, or if two peers wait for each other.
   *
   * @param request creates the message, with the given address as one of its components
   * @throws IllegalArgumentException if the message is too large, or would not read back equal
   */
  public final <R> CompletionStage<R> ask(
      PeerId peer, Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return cell().ask(peer, request, timeout);
  }

  /**
   * Sends a request, and lets the actor handle its outcome once, unless the node stops first. A
   * reply is handled in order with the other messages of the peer that has sent it. The failures
   * are those of {@link #ask(PeerId, Function, Duration)}; if the peer goes down, the handler runs
   * after {@link #onPeerDown}.
   *
   * @param request creates the message, with the given address as one of its components
   * @throws IllegalArgumentException if the message is too large, or would not read back equal
   * @throws RuntimeFailure.Unavailable if this actor's mailbox is full, or too many of its requests
   *     are pending; the handler does not run then
   */
  public final <R> void ask(
      PeerId peer,
      Function<ReplyTo<R>, ? extends M> request,
      Duration timeout,
      ReplyHandler<R> handler) {
    cell().ask(peer, request, timeout, Objects.requireNonNull(handler, "handler"));
  }

  /**
   * Answers a request, at any time and on any peer. Only the first timely reply counts.
   *
   * @param value a record, an enum, or one of the JDK's values and collections
   * @throws IllegalArgumentException if the value is too large, or would not read back equal
   */
  public final <R> void reply(ReplyTo<R> to, R value) {
    cell().reply(to, value);
  }

  /**
   * Tells this actor a message after a delay. Once a handler has closed the registration, the
   * message does not arrive, even if it was already due.
   */
  public final Registration tellAfter(Duration delay, M message) {
    return cell().startTimer(delay, false, message);
  }

  /** Like {@link #tellAfter}, but starts the timer again each time its message has been handled. */
  public final Registration tellEvery(Duration delay, M message) {
    if (!delay.isPositive()) {
      throw new IllegalArgumentException("delay must be positive but is " + delay);
    }
    return cell().startTimer(delay, true, message);
  }

  /**
   * Queues an action, which runs like a handler and may therefore use the actor's fields.
   *
   * @throws RejectedExecutionException if the mailbox is full, or the node has stopped
   */
  @Override
  public final void execute(Runnable action) {
    cell().execute(Objects.requireNonNull(action, "action"));
  }

  /**
   * Accepts clients such as {@code nc} at a TCP port. Call it once, in {@link #onStart}; the node
   * then prints the address. A simulated node opens no port. A loopback address serves only the
   * {@link AllowedAccounts}, and any other address serves everybody, without authentication.
   *
   * @param host the address to listen on, such as {@code 127.0.0.1}
   * @param port the preferred port, or 0 for any. The nodes of {@code cusinart up} use consecutive
   *     ports from there. If its port is taken, a node picks another, and keeps it for later starts
   * @param session serves one client on a virtual thread, outside the actor. The connection is
   *     closed when it returns
   */
  protected final void listen(String host, int port, Consumer<LineConnection> session) {
    cell().listen(new InetSocketAddress(host, port), session);
  }

  /** Returns the class of this actor, by which tasks find it. */
  @Override
  public Set<Class<?>> provides() {
    return Set.of(getClass());
  }

  /**
   * Starts the actor on a real or simulated node.
   *
   * @throws IllegalStateException if this instance was started before
   */
  @Override
  public final void start(KernelServices node) {
    var created = new ActorCell<>(this, name, messageType, node);
    if (!cell.compareAndSet(null, created)) {
      throw new IllegalStateException(
          "the actor [%s] was started before; create an instance for each start of a node"
              .formatted(name));
    }
    created.start();
  }

  private ActorCell<M> cell() {
    ActorCell<M> started = cell.get();
    if (started == null) {
      throw new IllegalStateException(
          "the actor [%s] has not started; use it from onStart on".formatted(name));
    }
    return started;
  }
}
