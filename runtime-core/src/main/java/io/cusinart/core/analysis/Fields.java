package io.cusinart.core.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads fields by reflection. Stateless. */
final class Fields {

  private static final Set<Class<?>> BOXES =
      Set.of(
          Boolean.class,
          Byte.class,
          Character.class,
          Double.class,
          Float.class,
          Integer.class,
          Long.class,
          Short.class);

  private static final ClassValue<List<Field>> REFERENCES =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          var fields = new ArrayList<Field>();
          for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Field field : isJdk(each) ? new Field[0] : each.getDeclaredFields()) {
              if (!Modifier.isStatic(field.getModifiers())
                  && !isConstant(field.getType())
                  && field.trySetAccessible()) {
                fields.add(field);
              }
            }
          }
          return List.copyOf(fields);
        }
      };

  private Fields() {}

  /** Tests if a class is an array, or belongs to the JDK. */
  static boolean isJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return type.isArray() || loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  /** Tests for a primitive type, its box, or {@code String}. */
  static boolean isConstant(Class<?> type) {
    return type.isPrimitive() || type == String.class || BOXES.contains(type);
  }

  /** Returns the readable instance fields that may refer to mutable objects, except the JDK's. */
  static List<Field> referencesOf(Class<?> type) {
    return REFERENCES.get(type);
  }

  /** Returns a field that can be read; null if it is missing, or its module is not open. */
  static @Nullable Field declared(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      return field.trySetAccessible() ? field : null;
    } catch (NoSuchFieldException _) {
      return null;
    }
  }

  /** Returns the value of a field that this class has returned. */
  static @Nullable Object read(Field field, @Nullable Object holder) {
    try {
      return field.get(holder);
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
