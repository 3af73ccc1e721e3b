package io.cusinart.state.internal.handles;

import io.cusinart.api.internal.RecordEquality;
import io.cusinart.state.crdt.internal.ElementTag;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Hashes set elements and map keys so that equal ones have the same hash in every JVM and build.
 * The hash decides where an element is stored, so it must never change; {@code
 * docs/internals/protocols/state-collections.md} specifies it. Immutable once created.
 *
 * <p>Null, zero and empty values have the hash 0, and a record leaves out such components. An
 * element therefore keeps its hash when its record gets another component.
 */
public final class ElementHash {

  /** Deeper values, which include cyclic ones, count as not hashable. */
  private static final int MAX_DEPTH = 64;

  /** Thrown for a value whose {@code equals} is unknown. */
  private static final class NotHashableException extends Exception {
    private static final long serialVersionUID = 1;

    NotHashableException() {
      super(null, null, false, false);
    }
  }

  /**
   * The structure of a record class.
   *
   * @param fields empty if the record has its own {@code equals}
   * @param layout differs between versions of the class and of the records that it contains
   * @param keepsArguments see {@link RecordConstructor#keepsArguments}
   */
  private record RecordType(Optional<List<Field>> fields, int layout, boolean keepsArguments) {}

  private static final ClassValue<RecordType> RECORDS =
      new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
          byte[] classFile = classFileOf(type);
          return new RecordType(
              fieldsOf(type, classFile),
              layoutOf(type, new HashSet<>()),
              RecordConstructor.keepsArguments(type, classFile));
        }
      };

  private long tag = ElementTag.NONE;
  private boolean dependsOnCode;

  private ElementHash() {}

  public static ElementHash of(Object element) {
    var result = new ElementHash();
    try {
      result.tag = ElementTag.of((int) (mix(result.hash(element, 0)) >>> 32), shapeOf(element));
    } catch (NotHashableException _) {
      // The tag stays NONE.
    }
    return result;
  }

  /** Returns the {@link ElementTag} of an element. */
  public static long tagOf(Object element) {
    return of(element).tag;
  }

  long tag() {
    return tag;
  }

  /**
   * Returns true if a record in the element has its own {@code equals}, or a constructor that may
   * change its arguments, or if a time in it depends on zone rules. Another build or JDK may then
   * have stored an equal element under another hash.
   */
  public boolean dependsOnCode() {
    return dependsOnCode;
  }

  private static int shapeOf(Object element) {
    return switch (element) {
      case String _, Integer _, Long _, Short _, Byte _, Character _, Boolean _, UUID _ ->
          ElementTag.ONE_ENCODING;
      case Record _ ->
          ElementTag.shapeOf(
              element.getClass().getName().hashCode(), RECORDS.get(element.getClass()).layout());
      default -> ElementTag.shapeOf(0, 0);
    };
  }

  private long hash(@Nullable Object value, int depth) throws NotHashableException {
    if (depth > MAX_DEPTH) {
      throw new NotHashableException();
    }
    return switch (value) {
      case null -> 0;
      case String text -> hashText(text);
      case Long _, Integer _, Short _, Byte _ -> ((Number) value).longValue();
      case Double _, Float _ -> hashDouble(((Number) value).doubleValue());
      case Character letter -> letter;
      case Boolean flag -> flag ? 1 : 0;
      case Enum<?> constant -> hashText(constant.name());
      case BigInteger _, BigDecimal _, UUID _ -> hashText(value.toString());
      case ZonedDateTime time -> hashTime(time);
      case URI address -> hashUri(address);
      case Optional<?> optional -> hash(optional.orElse(null), depth + 1);
      case Record components -> hashRecord(components, depth + 1);
      case List<?> elements -> hashList(elements, depth + 1);
      case Set<?> elements -> hashSet(elements, depth + 1);
      case Map<?, ?> map -> hashSet(map.entrySet(), depth + 1);
      case Map.Entry<?, ?> pair ->
          append(hash(pair.getKey(), depth + 1), hash(pair.getValue(), depth + 1));
      default -> {
        if (!value.getClass().getPackageName().equals("java.time")) {
          throw new NotHashableException();
        }
        yield hashText(value.toString());
      }
    };
  }

  private static long mix(long hash) {
    long mixed = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
    return (mixed ^ (mixed >>> 32)) * 0x9e3779b97f4a7c15L;
  }

  private static long append(long hash, long next) {
    return mix(hash + 1) + next;
  }

  private static long hashText(String text) {
    long hash = 0;
    for (int i = 0; i < text.length(); i++) {
      hash = append(hash, text.charAt(i));
    }
    return hash;
  }

  private static long hashDouble(double number) {
    long whole = (long) number;
    return (double) whole == number ? whole : Double.doubleToLongBits(number);
  }

  /**
   * Equal URIs may differ in the case of the host and of escapes, and in the digits of the port.
   */
  private static long hashUri(URI uri) {
    String text =
        uri.getHost() == null
            ? uri.isOpaque()
                ? uri.getRawSchemeSpecificPart()
                : uri.getRawAuthority() + uri.getRawPath()
            : uri.getHost() + ":" + uri.getPort() + uri.getRawPath();
    return hashText(
        (text + "?" + uri.getRawQuery() + "#" + uri.getRawFragment()).toLowerCase(Locale.ROOT));
  }

  private long hashTime(ZonedDateTime time) {
    dependsOnCode |= !time.getZone().getRules().isFixedOffset();
    return hashText(time.toString());
  }

  private long hashList(List<?> elements, int depth) throws NotHashableException {
    long hash = 0;
    for (Object each : elements) {
      hash = append(hash, hash(each, depth));
    }
    return hash;
  }

  private long hashSet(Set<?> elements, int depth) throws NotHashableException {
    long sum = 0;
    for (Object each : elements) {
      sum += mix(hash(each, depth) + 1);
    }
    return sum;
  }

  private long hashRecord(Record value, int depth) throws NotHashableException {
    RecordType type = RECORDS.get(value.getClass());
    dependsOnCode |= !type.keepsArguments() || type.fields().isEmpty();
    long sum = 0;
    for (var field : type.fields().orElseThrow(NotHashableException::new)) {
      try {
        long hash = hash(field.get(value), depth);
        sum += hash == 0 ? 0 : mix(append(hashText(field.getName()), hash));
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    return sum;
  }

  /** The generated {@code equals} compares the fields, and does not call the accessors. */
  private static Optional<List<Field>> fieldsOf(Class<?> type, byte[] classFile) {
    var fields =
        Arrays.stream(type.getDeclaredFields())
            .filter(each -> !Modifier.isStatic(each.getModifiers()))
            .toList();
    return RecordEquality.declaresEquals(type, classFile)
            || !fields.stream().allMatch(Field::trySetAccessible)
        ? Optional.empty()
        : Optional.of(fields);
  }

  private static int layoutOf(Type type, Set<Class<?>> visited) {
    int layout = 0;
    if (type instanceof ParameterizedType generic) {
      layout = layoutOf(generic.getRawType(), visited);
      for (Type argument : generic.getActualTypeArguments()) {
        layout = 31 * layout + layoutOf(argument, visited);
      }
    } else if (type instanceof Class<?> named && named.isRecord() && visited.add(named)) {
      for (RecordComponent each : named.getRecordComponents()) {
        layout =
            31 * layout
                + (each.getName() + each.getType().getName()).hashCode()
                + layoutOf(each.getGenericType(), visited);
      }
    }
    return layout;
  }

  private static byte[] classFileOf(Class<?> type) {
    try (InputStream file =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return file == null ? new byte[0] : file.readAllBytes();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
