package io.cusinart.core.engine;

import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.Tells;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.internal.handles.SpawnedHandle.Caller;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An actor as this node's handles see it. Admits their calls, and reports failed tells to their
 * senders. Thread-safe.
 */
final class ActorProxy implements SpawnedHandle.Proxy {
  private static final byte[] CLOSE = {};
  private static final CompletionStage<@Nullable Object> DONE =
      CompletableFuture.completedStage(true);

  private final SpawnedActors node;
  private final SpawnedActors.Key key;
  final ActorMonitor.Location location;
  private final CallSender sender;
  private final ReadSender reads;
  private final AtomicBoolean lossReported = new AtomicBoolean();

  /**
   * Creates a proxy.
   *
   * @param onDropped learns of each tell or ask that the runtime fails, before a later call is sent
   */
  ActorProxy(
      SpawnedActors node,
      SpawnedActors.Key key,
      ActorMonitor.Location location,
      Runnable onDropped) {
    this.node = node;
    this.key = key;
    this.location = location;
    this.sender = new CallSender(node, key.codec(), location, this, onDropped);
    this.reads = new ReadSender(node, key.codec(), location, sender);
    node.census.add(this);
  }

  /** Returns this node's calls and reads that are queued or running. */
  UnansweredCalls.Group unansweredCalls() {
    ActorAddress actor = location.address();
    return new UnansweredCalls.Group(
        actor.node().value(), actor.type(), (long) sender.unanswered() + reads.unanswered());
  }

  @Override
  public ActorAddress address() {
    return location.address();
  }

  @Override
  public CompletionStage<String> ended() {
    return location.watch();
  }

  @Override
  @SuppressWarnings("unchecked") // The caller's compiler has checked the type of the result.
  public <R extends @Nullable Object> CompletionStage<R> send(Object call, Caller caller) {
    byte[] bytes = key.codec().encode(call);
    return (CompletionStage<R>)
        switch (caller) {
          case BLOCKS -> afterTells(() -> enqueueAwaited(bytes));
          case TAKES_STAGE -> enqueue(bytes, false);
          case IGNORES_RESULT -> tell(bytes);
        };
  }

  @Override
  @SuppressWarnings("unchecked") // The caller's compiler has checked the type of the result.
  public <R extends @Nullable Object> CompletableFuture<R> read(Object call, Duration timeout) {
    Duration checked = Options.DEFAULT.withTimeout(timeout).timeout();
    if (node.isCalledFromItself(address())) {
      throw new RuntimeFailure.Invalid(
          "%s would wait for itself; call its method directly".formatted(address()));
    }
    node.requireOpen();
    return (CompletableFuture<R>) reads.send(key.codec().encode(call), checked);
  }

  @Override
  public void close() {
    var _ =
        Stages.join(
            afterTells(() -> location.hasEnded() || !node.isOpen() ? DONE : enqueueAwaited(CLOSE)));
    if (address().closeable() && location.wasLost() && !lossReported.getAndSet(true)) {
      throw new RuntimeFailure.Indeterminate(
          "%s was lost with its worker, so its close method may not have run".formatted(address()));
    }
  }

  private CompletionStage<@Nullable Object> enqueueAwaited(byte[] bytes) {
    if (node.isCalledFromItself(address())) {
      throw new RuntimeFailure.Invalid(
          "%s would wait for itself; call its method directly, or use tell".formatted(address()));
    }
    return enqueue(bytes, true);
  }

  private CompletionStage<@Nullable Object> enqueue(byte[] bytes, boolean awaited) {
    ActorTasks.Context context = node.tasks.captureContextOfCall(bytes.length == 0);
    node.admit(sender);
    var result = new TaskFuture<@Nullable Object>();
    sender.add(new QueuedCall(bytes, context, result, null, awaited));
    return result;
  }

  private CompletionStage<@Nullable Object> tell(byte[] bytes) {
    ActorTasks.Context context = node.tasks.captureContextOfCall(false);
    Tells known = node.tellsOfCaller(key.codec());
    Tells tells = known == null ? new Tells() : known;
    tells.waitFor(sender, () -> node.admit(sender));
    sender.add(new QueuedCall(bytes, context, null, tells.add(sender), false));
    if (known == null) {
      // The task for which this thread works is unknown, and could not wait for the tell.
      tells
          .finish(null, true)
          .ifPresent(failure -> Stages.join(CompletableFuture.failedStage(failure)));
    }
    return DONE;
  }

  /** Makes a call, whose outcome gives way to the first failure of the caller's earlier tells. */
  private CompletionStage<@Nullable Object> afterTells(
      Supplier<CompletionStage<@Nullable Object>> call) {
    Tells tells = node.tellsOfCaller(key.codec());
    Tells.Mark earlier = tells == null ? null : tells.mark(key.id());
    CompletionStage<@Nullable Object> result = call.get();
    if (tells == null || earlier == null) {
      return result;
    }
    var _ = Stages.join(result.handle((_, _) -> true));
    return tells
        .takeFailure(earlier)
        .map(CompletableFuture::<@Nullable Object>failedStage)
        .orElse(result);
  }
}
