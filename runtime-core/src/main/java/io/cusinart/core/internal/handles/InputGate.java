package io.cusinart.core.internal.handles;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.util.List;
import java.util.Set;

/**
 * The shared results that a task depends on, as its submitter sees them. They are kept until the
 * gate is closed. Thread-safe. The methods other than {@link #close} may be called under the lock
 * of a task.
 */
public interface InputGate extends Registration {

  /** The number of times that workers may return a task for a missing input. */
  int MAX_RETURNS = 10;

  /** The state of the inputs. */
  sealed interface State {}

  /** This result, and perhaps others, is being computed. */
  record Waiting(TaskId result) implements State {}

  /**
   * All inputs exist.
   *
   * @param holders the nodes with most of their bytes; empty if none has at least half
   * @param extraBytes the bytes that any other node would have to fetch in addition
   * @param requestBytes estimated size of the locations in a request
   */
  record Ready(Set<NodeId> holders, long extraBytes, int requestBytes) implements State {}

  /** An input will never exist. */
  record Failed(RuntimeFailure cause) implements State {}

  /** The task of an input was cancelled. */
  record Cancelled(Outcome.Cause by) implements State {}

  /**
   * The inputs of one attempt.
   *
   * @param encoded the argument of {@link InputLoader#load}
   * @param fetchedBytes the bytes that the attempt's node does not have
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Locations(byte[] encoded, long fetchedBytes) {}

  /** A node that has not delivered the result of a run. */
  record MissingCopy(TaskId run, long holder) {}

  /**
   * Returns the state, and has lost inputs computed again. If it is {@link Waiting}, {@code wake}
   * is run once when that has changed, on a thread that holds no lock.
   */
  State check(Runnable wake);

  /**
   * Returns the locations of the inputs for an attempt on this node, after they were {@link Ready}.
   *
   * @throws RuntimeFailure.Invalid if they are too large for a request
   */
  Locations locate(PeerId reader);

  /**
   * Records that a node has returned an attempt because it could not fetch its inputs. Returns the
   * failure for a task that was returned too often.
   */
  RuntimeFailure returned(PeerId reader, List<MissingCopy> missing);

  /** Records that an attempt has completed on this node, which now has copies of its inputs. */
  void completed(PeerId reader);
}
