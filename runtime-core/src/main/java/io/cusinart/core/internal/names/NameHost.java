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
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The named actors on a worker, and the programs that use them. An actor ends with the last of
 * these. Until then, the worker holds the build and the values of its spawner. Thread-safe.
 */
public final class NameHost {
  private final KernelServices kernel;
  private final MissingWorkers missing;
  private final ActorHost actors;
  private final UserObjectCodec ownCodec;
  private final LongConsumer onReleased;

  /** Guarded by this object, like the fields of the entries. */
  private final Map<UUID, Entry> entries = new HashMap<>();

  /**
   * Creates the host of a worker.
   *
   * @param onReleased is called for an ended program when one of its actors has been closed
   */
  public NameHost(
      KernelServices kernel, ActorHost actors, UserObjectCodec ownCodec, LongConsumer onReleased) {
    this.kernel = kernel;
    this.missing = MissingWorkers.of(kernel.membership());
    this.actors = actors;
    this.ownCodec = ownCodec;
    this.onReleased = onReleased;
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
    var entry = new Entry(request, program.incarnation());
    var object =
        new NamedObject(
            request.name(),
            new NameLease(names(), request.name(), owner, missing),
            build == null ? ownCodec : build.codecs().values(),
            entry);
    add(entry, userOf(program.incarnation(), task.id().submitter()).orElse(program.incarnation()));
    Optional<Object> made;
    try {
      made = object.create(request, task, this::checkpoints);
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

  private synchronized void add(Entry entry, long user) {
    entries.put(entry.id, entry);
    entry.users.add(user);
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
    entry.users.add(user.get());
    return new NameMessage.Joined(entry.instance);
  }

  /** Ends the actors that only this program has used. Does not block. */
  public synchronized void endProgram(long program) {
    for (Entry entry : List.copyOf(entries.values())) {
      entry.spawnerEnded |= entry.spawner == program;
      if (entry.users.remove(program) && entry.users.isEmpty()) {
        entry.end();
      }
    }
  }

  /** Tests if an actor still needs the build and the values of a program. */
  public synchronized boolean holds(long program) {
    return entries.values().stream().anyMatch(each -> each.spawner == program);
  }

  /** An actor from its claim to the name until its object is closed. */
  private final class Entry implements NamedObject.Lifecycle {
    private final UUID id;
    private final String name;
    private final long spawner;
    private final Set<Long> users = new HashSet<>();
    private Class<?> type = Object.class;
    private @Nullable Instance instance;
    private boolean ending;
    private boolean spawnerEnded;

    Entry(NamedFactory request, long spawner) {
      this.id = request.id();
      this.name = request.name();
      this.spawner = spawner;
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
      boolean released;
      synchronized (NameHost.this) {
        entries.remove(id);
        released = spawnerEnded;
      }
      if (instance != null) {
        actors.release(id);
      }
      if (released) {
        onReleased.accept(spawner);
      }
    }
  }
}
