package io.cusinart.core.serialization;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A field in which an object keeps its hash code. The hash code of an enum constant differs between
 * JVMs, so a copied field could give equal objects different hash codes. Immutable.
 */
final class CachedHashCode {
  private static final ClassValue<Boolean> HASHED_BY_IDENTITY =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          try {
            Class<?> declaring = type.getMethod("hashCode").getDeclaringClass();
            return declaring == Enum.class || (declaring == Object.class && !type.isArray());
          } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every class has hashCode", e);
          }
        }
      };

  private final Class<?> type;
  private final Field cache;
  private final List<Field> allFields;
  private final Constructor<?> blank;

  private CachedHashCode(Class<?> type, Field cache, List<Field> allFields) {
    this.type = type;
    this.cache = cache;
    this.allFields = allFields;
    this.blank = SerialReflection.blankConstructor(type);
  }

  /** Returns the cache among the encoded fields of a class, if one of them looks like a cache. */
  static Optional<CachedHashCode> of(Class<?> type, List<Field> encoded) {
    return encoded.stream()
        .filter(field -> field.getType() == int.class || field.getType() == Integer.class)
        .filter(field -> field.getName().toLowerCase(Locale.ROOT).contains("hash"))
        .filter(_ -> !HASHED_BY_IDENTITY.get(type))
        .findFirst()
        .map(cache -> new CachedHashCode(type, cache, instanceFields(type)));
  }

  private static List<Field> instanceFields(Class<?> type) {
    var fields = new ArrayList<Field>();
    for (Class<?> each = type; !BuildClasses.isPlatform(each); each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          fields.add(field);
        }
      }
    }
    return fields;
  }

  /**
   * Returns the object whose fields are to be encoded: a copy with an empty cache if {@code
   * hashCode} fills that again, and otherwise the value.
   *
   * @throws UnsupportedTypeException if the stored hash code may be wrong in another JVM
   */
  Object withoutCache(Object value) {
    Object stored = FieldsSerializer.get(cache, value);
    if (stored == null || stored.equals(0)) {
      return value;
    }
    if (!Modifier.isFinal(cache.getModifiers())) {
      Object probe = copyWithoutCache(value);
      if (stored.equals(probe.hashCode()) && stored.equals(FieldsSerializer.get(cache, probe))) {
        return copyWithoutCache(value);
      }
    }
    if (stored.equals(value.hashCode())
        && allFields.stream().anyMatch(each -> usesIdentity(FieldsSerializer.get(each, value)))) {
      throw new UnsupportedTypeException(
          "class %s stores its hash code in the field %s, and has a part whose hash code differs between JVMs; compute it in hashCode()"
              .formatted(type.getName(), cache.getName()));
    }
    return value;
  }

  private Object copyWithoutCache(Object value) {
    Object copy = SerialReflection.construct(blank, type);
    for (Field field : allFields) {
      if (!field.equals(cache)) {
        FieldsSerializer.set(field, copy, FieldsSerializer.get(field, value));
      }
    }
    return copy;
  }

  private static boolean usesIdentity(@Nullable Object part) {
    return part instanceof Collection<?> elements
        ? elements.stream()
            .filter(Objects::nonNull)
            .anyMatch(each -> HASHED_BY_IDENTITY.get(each.getClass()))
        : part != null && HASHED_BY_IDENTITY.get(part.getClass());
  }
}
