package io.cusinart.core.records.plain;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON or CBOR into mutable maps and lists, and scalars. The result equals that of an {@code
 * ObjectMapper}, whose first use loads several hundred classes. Stateless.
 */
public final class TreeParser {

  private TreeParser() {}

  /** Reads the next value, whose depth the parser limits. */
  public static @Nullable Object read(JsonParser parser) throws IOException {
    return read(parser, parser.nextToken());
  }

  private static @Nullable Object read(JsonParser parser, @Nullable JsonToken token)
      throws IOException {
    if (token == null) {
      throw new JsonParseException(parser, "Unexpected end of input");
    }
    return switch (token) {
      case START_OBJECT -> readMap(parser);
      case START_ARRAY -> readList(parser);
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      case VALUE_EMBEDDED_OBJECT -> parser.getEmbeddedObject();
      case VALUE_NULL -> null;
      default -> throw new JsonParseException(parser, "Unexpected token " + token);
    };
  }

  private static Object readMap(JsonParser parser) throws IOException {
    var map = new LinkedHashMap<String, @Nullable Object>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      map.put(name, read(parser, parser.nextToken()));
    }
    return map;
  }

  private static Object readList(JsonParser parser) throws IOException {
    var list = new ArrayList<@Nullable Object>();
    for (JsonToken next = parser.nextToken();
        next != JsonToken.END_ARRAY;
        next = parser.nextToken()) {
      list.add(read(parser, next));
    }
    return list;
  }
}
