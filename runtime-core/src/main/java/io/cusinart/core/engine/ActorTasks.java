package io.cusinart.core.engine;

import static java.util.Objects.requireNonNullElse;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.PendingTask.Start;
import io.cusinart.core.submission.PendingTask.Terms;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Submits the tasks of spawned actors, at most once. They have no parent, because the calls of
 * several tasks travel together. Thread-safe.
 */
final class ActorTasks {
  private static final Options ONCE = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

  /** Keeps a chain of calls and of the tasks that they submit from growing deeper for ever. */
  private static final int MAX_DEPTH_OF_CALLS = 16;

  /** The origin and the depth of nesting that a task gets from its caller. */
  record Context(Origin origin, int depth) {

    /** Returns this context for a task that runs calls, which belongs to the actor's program. */
    Context inProgramOf(ActorAddress actor, int depthOfTask) {
      ActorAddress.Program program = actor.program();
      var ofProgram =
          new Origin(
              program.incarnation(),
              program.build(),
              program.output(),
              null,
              null,
              false,
              origin.headers(),
              origin.exceptions());
      return new Context(ofProgram, depthOfTask);
    }
  }

  private final Supplier<ClusterExecutionEngine> engine;
  private final AtomicInteger calls = new AtomicInteger();

  ActorTasks(Supplier<ClusterExecutionEngine> engine) {
    this.engine = engine;
  }

  /** Returns the engine of the node's current incarnation. */
  ClusterExecutionEngine engine() {
    return engine.get();
  }

  /** Returns the number of tasks in flight for actors that exist. */
  int countCalls() {
    return calls.get();
  }

  /** Returns the context of the calling thread. */
  Context captureContext() {
    CallingBody body = BodyThreads.caller();
    if (body != null) {
      NestedTasks.requireDepth(body);
    }
    Origin origin = engine.get().submitters.captureOrigin(body);
    return new Context(requireNonNullElse(origin, Origin.NONE), NestedTasks.depthBelow(body));
  }

  /**
   * Returns the context of a call. A call adds no depth, but passes on that of its caller, so that
   * the tasks which the actor submits are deeper than those that wait for it.
   */
  Context captureContextOfCall(boolean closes) {
    CallingBody body = BodyThreads.caller();
    Submitters submitters = engine.get().submitters;
    // The end of an actor waits for its tells, so it must know whether another actor waits for it.
    Origin origin = closes ? submitters.captureOrigin(body) : submitters.captureOriginOfCall(body);
    return new Context(
        requireNonNullElse(origin, Origin.NONE),
        body == null ? 0 : Math.min(body.depth(), MAX_DEPTH_OF_CALLS));
  }

  /** Submits a factory, which waits for a processor and for its declared memory like any task. */
  PendingTask submitFactory(
      ActorTask.Spawn task,
      Context context,
      Target target,
      Consumer<Outcome<ActorTask.Spawned>> sink) {
    return submit(
        task,
        context.origin(),
        ComputationCost.UNKNOWN.withMemoryBytes(task.memoryBytes()),
        ONCE.withTarget(target).withTimeout(task.timeout()),
        new Terms(null, context.depth(), Set.of(), null, Start.NORMAL),
        sink);
  }

  /** Submits a task for actors that exist, which does not wait for a processor. */
  <R, T extends DistributedComputation<Boolean, R> & NamedComputation> PendingTask submitTo(
      NodeId node, T task, Context context, Duration timeout, Consumer<Outcome<R>> sink) {
    PendingTask entry =
        submit(
            task,
            context.origin(),
            ComputationCost.UNKNOWN.asBlocking(),
            ONCE.withTarget(Target.node(node)).withTimeout(timeout),
            new Terms(null, context.depth(), Set.of(), null, Start.IMMEDIATE),
            outcome -> {
              calls.decrementAndGet();
              sink.accept(outcome);
            });
    calls.incrementAndGet();
    return entry;
  }

  private <R, T extends DistributedComputation<Boolean, R> & NamedComputation> PendingTask submit(
      T task,
      Origin origin,
      ComputationCost cost,
      Options options,
      Terms terms,
      Consumer<Outcome<R>> sink) {
    ClusterExecutionEngine current = engine.get();
    UserObjectCodec codec = current.submitters.codecsOf(null).values();
    Payload unused = codec.pack(true);
    Origin marked =
        origin.withHeaders(ActorHeader.addTo(origin.headers(), task instanceof ActorTask.Spawn));
    var encoded =
        new EncodedTask(task.computationName(), codec.pack(task), unused, cost, options, 0, marked);
    current.encoder.requireFits(encoded);
    var outcomes = new OutcomeDecoder(codec, origin);
    PendingTask entry =
        current.pendingTasks.createTask(
            current.pendingTasks.nextId(encoded),
            encoded,
            terms,
            new TaskResultSink<>(outcomes, current.pendingTasks.completions(), sink, null, null));
    current.pendingTasks.submit(entry);
    return entry;
  }
}
