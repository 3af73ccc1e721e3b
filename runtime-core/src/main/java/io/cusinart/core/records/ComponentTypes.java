package io.cusinart.core.records;

import java.net.URI;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The types of the scalars in one state, by the name of the component that holds them. They tell
 * apart the types that are written alike, such as {@code Instant} and {@code Duration}. The names
 * of the types are part of the stored format. Not thread-safe.
 *
 * <p>A name without an entry may hold any type. Texts, enums and booleans need no entry.
 */
final class ComponentTypes {

  private static final String NUMBER = "number";
  private static final String DATE = "Date";

  private final Map<String, Set<String>> byName = new TreeMap<>();

  ComponentTypes(Map<String, Set<String>> stored) {
    stored.forEach(this::addAll);
  }

  static Optional<String> typeOf(Object value) {
    return Optional.ofNullable(
        switch (value) {
          case Enum<?> _ -> null;
          case Number _, OptionalInt _, OptionalLong _, OptionalDouble _ ->
              TypeNames.isJdk(value.getClass()) ? NUMBER : null;
          case short[] _, int[] _, long[] _, float[] _, double[] _ -> NUMBER;
          case byte[] _ -> "bytes";
          case Date _, Calendar _ -> DATE;
          case UUID _, URI _, Locale _, Currency _, BitSet _ -> value.getClass().getSimpleName();
          default -> isTime(value) ? TypeNames.classOf(value).getSimpleName() : null;
        });
  }

  static boolean isTime(Object value) {
    return value.getClass().getPackageName().equals("java.time");
  }

  /** Returns true if the type of a value permits reading it as the other one. */
  static boolean isConvertible(Object from, Object to) {
    return typeOf(from).map(type -> fits(type, to)).orElse(true);
  }

  private static boolean fits(String stored, Object value) {
    return typeOf(value)
        .map(type -> type.equals(stored) || (stored.equals(DATE) && type.equals(NUMBER)))
        .orElse(true);
  }

  /** Notes a scalar that is written. */
  void add(Object value, ValuePath path) {
    typeOf(value).ifPresent(type -> addAll(path.componentName(), Set.of(type)));
  }

  private void addAll(String name, Set<String> types) {
    byName.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(types);
  }

  /** Checks that a scalar is read with the type that it was stored with, or a compatible one. */
  void requireFits(Object node, Object value, ValuePath path) {
    Set<String> stored = byName.get(path.componentName());
    if (stored == null && path.kind() == ValuePath.Kind.KEY) {
      stored = byName.get(String.valueOf(path.step())); // The map may have been a record.
    }
    // The digits of a date or a duration are not its text.
    boolean printed = node instanceof Number && value instanceof String;
    if (stored != null
        && stored.stream().noneMatch(each -> printed ? each.equals(NUMBER) : fits(each, value))) {
      throw new RecordMappingException(
          path,
          "a stored %s does not fit the type %s"
              .formatted(String.join(" or ", stored), TypeNames.classOf(value).getSimpleName()));
    }
  }

  /** Lets a name also hold what a name of another table holds. */
  void include(String name, ComponentTypes source, String sourceName) {
    Set<String> types = source.byName.get(sourceName);
    if (types == null) {
      byName.remove(name);
    } else {
      addAll(name, types);
    }
  }

  /** Keeps the types of a stored tree that is written again without having been read. */
  void includeTree(@Nullable Object node, ComponentTypes source) {
    if (node instanceof Map<?, ?> map) {
      map.forEach((name, each) -> {
        include(String.valueOf(name), source, String.valueOf(name));
        includeTree(each, source);
      });
    } else if (node instanceof Collection<?> list) {
      list.forEach(each -> includeTree(each, source));
    }
  }

  Map<String, Set<String>> asMap() {
    return byName;
  }
}
