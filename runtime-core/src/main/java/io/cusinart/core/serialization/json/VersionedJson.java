package io.cusinart.core.serialization.json;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.records.plain.TreeParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * The format of a JSON file with the field {@code version} beside the components of a record. A
 * file without that field has version 1. Readers ignore unknown fields, so only a change that an
 * earlier release would misread needs a new version. Immutable.
 *
 * @param version the version that this release writes, and the highest that it reads
 */
public record VersionedJson(int version) {

  private record Header(long version) {}

  private record Content(int version, @JsonUnwrapped Object fields) {}

  /** Returns an object whose JSON has the version, followed by the components of a record. */
  public Object addVersion(Object fields) {
    return new Content(version, fields);
  }

  /** Returns the content of a file for a record, in one line. */
  public String write(Object fields) {
    return CommandJson.write(addVersion(fields));
  }

  /**
   * Reads a file. Blocks.
   *
   * @throws IOException if it cannot be read, or is damaged
   * @throws RuntimeFailure.Invalid if it has a later version
   */
  public <T> T read(Path file, Class<T> type) throws IOException {
    String json = Files.readString(file);
    long found = parse(json, Header.class).version();
    if (found > version) {
      throw new RuntimeFailure.Invalid(
          "%s has version %s, but this release reads up to version %s; use the release that wrote it, or a later one"
              .formatted(file, found, version));
    }
    return parse(json, type);
  }

  /**
   * Like {@link #read}, for a record of strings, numbers, booleans, collections and further such
   * records, without annotations of Jackson. It spares a short process the start of Jackson's
   * mapper.
   */
  public <T> T readPlain(Path file, Class<T> type) throws IOException {
    try (JsonParser parser = new JsonFactory().createParser(Files.readString(file))) {
      if (TreeParser.read(parser) instanceof Map<?, ?> tree
          && Objects.equals(tree.get("version"), version)) {
        return new RecordFormat<>(type).read(tree, null);
      }
    } catch (JsonProcessingException | RecordMappingException _) {
      // The mapper accepts more, and explains what is wrong.
    }
    return read(file, type);
  }

  private static <T> T parse(String json, Class<T> type) throws IOException {
    try {
      return CommandJson.read(json, type);
    } catch (RuntimeFailure.Invalid damaged) {
      throw new IOException(damaged.getMessage(), damaged);
    }
  }
}
