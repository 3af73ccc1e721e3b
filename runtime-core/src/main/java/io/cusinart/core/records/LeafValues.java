package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.datatype.jdk8.Jdk8TypeModifier;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps the values that are left to Jackson: the JDK's value classes, enums, and classes without an
 * {@link ObjectShape}.
 */
final class LeafValues {

  static final TypeFactory TYPES =
      TypeFactory.defaultInstance().withModifier(new Jdk8TypeModifier());

  private LeafValues() {}

  /** Replaces the values that Jackson's default form would alter. */
  static Object write(Object value, JavaType declared) {
    return switch (value) {
      case ZonedDateTime _, OffsetDateTime _ -> value.toString();
      case Instant instant when instant.isBefore(Instant.EPOCH) -> value.toString();
      case Duration duration when duration.isNegative() -> value.toString();
      case Pattern pattern -> Patterns.write(pattern);
      case BitSet bits -> bits.toByteArray();
      default -> TypeNames.isJdk(value.getClass()) ? value : new TypedLeaf(value, declared);
    };
  }

  /** Converts a node to its declared type, unless {@link Conversions} finds it changed. */
  static Object read(Object node, JavaType type, ValuePath path) {
    Class<?> target = boxed(type.getRawClass());
    if (target.isInstance(node)) {
      return node;
    }
    if (target == Long.class && node instanceof Integer small) {
      return small.longValue();
    }
    if (isPlainEnum(target)) {
      for (Object constant : target.getEnumConstants()) {
        if (nameOf(constant).equals(node)) {
          return constant;
        }
      }
    }
    try {
      Object value =
          switch (node) {
            case String text when target == ZonedDateTime.class -> ZonedDateTime.parse(text);
            case String text when target == OffsetDateTime.class -> OffsetDateTime.parse(text);
            case byte[] bytes when target == BitSet.class -> BitSet.valueOf(bytes);
            case Object _ when target == Pattern.class -> Patterns.read(node);
            default ->
                CborMapper.INSTANCE.convertValue(
                    node, type.isPrimitive() ? TYPES.constructType(target) : type);
          };
      if (value != null && Conversions.isLossless(node, value, type)) {
        return value;
      }
    } catch (IllegalArgumentException | DateTimeException | IOException failed) {
      throw new RecordMappingException(path, mismatch(node, type), failed);
    }
    throw new RecordMappingException(path, mismatch(node, type));
  }

  /** Tests if a class is an enum whose constants are stored by their names. */
  static boolean isPlainEnum(Class<?> type) {
    return type.isEnum() && !ObjectShape.isCustomized(type);
  }

  static String mismatch(@Nullable Object node, JavaType type) {
    String found =
        switch (node) {
          case Map<?, ?> _ -> "a record or map";
          case Collection<?> _ -> "a list";
          case byte[] _ -> "a byte string";
          case null, default -> "the value " + node;
        };
    return found + " does not fit the type " + type.getRawClass().getSimpleName();
  }

  /** Returns the tree that a reader gets for a value. */
  static @Nullable Object toTree(@Nullable Object value) throws IOException {
    return CborTrees.parse(CborMapper.INSTANCE.writeValueAsBytes(value));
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
        CborMapper.INSTANCE.convertValue(
            map, TYPES.constructMapType(LinkedHashMap.class, keyType, TypeFactory.unknownType()));
    return parsed.keySet().stream().toList();
  }

  /** Returns the text by which a map holds a key. */
  static String nameOf(@Nullable Object key) {
    return key instanceof Enum<?> constant ? constant.name() : String.valueOf(key);
  }

  /**
   * Returns true unless parsing has changed a name, as from 01234 to 1234. Also accepts Jackson's
   * own text of a key, which the first format has.
   */
  static boolean isNameOf(@Nullable Object key, @Nullable Object name) {
    if (nameOf(key).equals(nameOf(name))) {
      return true;
    }
    // The offset of a zoned time may differ in another JDK, or be normalized by the first format.
    return key != null
        && (!TypeNames.isJdk(key.getClass())
            || key instanceof ZonedDateTime
            || key instanceof OffsetDateTime
            || CborMapper.INSTANCE.valueToTree(Map.of(key, true)).has(nameOf(name)));
  }

  static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? ClassUtil.wrapperType(type) : type;
  }
}
