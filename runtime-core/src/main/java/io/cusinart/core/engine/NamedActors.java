package io.cusinart.core.engine;

import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.names.NameHost;
import io.cusinart.core.internal.names.NameMessage;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates the handles of named actors on one node, and reaches their workers. Thread-safe. */
public final class NamedActors {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/-]{0,199}");
  private static final byte[] NO_FACTORY = {};

  /** Equal for the requests whose handles may share a link. The link keeps its key alive. */
  private record Key(
      NamedHandle.Definition withoutFactory,
      ByteBuffer factory,
      long program,
      UserObjectCodec codec) {

    static Key of(NamedHandle.Definition of, long program, UserObjectCodec codec) {
      var withoutFactory =
          new NamedHandle.Definition(
              of.name(),
              of.type(),
              NO_FACTORY,
              of.target(),
              of.timeout(),
              of.memoryBytes(),
              of.rebuilds());
      return new Key(withoutFactory, ByteBuffer.wrap(of.factory()), program, codec);
    }
  }

  final SpawnedActors spawned;
  private final KernelServices kernel;
  private final boolean worker;
  private final PeerClient<NameMessage, NameMessage> peers;

  /** Lets a program ask for a name in each request, without a queue or a search for each. */
  private final Map<Key, WeakReference<NameLink>> links = new WeakHashMap<>();

  NamedActors(KernelServices kernel, SpawnedActors spawned, boolean worker) {
    this.kernel = kernel;
    this.spawned = spawned;
    this.worker = worker;
    this.peers = kernel.peers().register(NameMessage.PROTOCOL, PeerHandler.blocking(this::answer));
  }

  <T> NamedActor<T> named(
      String name, Class<?> type, ActorHandle.@Nullable Factory<T> factory, ActorOptions options) {
    if (!NAME.matcher(name).matches()) {
      throw new RuntimeFailure.Invalid(
          "the name of an actor must be 1 to 200 of A-Z a-z 0-9 . _ : / - and begin with a letter or digit, but is [%s]"
              .formatted(HealthIssue.oneLine(name, 80)));
    }
    ClusterExecutionEngine engine = spawned.tasks.engine();
    engine.rejectUnsupported(Options.DEFAULT.withTarget(options.target()));
    UserObjectCodec codec = engine.submitters.codecsOf(BodyThreads.caller()).values();
    var definition =
        new NamedHandle.Definition(
            name,
            type.getSimpleName(),
            factory == null ? NO_FACTORY : codec.encode(factory),
            options.target(),
            options.timeout(),
            options.memoryBytes(),
            options.restarts() > 0);
    // The context is captured afterwards, because the encoding may extend the program's build.
    ActorTasks.Context context = spawned.tasks.captureContext();
    var key = Key.of(definition, programOf(context), codec);
    var resolver = new NameResolver(this, definition, context, null);
    NamedHandle.Instance found =
        knownLink(key)
            .flatMap(known -> resolver.confirm(known.instance()))
            .orElseGet(resolver::resolve);
    var state = new NamedHandle.State(definition, found, programOf(context), found.lineage());
    NameLink link = sharedLink(key, state, context);
    return new NamedHandle<>(state, _ -> link);
  }

  private synchronized Optional<NameLink> knownLink(Key key) {
    return Optional.ofNullable(links.get(key)).map(WeakReference::get);
  }

  private synchronized NameLink sharedLink(
      Key key, NamedHandle.State state, ActorTasks.Context context) {
    NameLink link = knownLink(key).filter(known -> known.leadsTo(state.instance())).orElse(null);
    if (link == null) {
      link = new NameLink(this, state, context, key.codec(), key);
      links.remove(key);
      links.put(key, new WeakReference<>(link));
    }
    return link;
  }

  /** Returns the link for a handle that a codec has decoded. */
  NamedHandle.Link linkOf(NamedHandle.State state, UserObjectCodec codec) {
    return new NameLink(this, state, spawned.tasks.captureContext(), codec, null);
  }

  void requireOpen() {
    if (!spawned.isOpen()) {
      throw new RuntimeFailure.Unavailable("the engine is closed", Duration.ofSeconds(1));
    }
  }

  MembershipView view() {
    return kernel.membership().now();
  }

  boolean isWorker() {
    return worker;
  }

  long programOf(ActorTasks.Context context) {
    long program = context.origin().program();
    return program == 0 ? view().self().incarnation() : program;
  }

  byte[] encode(Object ofRuntime) {
    return spawned.tasks.engine().submitters.codecsOf(null).values().encode(ofRuntime);
  }

  ActorAddress place(ActorTask.Spawn request, ActorTasks.Context context, Target target) {
    return spawned.placer.place(request, context, target);
  }

  CompletionStage<NameMessage> ask(PeerId to, NameMessage request) {
    return to.equals(view().self())
        ? CompletableFuture.supplyAsync(() -> answer(to, request), kernel.scheduler()::execute)
        : peers.call(to, request);
  }

  private NameMessage answer(PeerId from, NameMessage request) {
    return kernel
        .findService(NameHost.class)
        .map(host -> host.answer(from, request))
        .orElseGet(NameMessage.Busy::new);
  }
}
