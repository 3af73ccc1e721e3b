package io.cusinart.core.internal.spawned;

import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.internal.spawned.ActorTask.Failure;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Makes the call that closes an actor wait for the actor's tells, and fail with them. */
final class ClosingCall {

  private ClosingCall() {}

  /**
   * Returns the results of a batch, with the failure of a tell if the batch has closed the actor.
   * Must be called after the turn, because the receivers of the tells may be calling the actor.
   */
  static Results awaitTells(HostedActor actor, List<byte[]> calls, Results results) {
    int last = results.count() - 1;
    if (last < 0 || results.failure() != null || calls.get(last).length > 0) {
      return results;
    }
    try {
      return actor
          .services
          .finishTells()
          .map(failure -> Failure.of(BodyThreads.describe(failure)))
          .map(failure ->
              new Results(
                  results.incarnation(), List.copyOf(results.values().subList(0, last)), failure))
          .orElse(results);
    } catch (CancellationException _) { // The caller learns of the timeout.
      return results;
    }
  }
}
