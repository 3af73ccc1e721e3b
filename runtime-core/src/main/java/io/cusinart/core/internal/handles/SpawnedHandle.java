package io.cusinart.core.internal.handles;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.Stages;
import io.cusinart.api.actors.ActorHandle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a spawned actor. Only its address is encoded; a decoded handle sends its calls from
 * the node that has decoded it. Thread-safe.
 *
 * @param <T> type of the object
 */
public final class SpawnedHandle<T> implements ActorHandle<T> {

  /** The way in which a caller learns the result of its call. */
  public enum Caller {
    BLOCKS,
    TAKES_STAGE,
    IGNORES_RESULT
  }

  /** An actor as one node sees it, which all its handles there share. Thread-safe. */
  public interface Proxy {
    /** Returns the last known address. */
    ActorAddress address();

    /** Copies and queues an {@link ActorHandle.Call} or an {@link ActorHandle.Action}. */
    <R extends @Nullable Object> CompletionStage<R> send(Object call, Caller caller);

    /** Implements {@link ActorHandle#read(ActorHandle.Call, Duration)}. */
    <R extends @Nullable Object> CompletableFuture<R> read(Object call, Duration timeout);

    /** Implements {@link ActorHandle#ended}. */
    CompletionStage<String> ended();

    /** Implements {@link ActorHandle#close}. */
    void close();
  }

  private final ActorAddress address;
  private final transient Function<ActorAddress, Proxy> proxies;
  private transient volatile @Nullable Proxy proxy;

  /** Creates a handle that asks for its proxy when it is first used. */
  public SpawnedHandle(ActorAddress address, Function<ActorAddress, Proxy> proxies) {
    this.address = address;
    this.proxies = proxies;
  }

  private Proxy proxy() {
    Proxy known = proxy;
    if (known == null) {
      known = proxies.apply(address);
      proxy = known;
    }
    return known;
  }

  /** Returns the last known address. */
  public ActorAddress address() {
    Proxy known = proxy;
    return known == null ? address : known.address();
  }

  @Override
  public <R extends @Nullable Object> R call(Call<? super T, R> call) {
    CompletionStage<R> result = proxy().send(requireNonNull(call, "call"), Caller.BLOCKS);
    return Stages.join(result);
  }

  @Override
  public void run(Action<? super T> action) {
    var _ = Stages.join(proxy().send(requireNonNull(action, "action"), Caller.BLOCKS));
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> ask(Call<? super T, R> call) {
    return proxy().send(requireNonNull(call, "call"), Caller.TAKES_STAGE);
  }

  @Override
  public void tell(Action<? super T> action) {
    var _ = proxy().send(requireNonNull(action, "action"), Caller.IGNORES_RESULT);
  }

  @Override
  public <R extends @Nullable Object> CompletableFuture<R> read(Call<? super T, R> call) {
    return read(call, address.timeout());
  }

  @Override
  public <R extends @Nullable Object> CompletableFuture<R> read(
      Call<? super T, R> call, Duration timeout) {
    return proxy().read(requireNonNull(call, "call"), requireNonNull(timeout, "timeout"));
  }

  @Override
  public int generation() {
    return Math.max(0, address.restarts() - address().restarts());
  }

  @Override
  public NodeId node() {
    return address().node();
  }

  @Override
  public CompletionStage<String> ended() {
    return proxy().ended();
  }

  @Override
  public void close() {
    proxy().close();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SpawnedHandle<?> handle && address.id().equals(handle.address.id());
  }

  @Override
  public int hashCode() {
    return address.id().hashCode();
  }

  @Override
  public String toString() {
    return "ActorHandle[%s on %s]".formatted(address.type(), node());
  }
}
