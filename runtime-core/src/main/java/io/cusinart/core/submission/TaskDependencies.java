package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.submission.scheduling.LateBinding;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of one pending task that depends on shared results: whether it waits for them, and how
 * often workers have returned it. Guarded by the lock of the task.
 */
final class TaskDependencies {

  final InputGate gate;

  /** The nodes that the task prefers if none has most of its shared results. */
  private final Set<NodeId> otherHolders;

  private InputGate.@Nullable Ready ready;
  private long readyNanos;
  private boolean waiting;
  private int returns;
  private @Nullable RuntimeFailure failure;
  private @Nullable Runnable wake;
  private volatile long extraBytes;
  private long fetchedBytes;

  TaskDependencies(InputGate gate, Set<NodeId> otherHolders) {
    this.gate = gate;
    this.otherHolders = otherHolders;
  }

  /** Returns the state of the inputs. If the task must wait, {@code retry} is run after that. */
  InputGate.State check(Runnable retry, long nowNanos) {
    wake = wake == null ? retry : wake;
    InputGate.State state = failure == null ? gate.check(wake) : new InputGate.Failed(failure);
    readyNanos = ready == null ? nowNanos : readyNanos;
    ready = state instanceof InputGate.Ready now ? now : null;
    extraBytes = ready == null ? 0 : ready.extraBytes();
    return state;
  }

  /** Records whether the task waits for an input, and returns whether that is a change. */
  boolean setWaiting(boolean newWaiting) {
    boolean changed = waiting != newWaiting;
    waiting = newWaiting;
    return changed;
  }

  Set<NodeId> holders() {
    return ready == null || ready.holders().isEmpty() ? otherHolders : ready.holders();
  }

  /** Returns whether the task may be held although a worker is free. Thread-safe. */
  boolean waitsForHolders() {
    return new LateBinding.Delay(extraBytes, 0, 0).applies();
  }

  LateBinding.Delay delay(long nowNanos) {
    return new LateBinding.Delay(extraBytes, readyNanos, nowNanos);
  }

  int requestBytes() {
    return ready == null ? 0 : ready.requestBytes();
  }

  /** Returns the encoded locations of the inputs for an attempt on this node. */
  Payload locate(NodeInfo node) {
    InputGate.Locations locations = gate.locate(PeerId.of(node));
    fetchedBytes = locations.fetchedBytes();
    return new Payload(locations.encoded());
  }

  /** Returns the bytes that the node of the latest attempt did not have. */
  long fetchedBytes() {
    return fetchedBytes;
  }

  /** Records that a worker has returned the task, which then fails if that happens too often. */
  void returned(PeerId reader, List<AttemptKey> copies) {
    RuntimeFailure lost =
        gate.returned(
            reader,
            copies.stream()
                .map(copy -> new InputGate.MissingCopy(copy.task(), copy.incarnation()))
                .toList());
    if (++returns >= InputGate.MAX_RETURNS) {
      failure = lost;
    }
  }
}
