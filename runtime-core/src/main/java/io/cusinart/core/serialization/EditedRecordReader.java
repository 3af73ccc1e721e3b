package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.Util;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads a record that was stored with other components, which it matches by name. An added
 * component is null, 0 or an empty {@code Optional}, and a removed one is skipped. Not thread-safe.
 */
final class EditedRecordReader extends Serializer<Object> {

  private static final Map<Class<?>, Object> EMPTY_OPTIONALS =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  /**
   * A stored component.
   *
   * @param index its position among the current components; -1 if it was removed
   */
  private record Stored(ComponentSerializer serializer, String type, int index, boolean retyped) {}

  private final RecordSerializer current;
  private final RecordComponent[] components;
  private final @Nullable Object[] defaults;
  private final List<Stored> stored;
  private final ObjectPath path;

  /**
   * Creates the reader of one version.
   *
   * @throws UnsupportedTypeException if no value of that version can be read
   */
  EditedRecordReader(
      Registration registration, ClassSchema schema, WireClasses classes, ObjectPath path) {
    Class<?> type = registration.getType();
    if (!schema.isRecord() || !(registration.getSerializer() instanceof RecordSerializer records)) {
      throw new UnsupportedTypeException(
          "the fields of %s have changed, which only a record without a ValueSerializer supports"
              .formatted(type.getName()));
    }
    ClassSchema now = ClassSchema.of(type);
    requireNoRename(schema.names(), now.names());
    this.current = records;
    this.path = path;
    this.components = type.getRecordComponents();
    this.defaults = Arrays.stream(components).map(each -> defaultOf(each.getType())).toArray();
    this.stored = schema.parts().stream().map(each -> match(each, now, classes)).toList();
  }

  private static void requireNoRename(List<String> before, List<String> now) {
    List<String> removed = before.stream().filter(each -> !now.contains(each)).toList();
    List<String> added = now.stream().filter(each -> !before.contains(each)).toList();
    if (!removed.isEmpty() && !added.isEmpty()) {
      throw new UnsupportedTypeException(
          UnsupportedTypeException.oneLine(
              "the components %s may have been renamed to %s".formatted(removed, added)));
    }
  }

  private static @Nullable Object defaultOf(Class<?> type) {
    return type.isPrimitive()
        ? Array.get(Array.newInstance(type, 1), 0)
        : EMPTY_OPTIONALS.get(type);
  }

  private static Stored match(ClassSchema.Part part, ClassSchema now, WireClasses classes) {
    Class<?> encodedAs =
        Objects.requireNonNullElse(Class.forPrimitiveName(part.type()), Object.class);
    return new Stored(
        classes.componentSerializer(part.name(), encodedAs),
        part.type(),
        now.names().indexOf(part.name()),
        !now.parts().contains(part));
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    current.write(kryo, output, value);
  }

  @Override
  public @Nullable Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    @Nullable Object[] values = defaults.clone();
    for (Stored each : stored) {
      path.enter(each.serializer.name());
      Object value = each.serializer.read(kryo, input);
      if (each.index >= 0) {
        values[each.index] = each.retyped ? convert(value, each) : value;
      }
      path.leave();
    }
    return current.create(values);
  }

  /** Refuses a generic type, because the types of the value's elements are not checked. */
  private @Nullable Object convert(@Nullable Object value, Stored from) {
    RecordComponent target = components[from.index];
    Class<?> boxed = Util.getWrapperClass(target.getType());
    Object widened = value instanceof Number number ? widen(number, boxed) : value;
    boolean fits =
        widened == null
            ? !target.getType().isPrimitive()
            : target.getGenericType() instanceof Class<?> && boxed.isInstance(widened);
    if (!fits) {
      throw new UnsupportedTypeException(
          UnsupportedTypeException.oneLine(
              "its type has changed from %s to %s"
                  .formatted(from.type, target.getGenericType().getTypeName())));
    }
    return widened == null ? defaults[from.index] : widened;
  }

  private static Number widen(Number value, Class<?> type) {
    return switch (value) {
      case Byte _, Short _, Integer _ when type == Long.class -> value.longValue();
      case Byte _, Short _ when type == Integer.class -> value.intValue();
      default -> value;
    };
  }
}
