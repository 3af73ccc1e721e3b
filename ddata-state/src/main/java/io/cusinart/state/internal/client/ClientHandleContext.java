package io.cusinart.state.internal.client;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.WriteCompletion;
import io.cusinart.state.internal.handles.ElementChanges;
import io.cusinart.state.internal.handles.ElementCount;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.handles.ValueCodec;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import io.cusinart.state.replica.BucketWire;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The context of a handle on a client. It sends encoded operations, and runs the function of an
 * update here, so workers need neither the client's functions nor its classes. Immutable.
 */
record ClientHandleContext(
    ClientState state, ValueCodec values, Descriptor handle, WriteCompletion completion)
    implements HandleContext {

  @Override
  public EntryKey key() {
    return handle.entryKey();
  }

  @Override
  public StateKind kind() {
    return handle.kind();
  }

  @Override
  public boolean isOnClient() {
    return true;
  }

  @Override
  public HandleContext withLevel(Consistency newLevel) {
    return new ClientHandleContext(state, values, handle.at(Level.of(newLevel)), completion);
  }

  @Override
  public HandleContext withCompletion(WriteCompletion newCompletion) {
    return new ClientHandleContext(state, values, handle, newCompletion);
  }

  private <R> CompletionStage<R> ask(int type, ElementKey element, Function<Outcome, R> result) {
    return state
        .calls()
        .submit(new ClientOperation(handle, type, element, EncodedValue.EMPTY), result);
  }

  @SuppressWarnings("NullAway") // Null is the only value of Void.
  private CompletionStage<Void> change(int type, ElementKey element, EncodedValue value) {
    return state.calls().submit(new ClientOperation(handle, type, element, value), _ -> null);
  }

  @Override
  public <R> CompletionStage<R> read(Function<Bucket, R> reader) {
    return ask(
        Operation.READ,
        ClientOperation.NO_ELEMENT,
        found -> reader.apply(BucketWire.read(found.value())));
  }

  @Override
  public <R> CompletionStage<R> lookup(
      ElementKey element, Function<Optional<EncodedValue>, R> reader) {
    return ask(
        Operation.LOOKUP,
        element,
        found ->
            reader.apply(
                found.number() == 0
                    ? Optional.empty()
                    : Optional.of(new EncodedValue(found.value()))));
  }

  @Override
  public CompletionStage<Long> increment(long by) {
    return state.calls().increment(handle, by);
  }

  @Override
  public CompletionStage<Void> put(ElementKey element, EncodedValue value) {
    return change(Operation.PUT, element, value);
  }

  @Override
  public CompletionStage<Void> remove(ElementKey element) {
    return change(Operation.REMOVE, element, EncodedValue.EMPTY);
  }

  @Override
  public CompletionStage<Void> set(EncodedValue value) {
    return change(Operation.SET, ClientOperation.NO_ELEMENT, value);
  }

  @Override
  public CompletionStage<Void> clear() {
    return change(Operation.CLEAR, ClientOperation.NO_ELEMENT, EncodedValue.EMPTY);
  }

  /** Reads from the first worker that replies. Only that step is repeated. */
  private <T, R> CompletionStage<R> exchange(
      Function<ClientDeltaContext, T> read, BiFunction<ClientDeltaContext, T, R> then) {
    Function<ClientWorker, Supplier<R>> attempt =
        worker -> {
          var context = new ClientDeltaContext(state, worker, handle);
          T found = read.apply(context);
          return () -> then.apply(context, found);
        };
    return state.calls().inOrder(name(), () -> state.workers().withAny(attempt).get());
  }

  @Override
  public <R> CompletionStage<R> write(Function<DeltaBuilder, R> update) {
    return exchange(ClientDeltaContext::fetch, (context, before) -> context.change(before, update));
  }

  @Override
  public CompletionStage<Boolean> delete() {
    return exchange(ClientDeltaContext::delete, (_, _) -> true);
  }

  @Override
  public CompletionStage<ElementCount> count() {
    return exchange(context -> ClientCollections.count(this, context), (_, count) -> count);
  }

  @Override
  public <R> CompletionStage<R> readParts(Function<Map<Integer, Bucket>, R> reader) {
    return exchange(ClientCollections::read, (_, parts) -> reader.apply(parts));
  }

  @Override
  public <R> CompletionStage<R> updateParts(
      Function<Map<Integer, Bucket>, ElementChanges<R>> update) {
    return exchange(
        ClientCollections::read,
        (context, parts) -> ClientCollections.apply(context, update.apply(parts)));
  }

  @Override
  public <R> Flow.Publisher<R> changes(Function<Bucket, R> reader) {
    return changesOfParts(parts -> reader.apply(parts.getOrDefault(0, Bucket.EMPTY)));
  }

  @Override
  public <R> Flow.Publisher<R> changesOfParts(Function<Map<Integer, Bucket>, R> reader) {
    return state.subscriptions().publisherOf(handle, reader);
  }
}
