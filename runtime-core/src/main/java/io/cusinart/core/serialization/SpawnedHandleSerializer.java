package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.SpawnedHandle;

/** Encodes the handles of spawned actors, and binds decoded ones to the store of the session. */
final class SpawnedHandleSerializer extends Serializer<Object> {

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    kryo.writeClassAndObject(output, ((SpawnedHandle<?>) value).address());
  }

  @Override
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  public Object read(Kryo kryo, Input input, Class<?> ignored) {
    var store = (SharedHandle.Store) kryo.getContext().get(SharedHandle.Store.class);
    if (kryo.readClassAndObject(input) instanceof ActorAddress address) {
      HandleScan.onActor(address.id(), address.worker());
      return new SpawnedHandle<>(address, store::proxyOf);
    }
    throw new UnsupportedTypeException("the handle of an actor has no address");
  }
}
