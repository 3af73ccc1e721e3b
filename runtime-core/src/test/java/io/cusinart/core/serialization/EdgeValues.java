package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Seeded edge values of the JDK's classes, and the property that each format must have for them.
 */
public final class EdgeValues {

  /** A record with any component. */
  public record Wrapped(Object value) {}

  private EdgeValues() {}

  /** Returns values of every class that has a wire id. A task accepts all of them. */
  public static List<Object> sendable() {
    var random = new Random(TestSeed.get());
    List<Object> scalars = EdgeScalars.generate(random);
    return Stream.concat(scalars.stream(), EdgeContainers.generate(random, scalars).stream())
        .toList();
  }

  /** Returns values that the usual form of their class would change, and a sender may refuse. */
  @SuppressWarnings("JdkObsolete") // No other queue holds null.
  public static List<Object> irregular() {
    var twins = new IdentityHashMap<Object, Object>();
    twins.put(new UUID(1, 1), 1);
    twins.put(new UUID(1, 1), 2);
    return List.of(
        URI.create("/logs/").relativize(URI.create("/logs/a:b")),
        URI.create("/logs/").relativize(URI.create("/logs/10:30.txt")),
        Path.of(URI.create("file:///a%FF")),
        Locale.of("no", "NO", "NY"),
        Locale.of("en_US"),
        Timestamp.valueOf(LocalDateTime.MAX.minusDays(1)),
        Pattern.compile("a(?i)b"),
        Pattern.compile("a(?i)b", Pattern.DOTALL),
        Collections.asLifoQueue(new LinkedList<>(Arrays.asList("a", null))),
        Collections.unmodifiableMap(twins),
        Collections.synchronizedMap(twins),
        Collections.checkedMap(twins, Object.class, Object.class),
        Collections.unmodifiableSet(twins.keySet()),
        Collections.synchronizedSet(twins.keySet()),
        Collections.checkedSet(twins.keySet(), Object.class));
  }

  /** Returns each value alone, as a component, as an element, and as the key and value of a map. */
  public static List<Object> nested(List<Object> values) {
    var all = new ArrayList<Object>();
    for (Object each : values) {
      all.addAll(
          List.of(each, new Wrapped(each), List.of(each, each), new HashMap<>(Map.of(each, each))));
      if (Modifier.isPublic(each.getClass().getModifiers())
          && !(each instanceof EnumMap || each instanceof Charset)) {
        var array = (Object[]) Array.newInstance(each.getClass(), 2);
        array[0] = each;
        all.add(array);
      }
    }
    return all;
  }

  /**
   * Asserts that each value arrives equal unless its sender refuses it.
   *
   * @return the refused values
   */
  public static <V, E> List<V> assertEqualOrRefused(
      List<V> values, Function<V, E> sender, Function<E, @Nullable Object> receiver) {
    var refused = new ArrayList<V>();
    var faults = new ArrayList<String>();
    for (V value : values) {
      E encoded;
      try {
        encoded = sender.apply(value);
      } catch (RuntimeFailure.Invalid _) {
        refused.add(value);
        continue;
      }
      Object copy;
      try {
        copy = receiver.apply(encoded);
      } catch (RuntimeFailure.Invalid failed) {
        copy = failed;
      }
      if (!isSame(value, copy)) {
        faults.add("%s %s became %s".formatted(value.getClass().getName(), value, copy));
      }
    }
    assertThat(faults.stream().limit(20)).as("the first of %d faults", faults.size()).isEmpty();
    return refused;
  }

  /** Unlike {@code equals}, compares orders, and the contents of classes without that method. */
  private static boolean isSame(@Nullable Object sent, @Nullable Object copy) {
    if (sent == null || copy == null) {
      return sent == null && copy == null;
    }
    return switch (sent) {
          case Map<?, ?> one ->
              copy instanceof Map<?, ?> other
                  && hasSameElements(one.entrySet(), other.entrySet(), one instanceof SequencedMap);
          case Set<?> one ->
              copy instanceof Set<?> other
                  && hasSameElements(one, other, one instanceof SequencedSet);
          case Collection<?> one ->
              copy instanceof Collection<?> other && hasSameElements(one, other, true);
          case Map.Entry<?, ?> one ->
              copy instanceof Map.Entry<?, ?> other
                  && isSame(one.getKey(), other.getKey())
                  && isSame(one.getValue(), other.getValue());
          default ->
              sent.getClass() == copy.getClass()
                  && (partsOf(sent) == null
                      ? Objects.deepEquals(sent, copy)
                      : isSame(partsOf(sent), partsOf(copy)));
        }
        && keepsComparator(sent, copy);
  }

  private static boolean keepsComparator(Object sent, Object copy) {
    return Objects.equals(comparatorOf(sent), comparatorOf(copy));
  }

  private static @Nullable Object comparatorOf(Object value) {
    return switch (value) {
      case SortedMap<?, ?> map -> map.comparator();
      case SortedSet<?> set -> set.comparator();
      case PriorityQueue<?> queue -> queue.comparator();
      default -> null;
    };
  }

  private static boolean hasSameElements(Collection<?> sent, Collection<?> copy, boolean ordered) {
    Iterator<?> copies = copy.iterator();
    return sent.size() == copy.size()
        && sent.stream()
            .allMatch(each ->
                ordered
                    ? isSame(each, copies.next())
                    : copy.stream().anyMatch(other -> isSame(each, other)));
  }

  /** Returns what is compared in place of a value; null if {@code equals} will do. */
  private static @Nullable List<?> partsOf(Object value) {
    return switch (value) {
      case Object[] array -> Arrays.asList(array);
      case Optional<?> optional -> optional.stream().toList();
      case Record record -> componentsOf(record);
      case Pattern regex -> List.of(regex.pattern(), regex.flags(), regex.matcher("AB").find());
      case DoubleSummaryStatistics all ->
          List.of(all.getCount(), all.getMin(), all.getMax(), all.getSum());
      case IntSummaryStatistics _,
          LongSummaryStatistics _,
          StringBuilder _,
          StringBuffer _,
          AtomicBoolean _,
          AtomicInteger _,
          AtomicLong _ ->
          List.of(value.toString());
      case AtomicReference<?> reference -> Collections.singletonList(reference.get());
      default -> null;
    };
  }

  private static List<?> componentsOf(Record value) {
    return ClassFingerprint.fields(value.getClass()).stream()
        .filter(Field::trySetAccessible)
        .map(field -> FieldsSerializer.get(field, value))
        .toList();
  }
}
