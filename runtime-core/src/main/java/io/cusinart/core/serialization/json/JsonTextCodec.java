package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to and from the JSON that people type and read. Thread-safe.
 *
 * <p>A value that was written is read back as an equal value if the class is the same. Input that
 * does not fit the type is rejected with its position and never converted: a number that would lose
 * digits, a text in place of a number, a component that is missing, unknown or repeated.
 */
public final class JsonTextCodec {

  /** Hints of Jackson for programmers, which are removed from messages for users. */
  private static final Pattern HINTS =
      Pattern.compile(" \\((but|although) (could|type).*?`\\)| \\(through reference chain.*");

  private static final ObjectMapper JSON = mapper();

  private JsonTextCodec() {}

  private static ObjectMapper mapper() {
    JsonMapper.Builder builder =
        JsonMapper.builder()
            // The modules are named explicitly, because a search of the class path might also find
            // modules for other languages.
            .addModules(
                new Jdk8Module(),
                new JavaTimeModule(),
                new ParameterNamesModule(),
                new JsonKeyModule(),
                new AnyValueDeserializer.Module())
            .disable(
                SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(
                DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(
                DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS);
    for (CoercionInputShape number :
        List.of(CoercionInputShape.Integer, CoercionInputShape.Float, CoercionInputShape.Boolean)) {
      builder.withCoercionConfig(
          LogicalType.Textual, text -> text.setCoercion(number, CoercionAction.Fail));
    }
    return builder.build();
  }

  /** Returns the type with its type arguments, for {@link #read}. */
  public static JavaType typeOf(java.lang.reflect.Type type) {
    return JSON.constructType(type);
  }

  /**
   * Returns the value as one line of JSON.
   *
   * @throws JsonProcessingException if a class cannot be converted to JSON
   */
  public static String write(@Nullable Object value) throws JsonProcessingException {
    return JSON.writeValueAsString(value);
  }

  /**
   * Parses a value that a user typed. If no type is declared, the result is a string, {@code Long},
   * {@code Double}, {@code Boolean}, list or map, and a number that fits neither {@code Long} nor
   * {@code Double} is a {@code BigInteger} or {@code BigDecimal}. {@code null} becomes null.
   *
   * @throws JsonProcessingException if the text is not JSON or does not fit the type; see {@link
   *     #explain}
   */
  @SuppressWarnings("NullAway") // null is a valid value of some types
  public static Object read(String typed, JavaType type) throws JsonProcessingException {
    try (JsonParser parser = JSON.createParser(typed)) {
      return JSON.readerFor(type).readValue(new ExactNumberParser(parser));
    } catch (JsonProcessingException invalid) {
      throw invalid;
    } catch (IOException impossible) {
      throw new UncheckedIOException("a text cannot be read", impossible);
    }
  }

  /** Returns the position and the reason of a parse error, in one line. */
  public static String explain(JsonProcessingException invalid) {
    String why =
        HINTS
            .matcher(invalid.getOriginalMessage())
            .replaceAll("")
            .strip()
            .replaceAll("\\s*\\R\\s*", " ");
    var where = invalid.getLocation();
    String part = invalid instanceof JsonMappingException mapping ? pathOf(mapping) : "";
    String place =
        where == null || where.getLineNr() < 1
            ? ""
            : "line " + where.getLineNr() + ", column " + where.getColumnNr();
    String all = part.isEmpty() || place.isEmpty() ? part + place : part + ", " + place;
    return all.isEmpty() ? why : "at %s: %s".formatted(all, why);
  }

  private static String pathOf(JsonMappingException invalid) {
    var path = new StringBuilder();
    for (JsonMappingException.Reference each : invalid.getPath()) {
      if (each.getFieldName() == null) {
        path.append('[').append(each.getIndex()).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".").append(each.getFieldName());
      }
    }
    return path.toString();
  }
}
