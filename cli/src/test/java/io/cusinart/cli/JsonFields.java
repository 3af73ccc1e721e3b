package io.cusinart.cli;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import java.io.IOException;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Describes the fields of JSON by their paths and types, as in {@code .nodes[].name string}. */
final class JsonFields {

  private JsonFields() {}

  /** Returns the fields that have a value in a sequence of JSON values. */
  static Set<String> in(String json) throws IOException {
    var fields = new TreeSet<String>();
    var mapper = new ObjectMapper();
    try (JsonParser parser = mapper.createParser(json)) {
      while (parser.nextToken() != null) {
        addValue("", mapper.readTree(parser), fields);
      }
    }
    return fields;
  }

  private static void addValue(String path, JsonNode value, Set<String> fields) {
    if (value.isObject()) {
      value.forEachEntry((name, each) -> addValue(path + "." + name, each, fields));
    } else if (value.isArray()) {
      value.forEach(each -> addValue(path + "[]", each, fields));
    } else if (!value.isNull()) {
      fields.add((path + " " + value.getNodeType().name().toLowerCase(Locale.ROOT)).strip());
    }
  }

  /** Returns all fields that a mapper can write for a type. {@code *} is any key of a map. */
  static Set<String> of(ObjectMapper mapper, String path, JavaType type)
      throws JsonMappingException {
    if (type.isContainerType()) {
      return of(mapper, path + (type.isMapLikeType() ? ".*" : "[]"), type.getContentType());
    }
    JsonSerializer<?> serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
    if (!(serializer instanceof BeanSerializer)) {
      return Set.of(path + " " + nameOf(type));
    }
    var fields = new TreeSet<String>();
    for (var properties = serializer.properties(); properties.hasNext(); ) {
      var property = (BeanPropertyWriter) properties.next();
      boolean isFormatted = property.getAnnotation(JsonSerialize.class) != null;
      fields.addAll(
          of(
              mapper,
              property.isUnwrapping() ? path : path + "." + property.getName(),
              isFormatted ? mapper.constructType(String.class) : property.getType()));
    }
    return Collections.unmodifiableSet(fields);
  }

  private static String nameOf(JavaType type) {
    if (type.hasRawClass(boolean.class) || type.hasRawClass(Boolean.class)) {
      return "boolean";
    }
    return type.isPrimitive() || type.isTypeOrSubTypeOf(Number.class) ? "number" : "string";
  }

  /** Tests if a field of {@link #of} stands for one of {@link #in}. */
  static boolean matches(String declared, String printed) {
    return printed.matches(Pattern.quote(declared).replace("*", "\\E.+\\Q"));
  }
}
