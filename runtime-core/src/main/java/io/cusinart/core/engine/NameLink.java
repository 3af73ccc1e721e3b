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
 * Connects a handle to the objects of its name. To the proxy, they look like the restarts of one
 * actor, so queued calls reach a successor in their order. Thread-safe.
 */
final class NameLink implements NamedHandle.Link {

  private record Route(SpawnedHandle<Object> handle, ActorMonitor.Location location) {}

  private final NamedActors node;
  private final NamedHandle.Definition definition;
  private final ActorTasks.Context context;
  private final UserObjectCodec codec;
  private final AtomicReference<Instance> instance;
  private final AtomicInteger generation = new AtomicInteger();
  private volatile long user;

  /** Null after a route has ended. Guarded by this object. */
  private @Nullable Route route;

  NameLink(
      NamedActors node,
      NamedHandle.State state,
      ActorTasks.Context context,
      UserObjectCodec codec) {
    this.node = node;
    this.definition = state.definition();
    this.context = context;
    this.codec = codec;
    this.instance = new AtomicReference<>(state.instance());
    this.user = state.user();
    this.route = routeTo(state.instance());
  }

  @Override
  public synchronized SpawnedHandle<Object> actor() {
    Route known = route;
    if (known != null && known.location().hasEnded()) {
      route = null;
      throw new RuntimeFailure.Indeterminate(
          "earlier calls of the actor [%s] may not have run, and the next one looks for it again: %s"
              .formatted(definition.name(), known.location().failure().getMessage()));
    }
    // The user differs in another program, and after this node has joined its cluster again.
    if (known == null || user != node.programOf(context)) {
      Instance found = resolve(null);
      known = known == null ? routeTo(found) : known;
      route = known;
    }
    return known.handle();
  }

  private Route routeTo(Instance first) {
    ActorMonitor.Location location =
        node.spawned.monitor.new Location(addressOf(first), this::next);
    var proxy = new ActorProxy(node.spawned, new SpawnedActors.Key(first.id(), codec), location);
    return new Route(new SpawnedHandle<>(location.address(), _ -> proxy), location);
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

  @Override
  public Instance instance() {
    return requireNonNull(instance.get());
  }

  @Override
  public int generation() {
    return generation.get();
  }

  @Override
  public NamedHandle.State stateWith(long lineage) {
    return new NamedHandle.State(definition, instance(), user, lineage);
  }

  @Override
  public boolean isOpen() {
    return node.spawned.isOpen();
  }
}
