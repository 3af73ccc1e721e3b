package io.cusinart.core.serialization;

import io.cusinart.api.Stages;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.handles.SpawnedHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The store of decoded handles. A node may receive tasks shortly before its store has started. */
final class StartedStore implements SharedHandle.Store {
  private final CompletableFuture<SharedHandle.Store> store;

  StartedStore(CompletableFuture<SharedHandle.Store> store) {
    this.store = store;
  }

  @Override
  public Object get(String owner, long id) {
    return started().get(owner, id);
  }

  @Override
  public Object get(String owner, long id, Function<Payload, Object> decoder) {
    return started().get(owner, id, decoder);
  }

  @Override
  public @Nullable Object readResult(ResultRef ref) {
    return started().readResult(ref);
  }

  @Override
  public SpawnedHandle.Proxy proxyOf(ActorAddress actor) {
    return started().proxyOf(actor);
  }

  @Override
  public NamedHandle.Link linkOf(NamedHandle.State actor) {
    return started().linkOf(actor);
  }

  private SharedHandle.Store started() {
    return store.isDone()
        ? store.resultNow()
        : Stages.join(store.copy().orTimeout(1, TimeUnit.MINUTES));
  }

  @Override
  public void close(String owner, long id) {
    if (store.isDone()) {
      store.resultNow().close(owner, id);
    }
  }
}
