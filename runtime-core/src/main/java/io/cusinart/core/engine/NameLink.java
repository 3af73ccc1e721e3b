package io.cusinart.core.engine;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.NamedHandle.Instance;
import io.cusinart.core.internal.handles.NamedHandle.Kind;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.internal.names.NamedCall;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Connects handles to the objects that share one history of their name. To the proxy, they look
 * like the restarts of one actor, so queued calls reach a successor in their order. No call reaches
 * an object of another history. Thread-safe.
 */
final class NameLink implements NamedHandle.Link {

  private record Route(SpawnedHandle<Object> handle, ActorProxy proxy) {}

  private final NamedActors node;
  private final NamedHandle.Definition definition;
  private final ActorTasks.Context context;
  private final UserObjectCodec codec;
  private final AtomicReference<Instance> instance;
  private final AtomicInteger generation = new AtomicInteger();
  private volatile long user;

  /** Keeps the link in the node's weak map. */
  @SuppressWarnings("unused") // only a strong reference
  private final @Nullable Object key;

  /** Set for good when calls of this link are known to be lost. */
  private volatile @Nullable String loss;

  /** Null after a route has ended. Changed only under this object's lock. */
  private volatile @Nullable Route route;

  NameLink(
      NamedActors node,
      NamedHandle.State state,
      ActorTasks.Context context,
      UserObjectCodec codec,
      @Nullable Object key) {
    this.key = key;
    this.node = node;
    this.definition = state.definition();
    this.context = context;
    this.codec = codec;
    this.instance = new AtomicReference<>(state.instance());
    this.user = state.user();
    this.route = routeTo(state.instance());
    if (state.lineage() != state.instance().lineage()
        && (state.instance().checkpointed() || !definition.rebuilds())) {
      this.loss = "has lost calls of this handle";
    }
  }

  @Override
  public synchronized SpawnedHandle<Object> actor() {
    requireIntact();
    Route known = route;
    if (known != null && known.proxy().location.hasEnded()) {
      route = null;
      throw new RuntimeFailure.Indeterminate(
          "earlier calls of the actor [%s] may not have run, and the next one looks for it again: %s"
              .formatted(definition.name(), known.proxy().location.failure().getMessage()));
    }
    // The user differs in another program, and after this node has joined its cluster again.
    if (known == null || user != node.programOf(context)) {
      Instance found = resolve(null);
      known = known == null ? routeTo(found) : known;
      route = known;
    }
    return known.handle();
  }

  @Override
  public void requireIntact() {
    String known = loss;
    if (known != null) {
      throw new RuntimeFailure.Indeterminate(
          "the actor [%s] %s; call named() again for a new handle, and repeat the calls"
              .formatted(definition.name(), known));
    }
  }

  /** Tests if a new handle may use this link for an object. Does not block. */
  boolean leadsTo(Instance living) {
    Route known = route;
    return loss == null
        && generation() == 0
        && instance().equals(living)
        && known != null
        && !known.proxy().location.hasEnded();
  }

  @Override
  public void stop() {
    if (loss == null) {
      routeTo(instance()).handle().close();
    }
  }

  /** No checkpoint may confirm a call whose sender might never see its failure. */
  private void onDroppedCall() {
    if (instance().checkpointed() && loss == null) {
      loss = "may not have run a tell or an ask since its last checkpoint";
    }
  }

  private Route routeTo(Instance first) {
    ActorMonitor.Location location =
        node.spawned.monitor.new Location(addressOf(first), this::next);
    var proxy =
        new ActorProxy(
            node.spawned, new SpawnedActors.Key(first.id(), codec), location, this::onDroppedCall);
    return new Route(new SpawnedHandle<>(location.address(), _ -> proxy), proxy);
  }

  private Optional<ActorAddress> next(ActorAddress lost) {
    Instance known = instance();
    try {
      return Optional.of(addressOf(resolve(known.id().equals(lost.id()) ? known : null)));
    } catch (RuntimeFailure.Unavailable failed) {
      if (!isOpen()) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  private Instance resolve(@Nullable Instance lost) {
    long program = node.programOf(context);
    Instance found = new NameResolver(node, definition, context, lost).resolve();
    if (!instance().isContinuedBy(found, definition)) {
      loss =
          instance().checkpointed()
              ? "was replaced, and has lost the calls since its last checkpoint"
              : "was replaced, and has lost its state, because it is neither Checkpointed nor asked for withRestarts";
    }
    requireIntact();
    if (!instance.getAndSet(found).equals(found)) {
      generation.incrementAndGet();
    }
    user = program;
    return found;
  }

  private ActorAddress addressOf(Instance of) {
    return new ActorAddress(
        of.id(),
        of.label(),
        false,
        of.worker(),
        NamedHandle.ENDLESS_RESTARTS,
        definition.timeout(),
        node.view().self().incarnation(),
        of.program());
  }

  @Override
  public NamedCall wrap(Kind kind, @Nullable Object call) {
    return new NamedCall(kind, codec.encode(call));
  }

  @Override
  public ActorHandle.Action<Object> wrapTell(Object action) {
    return new NamedCall.Tell(wrap(Kind.TELL, action));
  }

  /** Returns the last known object of this history. */
  Instance instance() {
    return requireNonNull(instance.get());
  }

  @Override
  public int generation() {
    return generation.get();
  }

  @Override
  public NamedHandle.State state() {
    Instance known = instance();
    long lineage = loss == null ? known.lineage() : ~known.lineage();
    return new NamedHandle.State(definition, known, user, lineage);
  }

  @Override
  public boolean isOpen() {
    return node.spawned.isOpen();
  }
}
