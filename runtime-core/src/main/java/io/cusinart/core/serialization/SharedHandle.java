package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.handles.SpawnedHandle;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a shared value. Only owner and id are encoded; a decoded handle belongs to the
 * store of the node that decodes it. Thread-safe.
 *
 * @param <T> type of the value
 */
public final class SharedHandle<T> implements Shared<T> {
  /** The shared values of one node. */
  public interface Store {
    /**
     * Returns a value, which it may have to fetch. Blocks.
     *
     * @throws IncompatibleClassException if this node lacks a class of the value
     */
    Object get(String owner, long id);

    /**
     * Like {@link #get(String, long)}, but keeps and returns what a function makes of the bytes.
     * Each value must always be read in the same way. A store that serves only one task may ignore
     * the function.
     */
    default Object get(String owner, long id, Function<Payload, Object> decoder) {
      return get(owner, id);
    }

    /** Closes a value through a handle that was decoded. Does not block. */
    default void close(String owner, long id) {}

    /** Returns the proxy through which a decoded handle calls its actor. */
    default SpawnedHandle.Proxy proxyOf(ActorAddress actor) {
      throw new RuntimeFailure.Invalid(actor + " can only be called from a node of its cluster");
    }

    /** Returns the link through which a decoded handle calls its named actor. */
    default NamedHandle.Link linkOf(NamedHandle.State actor) {
      throw new RuntimeFailure.Invalid(
          "the actor [%s] can only be called from a node of its cluster"
              .formatted(actor.definition().name()));
    }

    /** Returns a shared result, or the elements of a part, that a running task depends on. */
    default @Nullable Object readResult(ResultRef ref) {
      throw new RuntimeFailure.Invalid(
          "the shared result %s can only be read in a task on a worker".formatted(ref.result()));
    }
  }

  private final String owner;
  private final long id;
  private final transient Store store;
  private final transient Runnable release;

  /** Creates a handle whose {@link #close} runs {@code release}. */
  public SharedHandle(String owner, long id, Store store, Runnable release) {
    this.owner = owner;
    this.id = id;
    this.store = store;
    this.release = release;
  }

  @Override
  @SuppressWarnings("unchecked") // The owner has shared a T under this id.
  public T get() {
    try {
      return (T) store.get(owner, id);
    } catch (IncompatibleClassException foreign) {
      throw new RuntimeFailure.Invalid(
          "the shared value cannot be decoded: " + foreign.getMessage());
    }
  }

  /** Returns the name of the node that owns the value. */
  public String owner() {
    return owner;
  }

  /** Returns the number by which the owner knows the value. */
  public long id() {
    return id;
  }

  /** Returns what a function has made of the value's bytes. Blocks. */
  Object resolve(Function<Payload, Object> decoder) {
    return store.get(owner, id, decoder);
  }

  @Override
  public void close() {
    release.run();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SharedHandle<?> handle && id == handle.id && owner.equals(handle.owner);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(id);
  }

  @Override
  public String toString() {
    return "Shared[" + Long.toHexString(id) + " of " + owner + "]";
  }

  /** Encodes handles, and binds decoded ones to the store in Kryo's context. */
  static final class HandleSerializer extends Serializer<Object> {
    @Override
    public void write(Kryo kryo, Output output, Object value) {
      var handle = (SharedHandle<?>) value;
      CaptureCollector.of(kryo).addSharedValue(handle.id);
      output.writeString(handle.owner);
      output.writeLong(handle.id);
    }

    @Override
    @SuppressWarnings("unchecked") // Kryo's context is a raw map.
    public Object read(Kryo kryo, Input input, Class<?> ignored) {
      var store = (Store) kryo.getContext().get(Store.class);
      String owner = requireNonNull(input.readString(), "owner");
      long id = input.readLong();
      return HandleScan.onValue(new SharedHandle<>(owner, id, store, () -> store.close(owner, id)));
    }
  }
}
