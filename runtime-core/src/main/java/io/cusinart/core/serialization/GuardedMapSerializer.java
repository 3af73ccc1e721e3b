package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Map;
import java.util.function.Function;

/**
 * Serializes a map as the number of entries followed by alternating keys and values, each with its
 * class. A {@link MapFactory} creates the decoded map. Not thread-safe.
 */
final class GuardedMapSerializer extends Serializer<Object> {

  private final ObjectPath path;
  private final Function<Object, Map<?, ?>> toEntries;
  private final MapFactory factory;

  /** Creates a map from keys and their values, in their encoded order. */
  interface MapFactory {
    Object create(Object[] keys, Object[] values);
  }

  GuardedMapSerializer(ObjectPath path, Function<Object, Map<?, ?>> toEntries, MapFactory factory) {
    this.path = path;
    this.toEntries = toEntries;
    this.factory = factory;
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    JdkViews.checkDistinctKeys(value);
    Map<?, ?> map = toEntries.apply(value);
    int size = map.size();
    output.writeVarInt(size, true);
    int i = 0;
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      path.enter("key", i);
      kryo.writeClassAndObject(output, entry.getKey());
      path.leave();
      path.enter("value", i++);
      kryo.writeClassAndObject(output, entry.getValue());
      path.leave();
    }
    if (i != size) {
      throw new UnsupportedTypeException("changed while it was encoded; send a copy");
    }
  }

  @Override
  public Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    int size = input.readVarInt(true);
    ((GuardedInput) input).claimElements(size, 2);
    var keys = new Object[size];
    var values = new Object[size];
    for (int i = 0; i < size; i++) {
      path.enter("key", i);
      keys[i] = kryo.readClassAndObject(input);
      path.leave();
      path.enter("value", i);
      values[i] = kryo.readClassAndObject(input);
      path.leave();
    }
    HashCollisionLimit.check(keys);
    return factory.create(keys, values);
  }
}
