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
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The object of a named actor, around that of the program. It lets calls pass while it has the
 * name, and saves the checkpoints. As for any actor, only calls that read run together.
 *
 * <p>A checkpoint is a state between two calls. An interrupted call may have left another, so it
 * ends an object that has checkpoints, and nothing more is saved.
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
  private BooleanSupplier cancelled = () -> false;
  private boolean unsaved;
  private boolean torn;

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
    cancelled = task::cancelled;
    try {
      // Opening the checkpoint would keep a successor from saving.
      if (!lease.isHeld()) {
        return Optional.empty();
      }
      checkpoint =
          made instanceof Checkpointed state ? store.get().open(name, request.type(), state) : null;
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate outage) {
      throw new NamedFailure.NotNow(
          "the actor [%s] cannot be created now: %s".formatted(name, outage.getMessage()));
    }
    return Optional.of(made);
  }

  long lineage() {
    return checkpoint == null ? ThreadLocalRandom.current().nextLong() : checkpoint.lineage();
  }

  /** Returns the result of a call, or a {@link Refusal} if it has not run. */
  @Nullable Object call(Kind kind, byte[] encoded) throws Exception {
    boolean changes = kind == Kind.CALL || kind == Kind.TELL;
    Object call;
    try {
      call = codec.decode(encoded);
      if (!lease.isHeld() || (changes && checkpoint != null && !checkpoint.markOutdated())) {
        return giveWay();
      }
    } catch (IncompatibleClassException foreign) {
      return new Refusal(
          "the actor [%s] was created by another build, and cannot run this call (%s); call it through an interface with as(), or stop() it"
              .formatted(name, foreign.problem()),
          false);
    } catch (RuntimeFailure.Unavailable
        | RuntimeFailure.Indeterminate
        | UncheckedIOException
        | CancellationException outage) {
      return new Refusal(
          "a call of the actor [%s] has not run: %s".formatted(name, outage.getMessage()), true);
    } catch (RuntimeFailure failed) {
      return new Refusal(failed.getMessage(), false);
    }
    if (kind == Kind.SAVE || kind == Kind.FLUSH) {
      return kind == Kind.SAVE || unsaved ? save() : null;
    }
    return changes && checkpoint != null ? change(call) : run(call);
  }

  private @Nullable Object change(@Nullable Object call) throws Exception {
    if (cancelled.getAsBoolean()) {
      return new Refusal(
          "a call of the actor [%s] was cancelled before it ran".formatted(name), true);
    }
    unsaved = true;
    Object result;
    try {
      result = run(call);
    } catch (Throwable failed) { // from the program's code
      requireUninterrupted();
      throw failed;
    }
    requireUninterrupted();
    return result;
  }

  /** The caller's node replaces this message if it knows of a timeout or of its program's end. */
  private void requireUninterrupted() {
    if (cancelled.getAsBoolean()) {
      torn = true;
      host.end();
      throw new NamedFailure.Interrupted(
          "a call of the actor [%s] was interrupted, because its worker is stopping or its programs have ended; the calls since its last checkpoint are lost"
              .formatted(name));
    }
  }

  @SuppressWarnings("unchecked") // The type of the object was checked when its program joined.
  private @Nullable Object run(@Nullable Object call) throws Exception {
    if (call instanceof ActorHandle.Call<?, ?> withResult) {
      return ((ActorHandle.Call<Object, ?>) withResult).apply(requireNonNull(object));
    }
    ((ActorHandle.Action<Object>) requireNonNull(call)).accept(requireNonNull(object));
    return null;
  }

  private @Nullable Refusal save() throws IOException {
    try {
      if (checkpoint != null && !checkpoint.save()) {
        return giveWay();
      }
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate outage) {
      return new Refusal(
          "the actor [%s] cannot save its state now: %s".formatted(name, outage.getMessage()),
          true);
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
      if (torn) {
        throw new RuntimeFailure.Indeterminate(
            "the actor [%s] has lost the calls since its last checkpoint, because one was interrupted"
                .formatted(name));
      }
      if (checkpoint != null && !checkpoint.save()) {
        throw new RuntimeFailure.Indeterminate(
            "the actor [%s] has not saved its state, because its object or checkpoint was replaced"
                .formatted(name));
      }
    }
  }
}
