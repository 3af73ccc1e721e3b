package io.cusinart.core.serialization.objects;

import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Flat;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import io.cusinart.core.serialization.objects.ObjectLayout.Leaf;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Finds the objects that threads can share, because nothing that they refer to can change. It is
 * stricter than the snapshot of an entity: it looks into lambdas, and takes every object that it
 * cannot read for mutable. Thread-safe if the test of the views is.
 */
public final class ThreadSharing {

  private static final ObjectLayout MUTABLE = new Flat(UnaryOperator.identity(), (_, _) -> {});

  private static final ClassValue<ObjectLayout> LAYOUTS =
      new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
          try {
            return ObjectLayouts.isJdk(type) ? ofJdk(type) : ofProgram(type);
          } catch (LinkageError _) { // a field of a missing class
            return MUTABLE;
          }
        }
      };

  private final ImmutabilityCache immutables = new ImmutabilityCache(this::layoutOf);
  private final BooleanSupplier viewsAreClosed;

  /**
   * Creates a test for the parts of one value.
   *
   * @param viewsAreClosed tests if the collections behind all its unmodifiable views stay unchanged
   */
  public ThreadSharing(BooleanSupplier viewsAreClosed) {
    this.viewsAreClosed = viewsAreClosed;
  }

  /** Tests if a class is that of an unmodifiable view of another collection. */
  public static boolean isView(Class<?> type) {
    return type.getName().startsWith("java.util.Collections$Unmodifiable");
  }

  /** Tests if an object can be shared. Everything that such an object refers to can be too. */
  public boolean allows(Object value) {
    ObjectLayout layout = layoutOf(value);
    return layout instanceof Leaf
        || (!layout.mutable() && immutables.isImmutable(value, layout, Long.MAX_VALUE));
  }

  private ObjectLayout layoutOf(Object value) {
    ObjectLayout layout = LAYOUTS.get(value.getClass());
    boolean hidesState =
        layout instanceof Fixed
            && isView(value.getClass())
            && (hasComparator(value) || !viewsAreClosed.getAsBoolean());
    return hidesState ? MUTABLE : layout;
  }

  private static boolean hasComparator(Object view) {
    return (view instanceof SortedMap<?, ?> map && map.comparator() != null)
        || (view instanceof SortedSet<?> set && set.comparator() != null);
  }

  /** Tasks would block each other on a lock object, and a comparator may wrap the program's. */
  private static ObjectLayout ofJdk(Class<?> type) {
    if (JdkLayouts.isConstant(type)) {
      return Leaf.CONSTANT;
    }
    ObjectLayout layout = JdkLayouts.of(type);
    boolean stateless =
        Comparator.class.isAssignableFrom(type)
            && List.of(type.getDeclaredFields()).stream()
                .allMatch(each -> Modifier.isStatic(each.getModifiers()));
    return layout instanceof Fixed ? layout : stateless ? Leaf.CONSTANT : MUTABLE;
  }

  private static ObjectLayout ofProgram(Class<?> type) {
    if (Enum.class.isAssignableFrom(type)) {
      return Leaf.CONSTANT;
    }
    List<Field> fields = ObjectLayouts.fieldsOf(type);
    if (ObjectLayouts.inheritsJdkState(type)
        || !fields.stream()
            .allMatch(each -> Modifier.isFinal(each.getModifiers()) && each.trySetAccessible())) {
      return MUTABLE;
    }
    List<Field> references = fields.stream().filter(each -> !each.getType().isPrimitive()).toList();
    return references.isEmpty()
        ? Leaf.CONSTANT
        : new Holder(
            value -> ObjectLayouts.read(references, value),
            UnaryOperator.identity(),
            (_, _) -> {},
            false);
  }
}
