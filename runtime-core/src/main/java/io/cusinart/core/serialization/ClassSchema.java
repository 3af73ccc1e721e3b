package io.cusinart.core.serialization;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  }

  private static final String RECORD = "record";

  private static final ClassValue<String> TEXTS =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          ClassSchema schema = of(type);
          return Stream.concat(
                  Stream.of(schema.kind),
                  schema.parts.stream().map(each -> each.name + ":" + each.type))
              .collect(Collectors.joining("\n"));
        }
      };

  static ClassSchema of(Class<?> type) {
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

  boolean isRecord() {
    return kind.equals(RECORD);
  }

  List<String> names() {
    return parts.stream().map(Part::name).toList();
  }
}
