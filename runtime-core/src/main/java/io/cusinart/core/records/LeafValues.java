package io.cusinart.core.records;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Maps the values that are left to Jackson: the JDK's value classes, enums, and classes without an
 * {@link ObjectShape}.
 */
final class LeafValues {

  static final ObjectMapper CBOR =
      CBORMapper.builder()
          .addModules(new JavaTimeModule(), new Jdk8Module())
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .build();

  static final TypeFactory TYPES = CBOR.getTypeFactory();

  private LeafValues() {}

  /** Replaces the values that Jackson's default form would alter. */
  static Object write(Object value, JavaType declared) {
    return switch (value) {
      case ZonedDateTime _, OffsetDateTime _ -> value.toString();
      case Instant instant when instant.isBefore(Instant.EPOCH) -> value.toString();
      case Duration duration when duration.isNegative() -> value.toString();
      case BitSet bits -> bits.toByteArray();
      default -> TypeNames.isJdk(value.getClass()) ? value : new TypedLeaf(value, declared);
    };
  }

  /** Converts a node to its declared type, unless that would change a number. */
  static Object read(Object node, JavaType type, ValuePath path) {
    Class<?> target = boxed(type.getRawClass());
    if (target.isInstance(node)) {
      return node;
    }
    Object value;
    try {
      value =
          switch (node) {
            case String text when target == ZonedDateTime.class -> ZonedDateTime.parse(text);
            case String text when target == OffsetDateTime.class -> OffsetDateTime.parse(text);
            case byte[] bytes when target == BitSet.class -> BitSet.valueOf(bytes);
            default ->
                CBOR.convertValue(node, type.isPrimitive() ? TYPES.constructType(target) : type);
          };
    } catch (IllegalArgumentException | DateTimeException failed) {
      throw new RecordMappingException(path, mismatch(node, type), failed);
    }
    if (value == null || (node instanceof Number number && !represents(value, number))) {
      throw new RecordMappingException(path, mismatch(node, type));
    }
    return value;
  }

  static String mismatch(@Nullable Object node, JavaType type) {
    String found =
        switch (node) {
          case Map<?, ?> _ -> "a record or map";
          case Collection<?> _ -> "a list";
          case null, default -> "the value " + node;
        };
    return found + " does not fit the type " + type.getRawClass().getSimpleName();
  }

  private static boolean represents(Object value, Number stored) {
    return switch (value) {
      case Boolean flag -> stored.equals(flag ? 1 : 0);
      case OptionalInt number -> represents(number.orElse(0), stored);
      case OptionalLong number -> represents(number.orElse(0), stored);
      case Double number when stored instanceof Float -> number.equals(stored.doubleValue());
      case Number number when isSpecial(number) || isSpecial(stored) ->
          number.toString().equals(stored.toString());
      case Number number when TypeNames.isJdk(number.getClass()) ->
          new BigDecimal(number.toString()).compareTo(new BigDecimal(stored.toString())) == 0;
      default -> true;
    };
  }

  /** Returns true for NaN and the infinities. */
  private static boolean isSpecial(Number number) {
    return (number instanceof Double || number instanceof Float)
        && !Double.isFinite(number.doubleValue());
  }

  /** Returns the tree that a reader gets for a value. */
  static @Nullable Object toTree(@Nullable Object value) throws IOException {
    return CBOR.readValue(CBOR.writeValueAsBytes(value), Object.class);
  }

  /**
   * Parses the names of a CBOR map as map keys, in order.
   *
   * @throws IllegalArgumentException if the type has no textual form, or a name does not fit it
   */
  static List<?> parseKeys(Collection<?> names, JavaType keyType) {
    if (names.isEmpty() || keyType.isTypeOrSuperTypeOf(String.class)) {
      return List.copyOf(names);
    }
    var map = new LinkedHashMap<Object, Boolean>();
    names.forEach(name -> map.put(name, true));
    Map<?, ?> parsed =
        CBOR.convertValue(
            map, TYPES.constructMapType(LinkedHashMap.class, keyType, TypeFactory.unknownType()));
    return new ArrayList<>(parsed.keySet());
  }

  static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
  }
}
