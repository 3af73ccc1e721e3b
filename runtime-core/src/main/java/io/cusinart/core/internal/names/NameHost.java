package io.cusinart.core.internal.names;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.MethodCall;
import io.cusinart.core.internal.handles.NamedHandle.Instance;
import io.cusinart.core.internal.spawned.ActorHost;
import io.cusinart.core.internal.spawned.Keepers;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.SharedValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The named actors on a worker, and the programs that use them. An actor ends with the last of
 * these, and of the keepers that hold it. Each is itself a {@link Keeper}. Thread-safe.
 */
public final class NameHost {
  private final KernelServices kernel;
  private final MissingWorkers missing;
  private final ActorHost actors;
  private final UserObjectCodec ownCodec;
  private final Keepers keepers;
  private final FactoryCaptures captures;

  /** Guarded by this object, like the fields of the entries. */
  private final Map<UUID, Entry> entries = new HashMap<>();

  /** Creates the host of a worker. */
  public NameHost(
      KernelServices kernel,
      ActorHost actors,
      UserObjectCodec ownCodec,
      Keepers keepers,
      SharedValues shared) {
    this.kernel = kernel;
    this.missing = MissingWorkers.of(kernel.membership());
    this.actors = actors;
    this.ownCodec = ownCodec;
    this.keepers = keepers;
    this.captures = new FactoryCaptures(shared);
  }

  /** Answers a request. Blocks. */
  public NameMessage answer(PeerId from, NameMessage request) {
    return switch (request) {
      case NameMessage.Find(String name) -> new NameMessage.Found(names().find(name).orElse(null));
      case NameMessage.Join join -> join(from, join);
      default -> throw new RuntimeFailure.Invalid("a worker does not answer this request");
    };
  }

  private NameStore names() {
    return require(NameStore.class, "named actors need entities; add io.cusinart:sharding to");
  }

  private CheckpointStore checkpoints() {
    return require(
        CheckpointStore.class, "checkpoints need the file store; pass `--service files` to");
  }

  private <T> T require(Class<T> store, String advice) {
    try {
      return kernel.service(store);
    } catch (RuntimeFailure.Invalid _) {
      throw new RuntimeFailure.Invalid(
          "%s all workers, also %s".formatted(advice, kernel.membership().now().self().id()));
    }
  }

  /** Returns the object for the actor, which is a placeholder if another one has the name. */
  Object create(NamedFactory request, TaskContext task) throws Exception {
    CallingBody body = requireNonNull(BodyThreads.caller());
    TaskScope.Build build = body.build();
    Origin origin = body.originOfChildren();
    var program =
        new ActorAddress.Program(origin.programOf(task.id()), origin.build(), origin.output());
    var owner = new NameStore.Owner(request.id(), kernel.membership().now().self());
    UserObjectCodec codec = build == null ? ownCodec : build.codecs().values();
    fetchEnvironment(task);
    NamedFactory own = takeOver(request, codec);
    var entry = new Entry(request);
    var object =
        new NamedObject(
            request.name(), new NameLease(names(), request.name(), owner, missing), codec, entry);
    add(entry, program.incarnation(), task.id().submitter());
    Optional<Object> made;
    try {
      made = object.create(own, task, this::checkpoints);
    } catch (Throwable failed) { // from the program's code
      try (object) {
        throw failed;
      }
    }
    if (made.isEmpty()) {
      object.close();
      return "loser";
    }
    Class<?> type = made.get().getClass();
    String label = "%s [%s]".formatted(type.getSimpleName(), request.name());
    boolean checkpointed = made.get() instanceof Checkpointed;
    actors.keep(request.id(), label);
    entry.open(
        type,
        new Instance(owner.id(), owner.worker(), label, program, object.lineage(), checkpointed));
    return object;
  }

  /** The worker keeps it for the actor's tasks, which may first ask after the program's end. */
  private static void fetchEnvironment(TaskContext task) {
    try {
      var _ = task.service(ProgramEnvironment.class);
    } catch (RuntimeFailure.Unavailable _) {
      // Only a task that needs the environment fails.
    }
  }

