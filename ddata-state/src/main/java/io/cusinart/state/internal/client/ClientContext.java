package io.cusinart.state.internal.client;

import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.function.Function;

/** The common part of the contexts of a client. Immutable. */
interface ClientContext extends HandleContext {

  @Override
  ClientState state();

  Descriptor handle();

  @Override
  default EntryKey key() {
    return handle().entryKey();
  }

  @Override
  default StateKind kind() {
    return handle().kind();
  }

  @Override
  default <R> Flow.Publisher<R> changes(Function<Bucket, R> reader) {
    return changesOfParts(parts -> reader.apply(parts.getOrDefault(0, Bucket.EMPTY)));
  }

  @Override
  default <R> Flow.Publisher<R> changesOfParts(Function<Map<Integer, Bucket>, R> reader) {
    return state().subscriptions().publisherOf(handle(), reader);
  }

  @Override
  default boolean isOnClient() {
    return true;
  }
}
