package io.cusinart.state.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.handles.ValueCodec;
import io.cusinart.state.internal.protocol.StateClientProtocol.Delete;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.internal.protocol.StateClientProtocol.Read;
import io.cusinart.state.internal.protocol.StateClientProtocol.Write;
import io.cusinart.state.replica.BucketWire;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Uses a value in one bucket of one worker, as all releases allow. An update reads the entries of
 * the name, runs here, and sends its delta back. Calls block, and throw their failures. Immutable.
 */
record ClientDeltaContext(ClientState state, ClientWorker worker, Descriptor handle)
    implements ClientContext {

  @Override
  public ValueCodec values() {
    return state.values();
  }

  @Override
  public HandleContext withLevel(Consistency newLevel) {
    return new ClientDeltaContext(state, worker, handle.at(Level.of(newLevel)));
  }

  /** Returns the entries of the name, as its level knows them. */
  Bucket fetch() {
    return worker.read(new Read(handle), handle.level()).decodeBucket();
  }

  /** Runs an update on fetched entries, and sends its delta. */
  <R> R change(Bucket before, Function<DeltaBuilder, R> update) {
    var author =
        new DeltaBuilder.Author(
            DeltaBuilder.CLIENT, 0, worker.id().id().value(), state.nowMillis(), 0);
    var builder = new DeltaBuilder(before, author);
    R result = update.apply(builder);
    worker.write(new Write(handle, BucketWire.write(builder.delta())), handle.level());
    return result;
  }

  /** Has a worker of an earlier release fetch the name, which it does not do for a deletion. */
  void prepareDeletion() {
    if (!worker.servesOperations() && !handle.level().equals(Level.LOCAL)) {
      try {
        fetch();
      } catch (RuntimeFailure.Invalid _) {
        // The name has another kind or durability, which does not prevent a deletion.
      }
    }
  }

  @Override
  public <R> CompletionStage<R> read(Function<Bucket, R> reader) {
    return CompletableFuture.completedStage(reader.apply(fetch()));
  }

  @Override
  public <R> CompletionStage<R> write(Function<DeltaBuilder, R> update) {
    return CompletableFuture.completedStage(change(fetch(), update));
  }

  @Override
  public CompletionStage<Boolean> delete() {
    worker.describe(name());
    prepareDeletion();
    worker.write(new Delete(handle), handle.level());
    return CompletableFuture.completedStage(true);
  }
}
