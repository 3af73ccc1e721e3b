package io.cusinart.core.serialization;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The static final fields that may hold objects of one class. Programs compare such constants by
 * identity, so a receiver uses its own constant in place of a copy. Immutable.
 */
final class ClassConstants {
  private final List<Field> fields = new ArrayList<>();

  /**
   * Finds the fields that can hold a {@code type}, in {@code owner}, its superclasses and the class
   * that encloses it.
   */
  ClassConstants(Class<?> owner, Class<?> type) {
    for (Class<?> each = owner; !BuildClasses.isPlatform(each); each = each.getSuperclass()) {
      addFieldsOf(each, type);
    }
    try {
      Class<?> enclosing = owner.getEnclosingClass();
      if (enclosing != null && !BuildClasses.isPlatform(enclosing)) {
        addFieldsOf(enclosing, type);
      }
    } catch (LinkageError _) {
      // The enclosing class needs an optional library, which the value does not.
    }
  }

  private void addFieldsOf(Class<?> owner, Class<?> type) {
    for (Field field : owner.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())
          && Modifier.isFinal(field.getModifiers())
          && field.getType().isAssignableFrom(type)
          && field.trySetAccessible()) {
        fields.add(field);
      }
    }
  }

  /** Returns the field that holds this very object; null if there is none. */
  @SuppressWarnings("ReferenceEquality") // An equal object is not the constant.
  @Nullable Field holderOf(Object value) {
    for (Field field : fields) {
      if (FieldsSerializer.get(field, null) == value) {
        return field;
      }
    }
    return null;
  }

  /** Returns the field with this {@link #nameOf name}; null if there is none. */
  @Nullable Field find(String name) {
    return fields.stream().filter(field -> nameOf(field).equals(name)).findFirst().orElse(null);
  }

  static String nameOf(Field field) {
    return field.getDeclaringClass().getName() + "." + field.getName();
  }

  /** Tests if a field holds the only instance of an {@code object} of Kotlin or Scala. */
  static boolean isSingleton(Field field) {
    return switch (field.getName()) {
      case "MODULE$" -> true;
      case "INSTANCE", "Companion" ->
          Modifier.isPublic(field.getModifiers())
              && Arrays.stream(field.getType().getDeclaredAnnotations())
                  .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
      default -> false;
    };
  }
}
