package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serializes one component of a record or one field of an object: a primitive without its class,
 * any other value with its actual class. Not thread-safe.
 */
final class ComponentSerializer {

  private static final Set<Class<?>> GENERAL_COLLECTIONS =
      Set.of(Collection.class, List.class, Set.class, Map.class);

  private final String name;
  private final Class<?> type;
  private final @Nullable Serializer<Object> primitive;

  /** True for a type of collection that cannot hold every substitute of {@link JdkViews}. */
  private final boolean specificCollection;

  /** Creates the serializer of a part that always has its class, such as an array's element. */
  ComponentSerializer(Class<?> type) {
    this("", type, null);
  }

  ComponentSerializer(String name, Class<?> type, @Nullable Serializer<Object> primitive) {
    this.name = name;
    this.type = type;
    this.primitive = primitive;
    this.specificCollection =
        (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
            && type.getName().startsWith("java.util.")
            && !GENERAL_COLLECTIONS.contains(type);
  }

  String name() {
    return name;
  }

  void write(Kryo kryo, Output output, @Nullable Object value) {
    if (primitive != null) {
      primitive.write(kryo, output, value);
      return;
    }
    if (specificCollection && type.isInstance(value)) {
      checkSubstitute(kryo, requireNonNull(value));
    }
    if (kryo instanceof GraphCodec.InterceptingKryo graph) {
      graph.writePart(output, value, type);
    } else {
      kryo.writeClassAndObject(output, value);
    }
  }

  /** Checks that the declared type can hold the collection that the receiver will create. */
  private void checkSubstitute(Kryo kryo, Object value) {
    Registration registration = kryo.getClassResolver().registerImplicit(value.getClass());
    Class<?> decoded = registration.getType();
    if (!type.isAssignableFrom(decoded)) {
      throw new UnsupportedTypeException(
          "is a view that would arrive as a %s, but is declared as %s; send a copy"
              .formatted(decoded.getSimpleName(), type.getSimpleName()));
    }
    if (type == EnumMap.class && registration.getId() >= 0 && ((Map<?, ?>) value).isEmpty()) {
      throw new UnsupportedTypeException(
          "is an empty EnumMap, which would arrive as a HashMap; declare it as Map");
    }
  }

  Object read(Kryo kryo, Input input) {
    return primitive == null ? kryo.readClassAndObject(input) : primitive.read(kryo, input, type);
  }
}
