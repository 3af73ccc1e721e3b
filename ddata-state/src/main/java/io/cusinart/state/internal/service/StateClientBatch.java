package io.cusinart.state.internal.service;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.PeerClient;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Batch;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import io.cusinart.state.internal.protocol.StateOperations.Reply;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import io.cusinart.state.internal.worker.WorkerState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;

/** Runs the operations of a client's batch on a worker, in order. Used by one thread at a time. */
final class StateClientBatch {

  private final Batch batch;
  private final WorkerHandleContext context;
  private final StateSession session;
  private final List<CompletableFuture<Outcome>> started = new ArrayList<>();
  private boolean writes;

  StateClientBatch(Batch batch, WorkerState state, StateSession session) {
    this.batch = batch;
    this.context = StateClientHandler.contextOn(state, batch.key().toDescriptor());
    this.session = session;
  }

  /** Runs on the calling event loop as far as nothing must wait, and then on a virtual thread. */
  CompletionStage<Reply> run() {
    CompletableFuture<Void> caughtUp = session.catchUp(StateToken.fromBytes(batch.token()));
    if (caughtUp.isDone() && isSimple() && startWithoutWaiting()) {
      return reply();
    }
    return caughtUp.thenComposeAsync(_ -> runRest(), Thread::startVirtualThread);
  }

  private boolean isSimple() {
    for (Operation each : batch.ops()) {
      if (each.needsComparison()) {
        return false;
      }
    }
    return batch.key().timeoutNanos() == 0 && !batch.key().durable();
  }

  private boolean startWithoutWaiting() {
    for (Operation each : batch.ops()) {
      ElementKey key = each.elementKey();
      if (!each.writes()) {
        start(each, key);
      } else if (!(each.element().length == 0
          ? context.tryNow(() -> start(each, key))
          : context.tryNow(key, () -> start(each, key)))) {
        return false;
      }
    }
    return true;
  }

  private CompletionStage<Reply> runRest() {
    Collection<EncodedValue> candidates = batch.compared() ? List.of() : candidates();
    if (!candidates.isEmpty()) {
      return CompletableFuture.completedStage(Reply.ofElements(List.of(), candidates));
    }
    batch
        .ops()
        .subList(started.size(), batch.ops().size())
        .forEach(each -> start(each, each.elementKey()));
    return reply();
  }

  /** Returns the stored elements that have other bytes than one of the batch, but may equal it. */
  private Collection<EncodedValue> candidates() {
    var candidates = new ConcurrentSkipListSet<EncodedValue>();
    Predicate<EncodedValue> collect =
        each -> {
          candidates.add(each);
          return false;
        };
    var lookups = new ArrayList<CompletionStage<?>>();
    for (Operation each : batch.ops()) {
      if (each.needsComparison()) {
        WorkerHandleContext at =
            each.type() == Operation.PUT ? context.withLevel(Consistency.local()) : context;
        lookups.add(at.find(new ElementKey(new EncodedValue(each.element()), each.tag(), collect)));
      }
    }
    lookups.forEach(Stages::join);
    return candidates.tailSet(new EncodedValue(batch.after()), false);
  }

  private void start(Operation operation, ElementKey key) {
    writes |= operation.writes();
    CompletionStage<Outcome> outcome;
    try {
      // Above local, this is a virtual thread, which may wait for a fetch.
      outcome = operation.applyTo(context.forBlockingCalls().orElse(context), key);
    } catch (RuntimeFailure | ArithmeticException failure) {
      outcome = CompletableFuture.failedStage(failure);
    }
    started.add(outcome.toCompletableFuture().exceptionally(this::outcomeOf));
  }

  private Outcome outcomeOf(Throwable failed) {
    return Outcome.failed(
        PeerClient.causeOf(failed) instanceof ArithmeticException
            ? StateClientProtocol.overflow(context.name())
            : failed);
  }

  private boolean writesLocally() {
    return writes && batch.key().toDescriptor().level().equals(StateClientProtocol.Level.LOCAL);
  }

  private CompletionStage<Reply> reply() {
    return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            _ -> writesLocally() ? session.replicate() : CompletableFuture.completedFuture(null))
        .thenApply(_ -> {
          var outcomes = new ArrayList<Outcome>(started.size());
          started.forEach(each -> outcomes.add(each.resultNow()));
          return Reply.ofOutcomes(
              writes ? session.writes().toBytes() : StateOperations.NO_BYTES, outcomes);
        });
  }
}
