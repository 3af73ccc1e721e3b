package io.cusinart.core.serialization.objects;

import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import io.cusinart.core.serialization.objects.ObjectLayout.Leaf;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.objenesis.instantiator.ObjectInstantiator;
import org.objenesis.strategy.StdInstantiatorStrategy;
import org.slf4j.Logger;

/** Finds the layouts of objects, by reflection for the classes of a program. Thread-safe. */
public final class ObjectLayouts {

  /** Copying this many numbers of an array is counted like reading one reference. */
  private static final int NUMBERS_PER_PART = 16;

  private static final ClassValue<ObjectLayout> OF_ROOTS =
      new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
          return inspect(type);
        }
      };

  private static final ClassValue<ObjectLayout> OF_PARTS =
      new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
          ObjectLayout layout = OF_ROOTS.get(type);
          return layout instanceof Holder && isMadeForSharing(type) ? Leaf.SHARED : layout;
        }
      };

  private ObjectLayouts() {}

  /** Returns the layout of a state or a command, which is data whatever its fields are. */
  public static ObjectLayout ofRoot(@Nullable Object value) {
    return find(value, OF_ROOTS);
  }

  /** Returns the layout of an object to which a state or a command refers. */
  public static ObjectLayout ofPart(@Nullable Object value) {
    return find(value, OF_PARTS);
  }

  /** Returns the number of parts of a container without reading them, and else 0. */
  public static long sizeOf(Object value) {
    return switch (value) {
      case Collection<?> collection -> collection.size();
      case Map<?, ?> map -> 2L * map.size();
      case Object[] array -> array.length;
      case StringBuilder text -> text.length() / NUMBERS_PER_PART;
      case BitSet bits -> bits.length() / Long.SIZE / NUMBERS_PER_PART;
      default -> value.getClass().isArray() ? Array.getLength(value) / NUMBERS_PER_PART : 0;
    };
  }

  private static ObjectLayout find(@Nullable Object value, ClassValue<ObjectLayout> layouts) {
    return value == null || (value.getClass().isArray() && Array.getLength(value) == 0)
        ? Leaf.CONSTANT
        : layouts.get(value.getClass());
  }

  /** Tests for a resource, or a thread-safe object such as a metric, a cache or a client. */
  private static boolean isMadeForSharing(Class<?> type) {
    return AutoCloseable.class.isAssignableFrom(type)
        || Executor.class.isAssignableFrom(type)
        || fieldsOf(type).stream()
            .anyMatch(each ->
                Modifier.isVolatile(each.getModifiers())
                    || AutoCloseable.class.isAssignableFrom(each.getType())
                    || each.getType().getName().startsWith("java.util.concurrent."));
  }

  private static ObjectLayout inspect(Class<?> type) {
    if (JdkLayouts.isConstant(type) || type.isHidden() || Logger.class.isAssignableFrom(type)) {
      return Leaf.CONSTANT;
    }
    if (isJdk(type) || inheritsJdkState(type)) {
      return JdkLayouts.of(type);
    }
    List<Field> fields = fieldsOf(type);
    boolean mutable = fields.stream().anyMatch(each -> !Modifier.isFinal(each.getModifiers()));
    if (!mutable && fields.stream().map(Field::getType).allMatch(JdkLayouts::isConstant)) {
      return Leaf.CONSTANT;
    }
    if (!fields.stream().allMatch(Field::trySetAccessible)) {
      return Leaf.SHARED;
    }
    if (type.isRecord()) {
      return ofRecord(type, fields);
    }
    ObjectInstantiator<?> blank = new StdInstantiatorStrategy().newInstantiatorOf(type);
    return new Holder(
        value -> read(fields, value),
        _ -> blank.newInstance(),
        (value, parts) -> write(fields, value, parts),
        mutable);
  }

  static boolean isJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return type.isArray() || loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  /** The fields of {@code AbstractList} and its relatives only cache views and count changes. */
  static boolean inheritsJdkState(Class<?> type) {
    Class<?> base = type;
    while (!isJdk(base)) {
      base = base.getSuperclass();
    }
    return !List.of(Object.class, Record.class, Number.class).contains(base)
        && !base.getName().matches("java\\.util\\.Abstract\\w+");
  }

  /** Returns the instance fields of a class, except those that the JDK declares. */
  public static List<Field> fieldsOf(Class<?> type) {
    var fields = new ArrayList<Field>();
    for (Class<?> each = type; !isJdk(each); each = each.getSuperclass()) {
      Arrays.stream(each.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .forEach(fields::add);
    }
    return fields;
  }

  private static ObjectLayout ofRecord(Class<?> type, List<Field> unordered) {
    List<String> names =
        Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList();
    List<Field> fields =
        unordered.stream()
            .sorted(Comparator.comparingInt(each -> names.indexOf(each.getName())))
            .toList();
    try {
      Constructor<?> canonical =
          type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
      canonical.setAccessible(true);
      return new Fixed(
          value -> read(fields, value), (_, parts) -> construct(canonical, fields, parts));
    } catch (NoSuchMethodException _) {
      return Leaf.SHARED;
    }
  }

  private static Object construct(
      Constructor<?> canonical, List<Field> fields, List<@Nullable Object> parts) {
    try {
      Object created = canonical.newInstance(parts.toArray());
      if (!haveSameContents(read(fields, created), parts)) {
        throw new IllegalStateException(canonical + " changes valid arguments");
      }
      return created;
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static boolean haveSameContents(
      List<@Nullable Object> values, List<@Nullable Object> others) {
    boolean same = values.size() == others.size();
    for (int i = 0; same && i < values.size(); i++) {
      same = haveSameContent(values.get(i), others.get(i));
    }
    return same;
  }

  /** Also accepts the defensive copy of an object without {@code equals}, such as a queue. */
  private static boolean haveSameContent(@Nullable Object value, @Nullable Object other) {
    if (Objects.deepEquals(value, other)) {
      return true;
    }
    if (value == null || other == null || value.getClass() != other.getClass()) {
      return false;
    }
    return switch (ofPart(value)) {
      case Holder holder ->
          haveSameContents(holder.read().apply(value), holder.read().apply(other));
      case Fixed fixed -> haveSameContents(fixed.read().apply(value), fixed.read().apply(other));
      case ObjectLayout.Flat _ -> value.toString().equals(other.toString());
      case Leaf _ -> false;
    };
  }

  static List<@Nullable Object> read(List<Field> fields, Object value) {
    List<@Nullable Object> parts = new ArrayList<>(fields.size());
    try {
      for (Field each : fields) {
        parts.add(each.get(value));
      }
    } catch (IllegalAccessException failed) {
      throw new IllegalStateException(failed);
    }
    return parts;
  }

  private static void write(List<Field> fields, Object value, List<@Nullable Object> parts) {
    try {
      for (int i = 0; i < fields.size(); i++) {
        fields.get(i).set(value, parts.get(i));
      }
    } catch (IllegalAccessException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
