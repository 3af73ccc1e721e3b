package io.cusinart.core.records;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.IOException;

/**
 * A value of an application's class that is left to Jackson, with its declared type. The maps and
 * lists of a tree have no types, so Jackson would otherwise omit the id that {@code JsonTypeInfo}
 * asks for. Immutable.
 */
record TypedLeaf(Object value, JavaType declared) implements JsonSerializable {

  @Override
  public void serialize(JsonGenerator target, SerializerProvider provider) throws IOException {
    JsonSerializer<Object> serializer =
        provider.findValueSerializer(
            TypeNames.specialize(declared, TypeNames.classOf(value)), null);
    TypeSerializer ids = provider.findTypeSerializer(declared);
    if (ids == null) {
      serializer.serialize(value, target, provider);
    } else {
      serializer.serializeWithType(value, target, provider, ids);
    }
  }

  @Override
  public void serializeWithType(
      JsonGenerator target, SerializerProvider provider, TypeSerializer ignored)
      throws IOException {
    serialize(target, provider);
  }
}