  /** Makes the actor a keeper, and returns a factory whose values and actors last as long. */
  private NamedFactory takeOver(NamedFactory request, UserObjectCodec codec)
      throws InterruptedException {
    // Otherwise this actor could hold the one that has spawned it, and neither would ever end.
    boolean mayHold = actors.holdersOf(request.id()).isEmpty();
    Keeper keeper = actors.makeKeeper(request.id());
    BiConsumer<UUID, PeerId> hold =
        mayHold ? (actor, worker) -> keepers.hold(actor, worker, keeper) : (_, _) -> {};
    byte[] factory =
        captures.takeOver(request.factory(), new FactoryCaptures.Factory(keeper, codec, hold));
    return new NamedFactory(
        request.name(), request.type(), request.id(), request.earlier(), factory);
  }

  private synchronized void add(Entry entry, long program, long sender) {
    entries.put(entry.id, entry);
    entry.addUser(userOf(program, sender).orElse(program), program);
  }

  /** The program of a named actor may have ended, and then the node that asks stands for it. */
  private Optional<Long> userOf(long program, long sender) {
    return LongStream.of(program, sender)
        .boxed()
        .filter(each -> kernel.membership().now().member(each).isPresent())
        .findFirst();
  }

  private synchronized NameMessage join(PeerId from, NameMessage.Join request) {
    Entry entry = entries.get(request.id());
    if (entry == null) {
      actors.release(request.id()); // ends the placeholder of a loser
      return new NameMessage.Gone();
    }
    Optional<Long> user = userOf(request.program(), from.incarnation());
    if (entry.instance == null || entry.ending || user.isEmpty()) {
      return new NameMessage.Busy();
    }
    if (!MethodCall.hasSupertype(entry.type, request.type())) {
      throw new RuntimeFailure.Invalid(
          "the actor [%s] is of type %s, and not %s; use another name, or ask for its type"
              .formatted(entry.name, entry.type.getSimpleName(), request.type()));
    }
    entry.addUser(user.get(), request.program());
    return new NameMessage.Joined(entry.instance);
  }

  /** Ends the actors that only this program has used. Does not block. */
  public synchronized void endProgram(long program) {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.users.remove(program)) {
        entry.endIfUnused();
      }
    }
  }

  /** Releases the values of ended keepers, and the actors that have lost them. Does not block. */
  public synchronized void endKeepers(Set<Keeper> ended) {
    captures.endKeepers(ended);
    List.copyOf(entries.values()).forEach(Entry::endIfUnused);
  }

  /** An actor from its claim to the name until its object is closed. */
  private final class Entry implements NamedObject.Lifecycle {
    private final UUID id;
    private final String name;
    private final Set<Long> users = new HashSet<>();
    private Class<?> type = Object.class;
    private @Nullable Instance instance;
    private boolean ending;

    Entry(NamedFactory request) {
      this.id = request.id();
      this.name = request.name();
    }

    /** A node need not stand for an ended program if a keeper holds the actor. */
    void addUser(long user, long program) {
      if (user == program
          || actors.holdersOf(id).stream().noneMatch(keeper -> keeper.worker() == user)) {
        users.add(user);
      }
    }

    void endIfUnused() {
      if (users.isEmpty() && actors.holdersOf(id).isEmpty()) {
        end();
      }
    }

    void open(Class<?> made, Instance living) {
      synchronized (NameHost.this) {
        type = made;
        instance = living;
      }
    }

    @Override
    public void end() {
      onClosing();
      actors.release(id);
    }

    @Override
    public void onClosing() {
      synchronized (NameHost.this) {
        ending = true;
      }
    }

    @Override
    public void onClosed() {
      synchronized (NameHost.this) {
        entries.remove(id);
      }
      if (instance != null) {
        actors.release(id);
      }
    }
  }
}
