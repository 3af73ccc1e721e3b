package io.cusinart.core.serialization;

import static java.util.stream.Collectors.toUnmodifiableMap;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.Externalizable;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputValidation;
import java.io.Serializable;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The methods by which a class writes and reads its own state, as the Java Object Serialization
 * Specification defines them: {@code writeObject} and {@code readObject} of each Serializable class
 * in the hierarchy, or {@code writeExternal} and {@code readExternal}. Immutable.
 */
final class SerialMethods {

  /** The methods of one Serializable class in the hierarchy. */
  private record Level(
      Class<?> type,
      MethodHandle write,
      MethodHandle read,
      @Nullable MethodHandle defaultWrite,
      @Nullable MethodHandle defaultRead,
      Map<String, ComponentSerializer> fields) {

    /** The JDK has no default methods for a class that declares serialPersistentFields. */
    static Level of(Class<?> type) {
      MethodHandle defaultWrite = SerialReflection.method(type, "defaultWriteObject");
      MethodHandle defaultRead = SerialReflection.method(type, "defaultReadObject");
      return new Level(
          type,
          ownOrDefault(type, "writeObject", defaultWrite),
          ownOrDefault(type, "readObject", defaultRead),
          defaultWrite,
          defaultRead,
          defaultRead == null ? Map.of() : fieldsOf(type));
    }

    private static Map<String, ComponentSerializer> fieldsOf(Class<?> type) {
      return Arrays.stream(type.getDeclaredFields())
          .collect(
              toUnmodifiableMap(
                  Field::getName,
                  field -> new ComponentSerializer(field.getType()),
                  (first, _) -> first));
    }

    private static MethodHandle ownOrDefault(
        Class<?> type, String name, @Nullable MethodHandle otherwise) {
      MethodHandle own = SerialReflection.method(type, name);
      if (own != null) {
        return own;
      }
      if (otherwise == null) {
        throw new UnsupportedTypeException(
            "class %s has serialPersistentFields but no %s; register a ValueSerializer"
                .formatted(type.getName(), name));
      }
      return otherwise;
    }
  }

  /** The levels, superclasses first; empty for an Externalizable class. */
  private final List<Level> levels;

  private SerialMethods(List<Level> levels) {
    this.levels = levels;
  }

  /** Returns the methods of a class; empty if its objects can be copied field by field. */
  static Optional<SerialMethods> of(Class<?> type) {
    if (isExternalizable(type)) {
      return Optional.of(new SerialMethods(List.of()));
    }
    var hierarchy = new ArrayList<Class<?>>();
    for (Class<?> each = type; Serializable.class.isAssignableFrom(each); ) {
      hierarchy.addFirst(each);
      each = each.getSuperclass();
    }
    return hierarchy.stream().anyMatch(SerialMethods::managesItsState)
        ? Optional.of(new SerialMethods(hierarchy.stream().map(Level::of).toList()))
        : Optional.empty();
  }

  static boolean isExternalizable(Class<?> type) {
    return Externalizable.class.isAssignableFrom(type);
  }

  private static boolean managesItsState(Class<?> type) {
    return SerialReflection.method(type, "writeObject") != null
        || SerialReflection.method(type, "readObject") != null
        || (BuildClasses.isPlatform(type) && BuildClasses.hasState(type));
  }

  void write(Kryo kryo, Output output, Object value, ObjectPath path) {
    try {
      if (value instanceof Externalizable external) {
        var stream = new SerialOutput(value, null);
        external.writeExternal(stream);
        stream.written().write(kryo, output, path, Map.of());
      }
      for (Level level : levels) {
        var stream = new SerialOutput(value, level.defaultWrite());
        SerialReflection.invoke(level.write(), value, stream);
        stream.written().write(kryo, output, path, level.fields());
      }
    } catch (IOException thrown) {
      throw SerialReflection.failure(value, thrown);
    }
  }

  /** Reads the state of an object that has just been allocated. */
  void read(Kryo kryo, Input input, Object target, GraphReader graph) {
    try {
      if (target instanceof Externalizable external) {
        external.readExternal(
            stream(target, target.getClass(), null, SerialData.read(kryo, input), graph));
      }
      for (Level level : levels) {
        SerialData data = SerialData.read(kryo, input);
        SerialReflection.invoke(
            level.read(), target, stream(target, level.type(), level.defaultRead(), data, graph));
      }
    } catch (IOException | ClassNotFoundException thrown) {
      throw SerialReflection.failure(target, thrown);
    }
  }

  private static SerialInput stream(
      Object target,
      Class<?> type,
      @Nullable MethodHandle defaultRead,
      SerialData data,
      GraphReader graph)
      throws IOException {
    return new SerialInput(
        target,
        type,
        defaultRead,
        data,
        (validation, priority) -> graph.runAtEnd(priority, () -> validate(target, validation)));
  }

  private static void validate(Object target, ObjectInputValidation validation) {
    try {
      validation.validateObject();
    } catch (InvalidObjectException thrown) {
      throw SerialReflection.failure(target, thrown);
    }
  }
}
