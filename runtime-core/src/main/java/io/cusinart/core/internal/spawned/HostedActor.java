package io.cusinart.core.internal.spawned;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.core.execution.AttemptScopes;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.internal.spawned.ActorTask.Failure;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.support.exit.ExitError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The object of one actor. It has no thread: the tasks that call it take turns. It keeps the build
 * of its classes loaded until it is closed. Thread-safe.
 */
final class HostedActor {
  private static final Logger LOG = LoggerFactory.getLogger(HostedActor.class);

  /** A turn ends after this time or size of results, so that no result or caller waits long. */
  private static final long MAX_TURN_NANOS = 10_000_000;

  private static final int MAX_RESULT_BYTES = 1 << 20;

  /** The worker and the program of an actor, and its remaining restarts. */
  record Scope(PeerId worker, long program, int restarts) {}

  final Scope scope;
  final ActorHolders holders;

  /** The name of the object's class, for messages. */
  volatile String type = "?";

  private final UserObjectCodec codec;
  private final TaskScope.@Nullable Build build;
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  final AttemptScopes.Kept services = BodyThreads.keepServices();
  private final Turns turns = new Turns();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /** Guarded by the turns. */
  private @Nullable Object object;

  /** Creates an actor without an object, on the thread of a task that uses this build. */
  HostedActor(
      Scope scope, ActorHolders holders, UserObjectCodec codec, TaskScope.@Nullable Build build) {
    this.scope = scope;
    this.holders = holders;
    this.codec = codec;
    this.build = build;
    if (build != null) {
      build.retain();
    }
  }

  /** Runs the factory, and returns the class of the object. */
  Class<?> create(byte[] factory, TaskContext task, Duration timeout) throws Exception {
    try {
      if (!turns.begin(task, false)) {
        throw new RuntimeFailure.Invalid("the program of the actor has ended");
      }
      var context = new ActorContext(task, turns, timeout);
      object = ((ActorHandle.Factory<?>) requireNonNull(codec.decode(factory))).create(context);
      return requireNonNull(object, "the factory of an actor has returned null").getClass();
    } finally {
      turns.end();
    }
  }

  /**
   * Runs calls until one fails or the turn is over.
   *
   * @param onClose runs before a call closes the object
   * @throws InterruptedException if no call has started
   */
  Results call(List<byte[]> calls, TaskContext task, Runnable onClose) throws InterruptedException {
    var values = new ArrayList<byte[]>();
    Failure failure = null;
    services.useForCaller();
    try {
      boolean open = turns.begin(task, false);
      long startNanos = System.nanoTime();
      long bytes = 0;
      while (open && object != null && values.size() < calls.size() && mayGoOn(task)) {
        byte[] call = calls.get(values.size());
        failure = call.length == 0 ? closeInTurn(onClose, values) : run(call, values);
        bytes += failure == null ? values.getLast().length : 0;
        open =
            failure == null
                && bytes < MAX_RESULT_BYTES
                && System.nanoTime() - startNanos < MAX_TURN_NANOS;
      }
    } finally {
      turns.end();
    }
    return conclude(values, failure);
  }

  private Results conclude(List<byte[]> values, @Nullable Failure failure) {
    if (failure != null) {
      BodyThreads.recordFailure(failure.toFlaw());
    }
    return new Results(scope.worker().incarnation(), values, failure);
  }

  /** Runs a read, unless the actor has ended. */
  Results read(byte[] call, TaskContext task) throws InterruptedException {
    var values = new ArrayList<byte[]>();
    services.useForCaller();
    try {
      Failure failure = turns.begin(task, true) && object != null ? run(call, values) : null;
      return conclude(values, failure);
    } finally {
      turns.end();
    }
  }

  /**
   * Clears the interrupt status, which a call must not pass to the next one. A cancellation and the
   * end of the actor set their flags before they interrupt the thread.
   */
  private boolean mayGoOn(TaskContext task) {
    Thread.interrupted();
    return !turns.refusesCalls() && !task.cancelled();
  }

  /** Runs one call and adds its result, or returns its failure. */
  @SuppressWarnings("unchecked") // The caller's compiler has checked the type of the object.
  private @Nullable Failure run(byte[] encoded, List<byte[]> values) {
    String step = "the call cannot be decoded: ";
    try {
      Object call = requireNonNull(codec.decode(encoded));
      Object result = null;
      try {
        if (call instanceof ActorHandle.Call<?, ?> withResult) {
          result = ((ActorHandle.Call<Object, ?>) withResult).apply(requireNonNull(object));
        } else {
          ((ActorHandle.Action<Object>) call).accept(requireNonNull(object));
        }
      } catch (Throwable thrown) { // from the program's code, which fails only this call
        return Failure.of(BodyThreads.describe(thrown));
      }
      step = "the call has run, but its result cannot be sent: ";
      values.add(codec.encode(result));
      return null;
    } catch (RuntimeFailure.Invalid | IncompatibleClassException unusable) {
      return new Failure("", step + unusable.getMessage(), "", null);
    }
  }

  private @Nullable Failure closeInTurn(Runnable onClose, List<byte[]> values) {
    onClose.run();
    try {
      closeObject();
      values.add(codec.encode(null));
      return null;
    } catch (Exception failed) { // from the program's code
      return Failure.of(BodyThreads.describe(failed));
    }
  }

  private void closeObject() throws Exception {
    Object closing = object;
    object = null;
    if (closing instanceof AutoCloseable closeable) {
      closeable.close();
    }
    if (closing != null) {
      services.requireFinished();
    }
  }

  /** Tests if a running call waits for tasks or actors. */
  boolean isWaiting() {
    return turns.isWaiting();
  }

  /** Tests if the calling thread runs a call of this actor. */
  boolean isCaller() {
    return turns.isHeld();
  }

  /**
   * Refuses further calls, and closes the object on another thread after the running ones. Only the
   * first request has an effect.
   */
  void beginClose(Consumer<Throwable> onFailure) {
    if (turns.refuseCalls()) {
      Thread.ofVirtual()
          .name("cusinart-close-actor")
          .inheritInheritableThreadLocals(false)
          .start(() -> closeAndRelease(onFailure));
    }
  }

  /** Interrupts the running calls of an actor that is being closed. */
  void interruptCalls() {
    turns.interruptCalls(build == null ? () -> {} : build::onInterrupt);
  }

  /** Tests if the close that {@link #beginClose} has begun is over. */
  boolean isClosed() {
    return closed.isDone();
  }

  /** Runs an action, which must not block, when {@link #isClosed} has become true. */
  void whenClosed(Runnable action) {
    var _ = closed.thenRun(action);
  }

  private void closeAndRelease(Consumer<Throwable> onFailure) {
    Thread.currentThread().setContextClassLoader(loader);
    turns.beginLast();
    try (services) {
      closeObject();
    } catch (Exception | LinkageError | ExitError failed) { // from the program's code
      LOG.warn("The object of an actor could not be closed", failed);
      onFailure.accept(failed);
    } finally {
      turns.end();
      closed.complete(true);
      if (build != null) {
        build.release();
      }
    }
  }
}
