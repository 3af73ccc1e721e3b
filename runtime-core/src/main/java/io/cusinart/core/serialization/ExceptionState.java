package io.cusinart.core.serialization;

import io.cusinart.api.RuntimeFailure;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between an application's exception and its state: a list of the class's fingerprint, the
 * message that was passed to the constructor of {@link Throwable}, and the fields. As in Java
 * serialization, the constructors of the application's class are not called. Immutable.
 */
final class ExceptionState {

  private static final int FINGERPRINT = 0;
  private static final int MESSAGE = 1;
  private static final int FIRST_FIELD = 2;

  private final Class<?> type;
  private final List<Field> fields;

  /**
   * Inspects a class.
   *
   * @throws UnsupportedTypeException if it is no exception, or its state cannot be copied
   */
  ExceptionState(Class<?> type) {
    if (!Throwable.class.isAssignableFrom(type)
        || BuildClasses.isPlatform(type)
        || type.getPackageName().equals(RuntimeFailure.class.getPackageName())) {
      throw new UnsupportedTypeException(
          "class %s is not an exception of the application".formatted(type.getName()));
    }
    this.type = type;
    this.fields =
        ClassFingerprint.fields(type).stream()
            .filter(field -> field.getDeclaringClass() != Throwable.class)
            .toList();
    for (Field field : fields) {
      if (BuildClasses.isPlatform(field.getDeclaringClass()) || !field.trySetAccessible()) {
        throw new UnsupportedTypeException(
            "the fields of class %s cannot be read; extend a class without fields, or open its package"
                .formatted(field.getDeclaringClass().getName()));
      }
    }
  }

  /** Returns the state of an exception of this class. */
  List<@Nullable Object> of(Throwable thrown) {
    var state = new ArrayList<@Nullable Object>();
    state.add(ClassFingerprint.of(type));
    state.add(SerialReflection.invoke(platformMessage(), thrown, null));
    fields.forEach(field -> state.add(FieldsSerializer.get(field, thrown)));
    return state;
  }

  /**
   * Returns {@code getMessage} without the application's overrides. They add to the message, and
   * would do so a second time in the copy.
   */
  private MethodHandle platformMessage() {
    Class<?> first = type;
    while (!BuildClasses.isPlatform(first.getSuperclass())) {
      first = first.getSuperclass();
    }
    try {
      return MethodHandles.privateLookupIn(first, MethodHandles.lookup())
          .findSpecial(
              first.getSuperclass(), "getMessage", MethodType.methodType(String.class), first);
    } catch (ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(
          "the message of class %s cannot be read; open its package".formatted(type.getName()), e);
    }
  }

  /** See {@link UserObjectCodec#createException}. */
  static Throwable createBlank(Class<?> type, @Nullable String message, @Nullable Throwable cause) {
    Throwable created = SerialReflection.constructException(type, message, cause);
    Map<Class<?>, Object> empty =
        Map.of(List.class, List.of(), Set.class, Set.of(), Map.class, Map.of());
    for (Field field : ClassFingerprint.fields(type)) {
      Object value = empty.get(field.getType());
      if (value != null
          && !BuildClasses.isPlatform(field.getDeclaringClass())
          && field.trySetAccessible()) {
        FieldsSerializer.set(field, created, value);
      }
    }
    return created;
  }

  /** Creates an exception from a decoded state. */
  Throwable create(@Nullable Object decoded, @Nullable Throwable cause) {
    if (!(decoded instanceof List<?> state
        && state.size() == FIRST_FIELD + fields.size()
        && Long.valueOf(ClassFingerprint.of(type)).equals(state.get(FINGERPRINT)))) {
      throw new UnsupportedTypeException(
          "class %s has other fields on the worker; run one version on every node"
              .formatted(type.getName()));
    }
    Throwable created =
        SerialReflection.constructException(type, (String) state.get(MESSAGE), cause);
    for (int i = 0; i < fields.size(); i++) {
      FieldsSerializer.set(fields.get(i), created, state.get(FIRST_FIELD + i));
    }
    return created;
  }
}
