package io.cusinart.core.internal.spawned;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A task for the {@link ActorHost} of a worker. The program's values are encoded separately, so
 * that each is copied at the right moment, and fails alone. Immutable by convention.
 *
 * @param <R> type of the result
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface ActorTask<R> extends DistributedComputation<Boolean, R>, NamedComputation {

  /** Creates an object, unless the worker has no room for it. */
  record Spawn(UUID id, byte[] factory, long memoryBytes, int restarts, Duration timeout)
      implements ActorTask<Spawned> {
    @Override
    public Spawned execute(Boolean unused, TaskContext task) throws Exception {
      return task.service(ActorHost.class).spawn(this, task);
    }

    @Override
    public String computationName() {
      return "factory of an actor";
    }
  }

  /**
   * The result of {@link Spawn}.
   *
   * @param hosted the number of actors on the worker
   * @param address null if the worker had no room, which {@code refusal} explains
   */
  record Spawned(NodeId node, int hosted, @Nullable ActorAddress address, String refusal) {}

  /** Never sent, but part of the fingerprints of the other tasks of this sealed type. */
  record Calls(UUID id, String type, List<byte[]> calls) implements ActorTask<Results> {
    @Override
    public Results execute(Boolean unused, TaskContext task) {
      throw new UnsupportedOperationException("calls are sent as NumberedCalls");
    }

    @Override
    public String computationName() {
      return "calls of the actor " + type;
    }
  }

  /**
   * The results of the calls that have run, of which there are none if the actor has ended.
   *
   * @param incarnation that of the worker which replies
   * @param failure the failure of the call that follows those with values, if any
   */
  record Results(long incarnation, List<byte[]> values, @Nullable Failure failure) {
    /** Returns the number of calls that have run. */
    public int count() {
      return values.size() + (failure == null ? 0 : 1);
    }
  }

  /** A {@link Reply.Flaw} as a part of a result. */
  record Failure(String type, String message, String stack, byte @Nullable [] exceptions) {
    static Failure of(Reply.Flaw flaw) {
      Payload objects = flaw.exceptions();
      return new Failure(
          flaw.type(), flaw.message(), flaw.stack(), objects == null ? null : objects.bytes());
    }

    /** Returns this failure with a text after its message. */
    public Failure withNote(String note) {
      return new Failure(type, message + note, stack, exceptions);
    }

    /** Returns the flaw that this failure was made of. */
    public Reply.Flaw toFlaw() {
      Payload objects = exceptions == null ? null : new Payload(exceptions);
      return new Reply.Flaw(type, message, stack, 0, 0, objects, false);
    }
  }

  /** Asks which of these actors the worker has. */
  record Find(List<UUID> ids) implements ActorTask<Found> {
    @Override
    public Found execute(Boolean unused, TaskContext task) {
      return task.service(ActorHost.class).find(ids);
    }

    @Override
    public String computationName() {
      return "search for actors";
    }
  }

  /** The actors that a worker has, each with the number of its remaining restarts. */
  record Found(NodeId node, long incarnation, Map<UUID, Integer> restarts) {}
}
