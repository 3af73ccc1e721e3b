package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.jspecify.annotations.Nullable;

/**
 * Serializes one component of a record or one field of an object: a primitive without its class,
 * any other value with its actual class. Not thread-safe.
 */
final class ComponentSerializer {

  private final String name;
  private final Class<?> type;
  private final @Nullable Serializer<Object> primitive;

  ComponentSerializer(String name, Class<?> type, @Nullable Serializer<Object> primitive) {
    this.name = name;
    this.type = type;
    this.primitive = primitive;
  }

  String name() {
    return name;
  }

  void write(Kryo kryo, Output output, @Nullable Object value) {
    if (primitive == null) {
      kryo.writeClassAndObject(output, value);
    } else {
      primitive.write(kryo, output, value);
    }
  }

  Object read(Kryo kryo, Input input) {
    return primitive == null ? kryo.readClassAndObject(input) : primitive.read(kryo, input, type);
  }
}
