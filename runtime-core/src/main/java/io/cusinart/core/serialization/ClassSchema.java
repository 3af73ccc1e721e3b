package io.cusinart.core.serialization;

import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the values of one version of a class. Its text has a line with the kind, and a line
 * {@code name:type} for each component or field. Immutable.
 *
 * @param parts in the order in which they are encoded
 */
record ClassSchema(String kind, List<Part> parts) {

  /** A component or field, with the name of its generic type. */
  record Part(String name, String type) {
    Part(String name, Type type) {
      this(name, type.getTypeName());
    }

    /**
     * Returns the marker for the following parts, which were kept from another version. Its value
     * is null, and releases without markers skip it like a removed component.
     */
    static Part markerOf(long origin) {
      return new Part(MARKER, Long.toHexString(origin));
    }

    boolean isMarker() {
      return name.equals(MARKER);
    }

    /** Returns the fingerprint in a marker. */
    long origin() {
      return Long.parseUnsignedLong(type, 16);
    }

    ComponentSerializer serializer(WireClasses classes) {
      return classes.componentSerializer(name, encodedAs());
    }

    private Class<?> encodedAs() {
      return Objects.requireNonNullElse(Class.forPrimitiveName(type), Object.class);
    }

    /** Returns the value of this part in a record that was stored without it. */
    @Nullable Object defaultValue() {
      return encodedAs().isPrimitive()
          ? Array.get(Array.newInstance(encodedAs(), 1), 0)
          : EMPTY_OPTIONALS.get(type.split("<", 2)[0]);
    }
  }

  private static final String RECORD = "record";
  private static final String ENUM = "enum";
  private static final String MARKER = "#kept";

  private static final Map<String, Object> EMPTY_OPTIONALS =
      Map.of(
          Optional.class.getName(), Optional.empty(),
          OptionalInt.class.getName(), OptionalInt.empty(),
          OptionalLong.class.getName(), OptionalLong.empty(),
          OptionalDouble.class.getName(), OptionalDouble.empty());

  private static final ClassValue<String> TEXTS =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          return of(type).text();
        }
      };

  static ClassSchema of(Class<?> type) {
    if (type.isEnum()) {
      return new ClassSchema(ENUM, List.of());
    }
    try {
      return new ClassSchema(type.isRecord() ? RECORD : "class", partsOf(type).toList());
    } catch (LinkageError | TypeNotPresentException _) {
      // Such a class can still be encoded. No other version has the same schema.
      return new ClassSchema("incomplete " + ClassFingerprint.of(type), List.of());
    }
  }

  private static Stream<Part> partsOf(Class<?> type) {
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents())
            .map(each -> new Part(each.getName(), each.getGenericType()))
        : ClassFingerprint.fields(type).stream()
            .map(each -> new Part(each.getName(), each.getGenericType()));
  }

  static String textOf(Class<?> type) {
    return TEXTS.get(type);
  }

  /**
   * Parses the result of {@link #textOf}.
   *
   * @throws UnsupportedTypeException if the text is malformed
   */
  static ClassSchema parse(String text) {
    return new ClassSchema(
        text.lines().findFirst().orElse(""),
        text.lines().skip(1).map(ClassSchema::parsePart).toList());
  }

  private static Part parsePart(String line) {
    int colon = line.indexOf(':');
    if (colon < 0) {
      throw new UnsupportedTypeException("the stored schema is malformed");
    }
    return new Part(line.substring(0, colon), line.substring(colon + 1));
  }

  String text() {
    return Stream.concat(Stream.of(kind), parts.stream().map(each -> each.name + ":" + each.type))
        .collect(Collectors.joining("\n"));
  }

  boolean isEnum() {
    return kind.equals(ENUM);
  }

  boolean isRecord() {
    return kind.equals(RECORD);
  }

  /** Returns the names of the parts that this version declares itself. */
  List<String> names() {
    return parts.stream().takeWhile(each -> !each.isMarker()).map(Part::name).toList();
  }
}
