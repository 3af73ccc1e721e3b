package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.internal.handles.NamedHandle;

/** Encodes the handles of named actors, and binds decoded ones to the store of the session. */
final class NamedHandleSerializer extends Serializer<Object> {

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    kryo.writeClassAndObject(output, ((NamedHandle<?>) value).state());
  }

  @Override
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  public Object read(Kryo kryo, Input input, Class<?> ignored) {
    var store = (SharedHandle.Store) kryo.getContext().get(SharedHandle.Store.class);
    if (kryo.readClassAndObject(input) instanceof NamedHandle.State state) {
      HandleScan.onActor(state.instance().id(), state.instance().worker());
      return new NamedHandle<>(state, store::linkOf);
    }
    throw new UnsupportedTypeException("the handle of an actor has no name");
  }
}
