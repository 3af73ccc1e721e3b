package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The parameters and replies of the commands of a node, as JSON. */
public final class CommandJson {

  /** Created on first use, because a client registers commands but rarely gets one. */
  private static final class Mapper {
    private static final ObjectMapper JSON =
        JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
  }

  private CommandJson() {}

  /** Adapts a function from the parameters of a command to its reply, so that both are JSON. */
  public static <P> UnaryOperator<String> typed(Class<P> parameters, Function<P, Object> function) {
    return json -> write(function.apply(read(json, parameters)));
  }

  /** Returns a record or a list of records as JSON. */
  public static String write(Object value) {
    try {
      return Mapper.JSON.writeValueAsString(value);
    } catch (JsonProcessingException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Parses a node's reply, without the fields that only later versions know. */
  public static <T> T readReply(String reply, Class<T> type) {
    try {
      return Mapper.JSON.readValue(reply, type);
    } catch (JsonProcessingException invalid) {
      throw new RuntimeFailure.Invalid(
          "the node has replied with invalid JSON (%s); use the `cusinart` of its version"
              .formatted(invalid.getOriginalMessage()));
    }
  }

  /**
   * Parses a value.
   *
   * @throws RuntimeFailure.Invalid if the text is not a value of this type
   */
  public static <T> T read(String json, Class<T> type) {
    try {
      return Optional.ofNullable(Mapper.JSON.readValue(json, type))
          .orElseThrow(() -> new RuntimeFailure.Invalid("the JSON must not be null"));
    } catch (JsonProcessingException invalid) {
      throw new RuntimeFailure.Invalid("the JSON is invalid: " + JsonTextCodec.explain(invalid));
    }
  }
}
