package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serializes an ordinary object by its fields, except static and transient ones. Objects are
 * created by their no-argument constructor, which may be private: creating them without a
 * constructor could produce states that their class does not allow. Not thread-safe.
 */
final class FieldsSerializer extends Serializer<Object> {

  private final ObjectPath path;
  private final Field[] fields;
  private final ComponentSerializer[] serializers;
  private final Constructor<?> constructor;

  /** The concrete superclass of the JDK, whose transient fields may have content; usually null. */
  private final @Nullable Class<?> contentClass;

  FieldsSerializer(WireClasses classes, ObjectPath path, Class<?> type) {
    this.path = path;
    try {
      this.constructor = type.getDeclaredConstructor();
    } catch (NoSuchMethodException e) {
      throw new UnsupportedTypeException(
          "class %s has no no-argument constructor; add one (private will do) or make it a record"
              .formatted(type.getName()));
    }
    Class<?> parent = type;
    while (!BuildClasses.isPlatform(parent)) {
      parent = parent.getSuperclass();
    }
    this.contentClass =
        parent != Object.class && !Modifier.isAbstract(parent.getModifiers()) ? parent : null;
    List<Field> encodedFields = ClassFingerprint.fields(type);
    this.fields = encodedFields.toArray(Field[]::new);
    this.serializers = new ComponentSerializer[fields.length];
    for (int i = 0; i < fields.length; i++) {
      serializers[i] = classes.componentSerializer(fields[i].getName(), fields[i].getType());
    }
    try {
      constructor.setAccessible(true);
      encodedFields.forEach(field -> field.setAccessible(true));
    } catch (RuntimeException e) { // InaccessibleObjectException, SecurityException
      throw UnsupportedTypeException.withCause(
          "the fields of class %s cannot be read; make it a record".formatted(type.getName()), e);
    }
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    if (contentClass != null && !hasInitialContent(value)) {
      throw new UnsupportedTypeException(
          "class %s inherits its content from %s, whose fields cannot be copied; send a %s, or keep one in a field"
              .formatted(
                  value.getClass().getName(),
                  contentClass.getName(),
                  contentClass.getSimpleName()));
    }
    for (int i = 0; i < fields.length; i++) {
      path.enter(serializers[i].name());
      serializers[i].write(kryo, output, get(fields[i], value));
      path.leave();
    }
  }

  /** Tests if the constructor and the copied fields restore what the value inherits. */
  @SuppressWarnings("JavaUtilDate") // Applications may extend it.
  private boolean hasInitialContent(Object value) {
    Object copy = SerialReflection.construct(constructor, value.getClass());
    for (Field field : fields) {
      set(field, copy, get(field, value));
    }
    return switch (value) {
      case Collection<?> elements ->
          Arrays.equals(elements.toArray(), ((Collection<?>) copy).toArray());
      case Map<?, ?> map -> map.entrySet().equals(((Map<?, ?>) copy).entrySet());
      case Date date -> date.getTime() == ((Date) copy).getTime();
      default -> true;
    };
  }

  @Override
  public Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    Object value = SerialReflection.construct(constructor, constructor.getDeclaringClass());
    for (int i = 0; i < fields.length; i++) {
      path.enter(serializers[i].name());
      set(fields[i], value, serializers[i].read(kryo, input));
      path.leave();
    }
    return value;
  }

  static @Nullable Object get(Field field, @Nullable Object value) {
    try {
      return field.get(value);
    } catch (IllegalAccessException e) {
      throw UnsupportedTypeException.withCause("the field cannot be read", e);
    }
  }

  static void set(Field field, Object value, @Nullable Object part) {
    try {
      field.set(value, part);
    } catch (IllegalArgumentException | IllegalAccessException e) {
      throw UnsupportedTypeException.withCause("the field cannot be set", e);
    }
  }
}
