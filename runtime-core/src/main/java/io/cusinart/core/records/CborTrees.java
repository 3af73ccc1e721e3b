package io.cusinart.core.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.cusinart.core.records.libraries.CborFactories;
import io.cusinart.core.records.plain.TreeParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts trees to and from CBOR, exactly as {@link CborMapper} does. Trees of CBOR's own types
 * and enums, such as the messages of a client that connects, do not need that mapper. Stateless.
 */
final class CborTrees {

  private static final JsonFactory CBOR = CborFactories.create();

  private CborTrees() {}

  static @Nullable Object parse(byte[] bytes) throws IOException {
    try (JsonParser parser = CBOR.createParser(bytes)) {
      return TreeParser.read(parser);
    }
  }

  static byte[] serialize(@Nullable Object tree) throws IOException {
    if (!isPlain(tree)) {
      return CborMapper.INSTANCE.writeValueAsBytes(tree);
    }
    var bytes = new ByteArrayBuilder();
    try (JsonGenerator target = CBOR.createGenerator(bytes)) {
      write(tree, target);
    } catch (JsonProcessingException _) {
      // The mapper's exception has the path of the value.
      return CborMapper.INSTANCE.writeValueAsBytes(tree);
    }
    return bytes.toByteArray();
  }

  private static boolean isPlain(@Nullable Object node) {
    return switch (node) {
      case null -> true;
      case String _, Boolean _, Integer _, Long _, Double _, byte[] _ -> true;
      case TypedLeaf leaf -> LeafValues.isPlainEnum(leaf.declared().getRawClass());
      case ArrayList<?> list -> arePlain(list);
      case LinkedHashMap<?, ?> map -> hasTextKeys(map) && arePlain(map.values());
      default -> false;
    };
  }

  private static boolean arePlain(Collection<?> nodes) {
    for (Object each : nodes) {
      if (!isPlain(each)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasTextKeys(Map<?, ?> map) {
    for (Object key : map.keySet()) {
      if (!(key instanceof String)) {
        return false;
      }
    }
    return true;
  }

  private static void write(@Nullable Object node, JsonGenerator target) throws IOException {
    if (node instanceof LinkedHashMap<?, ?> map) {
      target.writeStartObject(map);
      for (Map.Entry<?, ?> each : map.entrySet()) {
        target.writeFieldName((String) each.getKey());
        write(each.getValue(), target);
      }
      target.writeEndObject();
    } else if (node instanceof ArrayList<?> list) {
      target.writeStartArray(list, list.size());
      for (Object each : list) {
        write(each, target);
      }
      target.writeEndArray();
    } else {
      target.writeObject(node instanceof TypedLeaf leaf ? LeafValues.nameOf(leaf.value()) : node);
    }
  }
}
