package io.cusinart.core.serialization.objects;

import io.cusinart.api.internal.ImmutableClasses;
import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Flat;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import io.cusinart.core.serialization.objects.ObjectLayout.Leaf;
import java.lang.reflect.Array;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The layouts of the JDK's classes, whose fields are not accessible. Stateless. */
final class JdkLayouts {

  private static final List<Class<?>> CONSTANTS =
      Stream.concat(
              ImmutableClasses.SCALARS.stream(),
              Stream.<Class<?>>of(
                  Enum.class,
                  URI.class,
                  Locale.class,
                  Currency.class,
                  Pattern.class,
                  Path.class,
                  Charset.class,
                  Class.class,
                  Clock.class,
                  OptionalInt.class,
                  OptionalLong.class,
                  OptionalDouble.class))
          .toList();

  private static final Map<Class<?>, ObjectLayout> VALUES =
      Map.ofEntries(
          flat(AtomicBoolean.class, AtomicBoolean::new, (to, from) -> to.set(from.get())),
          flat(AtomicInteger.class, AtomicInteger::new, (to, from) -> to.set(from.get())),
          flat(AtomicLong.class, AtomicLong::new, (to, from) -> to.set(from.get())),
          flat(
              StringBuilder.class,
              StringBuilder::new,
              (to, from) -> to.delete(0, to.length()).append(from)),
          flat(
              BitSet.class,
              BitSet::new,
              (to, from) -> {
                to.clear();
                to.or(from);
              }),
          ofDate(),
          Map.entry(AtomicReference.class, ofReference()),
          Map.entry(
              Optional.class,
              new Fixed(
                  value -> single(((Optional<?>) value).orElse(null)),
                  (_, parts) -> Optional.ofNullable(parts.getFirst()))));

  private JdkLayouts() {}

  /** Tests if all values of a type, which may be the declared type of a field, are constants. */
  static boolean isConstant(Class<?> type) {
    return type.isPrimitive()
        || type.getName().startsWith("java.time.")
        || CONSTANTS.stream().anyMatch(each -> each.isAssignableFrom(type));
  }

  /** Returns the layout of an array, or of a class that is or extends one of the JDK. */
  static ObjectLayout of(Class<?> type) {
    if (type.isArray()) {
      return type.componentType().isPrimitive()
          ? new Flat(JdkLayouts::copyArray, JdkLayouts::assignArray)
          : new Holder(
              array -> Arrays.<@Nullable Object>asList(((Object[]) array).clone()),
              JdkLayouts::copyArray,
              (array, parts) -> assignArray(array, parts.toArray()),
              true);
    }
    if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
      return CollectionLayouts.of(type);
    }
    boolean stateless = type == Object.class || Comparator.class.isAssignableFrom(type);
    return VALUES.getOrDefault(type, stateless ? Leaf.CONSTANT : Leaf.SHARED);
  }

  private static Object copyArray(Object array) {
    Object copy = Array.newInstance(array.getClass().componentType(), Array.getLength(array));
    assignArray(copy, array);
    return copy;
  }

  private static void assignArray(Object to, Object from) {
    System.arraycopy(from, 0, to, 0, Array.getLength(from));
  }

  private static <T> Map.Entry<Class<?>, ObjectLayout> flat(
      Class<T> type, Supplier<T> create, BiConsumer<T, T> assign) {
    return Map.entry(
        type,
        new Flat(
            value -> {
              T copy = create.get();
              assign.accept(copy, type.cast(value));
              return copy;
            },
            (to, from) -> assign.accept(type.cast(to), type.cast(from))));
  }

  @SuppressWarnings("JavaUtilDate") // Users' states have dates.
  private static Map.Entry<Class<?>, ObjectLayout> ofDate() {
    return flat(Date.class, () -> new Date(0), (to, from) -> to.setTime(from.getTime()));
  }

  @SuppressWarnings("unchecked") // A reference gets back its own value, or a copy of it.
  private static ObjectLayout ofReference() {
    return new Holder(
        value -> single(((AtomicReference<?>) value).get()),
        _ -> new AtomicReference<>(),
        (value, parts) -> ((AtomicReference<@Nullable Object>) value).set(parts.getFirst()),
        true);
  }

  private static List<@Nullable Object> single(@Nullable Object part) {
    List<@Nullable Object> parts = new ArrayList<>(1);
    parts.add(part);
    return parts;
  }
}
