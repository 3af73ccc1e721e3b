package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.Util;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a record that was stored with other components, which it matches by name. An added
 * component is null, 0 or an empty {@code Optional}, and an unknown one is reported to the {@link
 * SchemaResolver}. Not thread-safe.
 */
final class EditedRecordReader extends Serializer<Object> {

  /**
   * A stored component.
   *
   * @param index its position among the current components; -1 if it is unknown
   * @param origin the fingerprint of the version that has declared it
   */
  private record Stored(
      ComponentSerializer serializer,
      ClassSchema.Part part,
      int index,
      boolean retyped,
      long origin,
      @Nullable Object defaultValue) {}

  private final RecordSerializer current;
  private final RecordComponent[] components;
  private final @Nullable Object[] defaults;
  private final List<Stored> stored = new ArrayList<>();
  private final ObjectPath path;
  private final SchemaResolver schemas;
  private final long fingerprint;

  /**
   * Creates the reader of one version.
   *
   * @throws UnsupportedTypeException if no value of that version can be read
   */
  EditedRecordReader(
      Registration registration,
      SchemaResolver.StoredSchema version,
      WireClasses classes,
      ObjectPath path) {
    ClassSchema schema = ClassSchema.parse(version.text());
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
    this.defaults = now.parts().stream().map(ClassSchema.Part::defaultValue).toArray();
    this.schemas = classes.schemas();
    this.fingerprint = version.fingerprint();
    long origin = fingerprint;
    for (ClassSchema.Part part : schema.parts()) {
      origin = part.isMarker() ? part.origin() : origin;
      stored.add(
          new Stored(
              part.serializer(classes),
              part,
              now.names().indexOf(part.name()),
              !now.parts().contains(part),
              origin,
              part.defaultValue()));
    }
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

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    current.write(kryo, output, value);
  }

  @Override
  public @Nullable Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    @Nullable Object[] values = defaults.clone();
    var unknown = new ArrayList<UnknownComponent>();
    boolean hasContent = false;
    for (Stored each : stored) {
      path.enter(each.serializer.name());
      if (each.index >= 0) {
        Object value = each.serializer.read(kryo, input);
        values[each.index] = each.retyped ? convert(value, each) : value;
      } else {
        Object value = schemas.readUnknown(each.serializer, kryo, input);
        if (!each.part.isMarker()) {
          hasContent |= !Objects.equals(value, each.defaultValue);
          unknown.add(
              new UnknownComponent(
                  each.part.name(),
                  each.part.type(),
                  each.origin,
                  ClassFingerprint.of(type),
                  value));
        }
      }
      path.leave();
    }
    Object created = current.create(values);
    if (hasContent && created != null) {
      schemas.reportUnknown(created, unknown);
    }
    return created;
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
    // A kept component may have been removed in order to add it again with another type.
    if (!fits && from.origin == fingerprint) {
      throw new UnsupportedTypeException(
          UnsupportedTypeException.oneLine(
              "its type has changed from %s to %s"
                  .formatted(from.part.type(), target.getGenericType().getTypeName())));
    }
    return widened == null || !fits ? defaults[from.index] : widened;
  }

  private static Number widen(Number value, Class<?> type) {
    return switch (value) {
      case Byte _, Short _, Integer _ when type == Long.class -> value.longValue();
      case Byte _, Short _ when type == Integer.class -> value.intValue();
      default -> value;
    };
  }
}
