package io.cusinart.state.operator;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.JsonTextCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts replicated values to and from the JSON that users read and type. Thread-safe.
 *
 * <p>JSON is converted to the class of the current value, so that a program that has written a
 * record reads a record. If there is no value yet, JSON becomes a string, a {@code Long}, a {@code
 * Double}, a {@code Boolean}, a list or a map.
 */
final class JsonValues {

  private static final int MAX_CHARS_SHOWN = 100;

  private static final TypeFactory TYPES = TypeFactory.defaultInstance();
  private static final JavaType ANYTHING = TYPES.constructType(Object.class);
  private static final JavaType OBJECT =
      TYPES.constructMapType(LinkedHashMap.class, String.class, Object.class);

  private static final Set<Class<?>> PLAIN =
      Set.of(Object.class, String.class, Integer.class, Long.class, Double.class, Boolean.class);

  private JsonValues() {}

  /**
   * Returns a value as one line of JSON.
   *
   * @throws RuntimeFailure.Invalid if the class cannot be converted to JSON
   */
  static String write(Object value) {
    try {
      return JsonTextCodec.write(value);
    } catch (JsonProcessingException unprintable) {
      throw new RuntimeFailure.Invalid(
          "what is there cannot be shown as JSON: " + unprintable.getOriginalMessage());
    }
  }

  /**
   * Parses a JSON object.
   *
   * @throws RuntimeFailure.Invalid if the text is not one
   */
  static Map<String, Object> readObject(String json) {
    var object = new LinkedHashMap<String, Object>();
    if (read("parameters", json, OBJECT) instanceof Map<?, ?> fields) {
      fields.forEach((name, value) -> object.put(String.valueOf(name), value));
    }
    return object;
  }

  /**
   * Converts JSON to a value that can replace the current one.
   *
   * @param name the name of the replicated value, for error messages
   * @param before the current value. If it is an {@code Optional}, as in a register, the JSON
   *     {@code null} clears it.
   * @throws RuntimeFailure.Invalid if the text is not JSON or does not match the type
   */
  static Object read(String name, String typed, Object before) {
    if (before instanceof Optional<?> value) {
      JavaType type = typeOfAll(value.stream().toList());
      return Optional.ofNullable(read(name, typed, type, opened(type)));
    }
    JavaType type = typeOfAll(List.of(before));
    Object read = read(name, typed, type, withOpenParts(type));
    if (read == null) {
      throw new RuntimeFailure.Invalid(
          "[%s] cannot be null, as only a value of a register can".formatted(name));
    }
    return read;
  }

  /** Converts JSON to the first of these types that it matches. */
  private static @Nullable Object read(String name, String typed, JavaType type, JavaType other) {
    if (!type.equals(other)) {
      try {
        return JsonTextCodec.read(typed, type);
      } catch (JsonProcessingException _) {
        return read(name, typed, other);
      }
    }
    return read(name, typed, type);
  }

  /**
   * Returns the type that may replace this one. A collection of plain JSON values may be replaced
   * with any value.
   */
  private static JavaType opened(JavaType type) {
    return type.isContainerType() && isPlain(type) ? ANYTHING : type;
  }

  private static JavaType withOpenParts(JavaType type) {
    return type.isContainerType() ? type.withContentType(opened(type.getContentType())) : type;
  }

  private static boolean isPlain(JavaType type) {
    return type.isContainerType()
        ? type.getBindings().getTypeParameters().stream().allMatch(JsonValues::isPlain)
        : PLAIN.contains(type.getRawClass());
  }

  /**
   * Returns the common type of these values, including the type of their elements, or {@code
   * Object} if they differ.
   */
  private static JavaType typeOfAll(Collection<?> values) {
    List<? extends Class<?>> classes = values.stream().map(JsonValues::shape).distinct().toList();
    if (classes.size() != 1) {
      return ANYTHING;
    }
    Class<?> type = classes.getFirst();
    if (type == LinkedHashMap.class) {
      return TYPES.constructMapType(
          LinkedHashMap.class,
          typeOfAll(parts(values, each -> ((Map<?, ?>) each).keySet())),
          typeOfAll(parts(values, each -> ((Map<?, ?>) each).values())));
    }
    return type == LinkedHashSet.class || type == ArrayList.class
        ? TYPES.constructCollectionType(
            type.asSubclass(Collection.class),
            typeOfAll(parts(values, each -> (Collection<?>) each)))
        : TYPES.constructType(type);
  }

  private static List<?> parts(Collection<?> values, Function<Object, Collection<?>> partsOf) {
    return values.stream().flatMap(each -> partsOf.apply(each).stream()).toList();
  }

  /** Returns the class to which JSON is converted to replace this value. */
  private static Class<?> shape(Object value) {
    return switch (value) {
      case Map<?, ?> _ -> LinkedHashMap.class;
      case Set<?> _ -> LinkedHashSet.class;
      case Collection<?> _ -> ArrayList.class;
      case Enum<?> constant -> constant.getDeclaringClass();
      default -> value.getClass();
    };
  }

  private static @Nullable Object read(String name, String typed, JavaType type) {
    try {
      return JsonTextCodec.read(typed, type);
    } catch (JsonProcessingException unfit) {
      throw new RuntimeFailure.Invalid(
          "[%s] is not %s, which [%s] takes%s (%s)"
              .formatted(
                  shorten(typed),
                  describe(type),
                  name,
                  type.isTypeOrSubTypeOf(Number.class)
                      ? ""
                      : "; text has quotes of its own, as in '\"text\"'",
                  JsonTextCodec.explain(unfit)));
    }
  }

  private static String describe(JavaType type) {
    if (type.equals(ANYTHING)) {
      return "JSON";
    }
    return type.hasRawClass(Long.class) || type.hasRawClass(Integer.class)
        ? "a whole number"
        : "the JSON of a " + type.getRawClass().getSimpleName();
  }

  private static String shorten(String text) {
    return text.length() <= MAX_CHARS_SHOWN ? text : text.substring(0, MAX_CHARS_SHOWN) + "…";
  }
}
