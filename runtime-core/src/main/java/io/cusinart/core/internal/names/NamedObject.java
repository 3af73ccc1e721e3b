package io.cusinart.core.internal.names;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.core.internal.handles.NamedHandle.Kind;
import io.cusinart.core.internal.handles.NamedHandle.Refusal;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.UserObjectCodec;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The object of a named actor, around that of the program. It lets calls pass while it has the
 * name, and saves the checkpoints. As for any actor, only calls that read run together.
 */
@SuppressWarnings("try") // The object of the program may throw any exception when it is closed.
final class NamedObject implements AutoCloseable {

  /** The steps by which the host ends this actor, and learns of its end. */
  interface Lifecycle {
    void end();

    void onClosing();

    void onClosed();
  }

  private final String name;
  private final NameLease lease;
  private final UserObjectCodec codec;
  private final Lifecycle host;
  private @Nullable Object object;
  private CheckpointStore.@Nullable Checkpoint checkpoint;
  private boolean unsaved;

  NamedObject(String name, NameLease lease, UserObjectCodec codec, Lifecycle host) {
    this.name = name;
    this.lease = lease;
    this.codec = codec;
    this.host = host;
  }

  /** Runs the program's factory and loads the checkpoint; empty if another object has the name. */
  Optional<Object> create(NamedFactory request, TaskContext task, Supplier<CheckpointStore> store)
      throws Exception {
    if (!lease.acquire(request.earlier())) {
      return Optional.empty();
    }
    var factory = (ActorHandle.Factory<?>) requireNonNull(codec.decode(request.factory()));
    Object made = requireNonNull(factory.create(task), "the factory of an actor has returned null");
    object = made;
    // Opening the checkpoint would keep a successor from saving.
    if (!lease.isHeld()) {
      return Optional.empty();
    }
    checkpoint =
        made instanceof Checkpointed state ? store.get().open(name, request.type(), state) : null;
    return Optional.of(made);
  }

  long lineage() {
    return checkpoint == null ? ThreadLocalRandom.current().nextLong() : checkpoint.lineage();
  }

  /** Returns the result of a call, or a {@link Refusal} if it has not run. */
  @SuppressWarnings("unchecked") // The type of the object was checked when its program joined.
  @Nullable Object call(Kind kind, byte[] encoded) throws Exception {
    Object call;
    try {
      call = codec.decode(encoded);
      if (!lease.isHeld()) {
        return giveWay();
      }
    } catch (IncompatibleClassException foreign) {
      return new Refusal(
          "the actor [%s] was created by another build, and cannot run this call (%s); call it through an interface with as(), or stop() it"
              .formatted(name, foreign.problem()),
          false);
    } catch (RuntimeFailure failed) {
      return new Refusal(failed.getMessage(), failed instanceof RuntimeFailure.Unavailable);
    }
    if (kind == Kind.SAVE || kind == Kind.FLUSH) {
      return kind == Kind.SAVE || unsaved ? save() : null;
    }
    if (kind != Kind.READ) {
      unsaved = true;
    }
    if (call instanceof ActorHandle.Call<?, ?> withResult) {
      return ((ActorHandle.Call<Object, ?>) withResult).apply(requireNonNull(object));
    }
    ((ActorHandle.Action<Object>) requireNonNull(call)).accept(requireNonNull(object));
    return null;
  }

  private @Nullable Refusal save() throws IOException {
    if (checkpoint != null && !checkpoint.save(false)) {
      return giveWay();
    }
    unsaved = false;
    return null;
  }

  private Refusal giveWay() {
    checkpoint = null;
    host.end();
    return new Refusal(
        "a call of the actor [%s] has not run, because its object was replaced".formatted(name),
        true);
  }

  /** Frees the name last, so that a successor finds the state saved and the object closed. */
  @Override
  public void close() throws Exception {
    host.onClosing();
    try (AutoCloseable _ = host::onClosed;
        AutoCloseable _ = lease::release;
        AutoCloseable _ = object instanceof AutoCloseable closeable ? closeable : null) {
      if (checkpoint != null && !checkpoint.save(true)) {
        throw new RuntimeFailure.Indeterminate(
            "the actor [%s] has not saved its state, because its object or checkpoint was replaced"
                .formatted(name));
      }
    }
  }
}
