package io.cusinart.log.internal.server;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.v1.LogProto;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A JSON object from a client, whose fields are found whatever their case. Its methods throw a
 * {@link LogFailure} that names the field. Immutable.
 */
record JsonRequest(JsonNode fields) {

  /** Limits the memory that the tree of one body takes. */
  private static final int MAX_TOKENS = 500_000;

  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
                  .build())
          .build();

  private static final Set<String> RECORD_FIELDS =
      Set.of(
          "value",
          "text",
          "offset",
          "key",
          "keytext",
          "headers",
          "timestamp",
          "null_value",
          "nullvalue");

  /** Parses a body in UTF-8, UTF-16 or UTF-32. */
  static JsonRequest parse(byte[] body) {
    try (JsonParser source = JSON.createParser(body)) {
      JsonNode tree = JSON.readTree(source);
      if (tree == null) {
        throw Code.INVALID_ARGUMENT.failure("the body is empty; send a JSON object");
      }
      if (source.nextToken() != null) {
        throw Code.INVALID_ARGUMENT.failure(
            "the body goes on after its first JSON value; put several records into \"records\"");
      }
      return object("the body", tree);
    } catch (StreamConstraintsException _) {
      throw Code.RESOURCE_EXHAUSTED.failure(
          "the body has more than %d JSON tokens, or is nested too deeply; send it in parts",
          MAX_TOKENS);
    } catch (IOException malformed) {
      String reason =
          malformed instanceof JsonProcessingException json
              ? json.getOriginalMessage()
                  .replaceFirst("(?s) ?\\((start marker|for \\w+ starting) at .*", "")
              : malformed.getMessage();
      throw Code.INVALID_ARGUMENT.failure(
          "the body is not JSON in UTF-8: %s", HealthIssue.oneLine(String.valueOf(reason), 200));
    }
  }

  private static JsonRequest object(String name, JsonNode value) {
    if (!value.isObject()) {
      throw wrongType(name, "an object", value);
    }
    var seen = new HashSet<String>();
    for (Map.Entry<String, JsonNode> each : value.properties()) {
      if (!seen.add(each.getKey().toLowerCase(Locale.ROOT))) {
        throw Code.INVALID_ARGUMENT.failure(
            "%s has the field [%s] twice, in different cases; leave out one",
            name, HealthIssue.oneLine(each.getKey(), 60));
      }
    }
    return new JsonRequest(value);
  }

  private static LogFailure wrongType(String name, String expected, JsonNode value) {
    return Code.INVALID_ARGUMENT.failure(
        "%s must be %s but is %s", name, expected, HealthIssue.oneLine(value.toString(), 60));
  }

  private Optional<JsonNode> find(String name) {
    JsonNode exact = fields.get(name);
    if (exact != null) {
      return Optional.of(exact);
    }
    for (Map.Entry<String, JsonNode> each : fields.properties()) {
      if (each.getKey().equalsIgnoreCase(name)) {
        return Optional.of(each.getValue());
      }
    }
    return Optional.empty();
  }

  private Optional<JsonNode> get(String name) {
    return find(name).filter(each -> !each.isNull());
  }

  boolean has(String name) {
    return get(name).isPresent();
  }

  /** Refuses other fields, where ignoring a misspelt one would do harm. */
  JsonRequest only(String... names) {
    for (Map.Entry<String, JsonNode> each : fields.properties()) {
      if (Stream.of(names).noneMatch(each.getKey()::equalsIgnoreCase)) {
        throw unknown(each.getKey(), List.of(names));
      }
    }
    return this;
  }

  private static LogFailure unknown(String field, List<String> known) {
    return Code.INVALID_ARGUMENT.failure(
        "the field [%s] is unknown; use %s",
        HealthIssue.oneLine(field, 60), String.join(", ", known));
  }

  /** Returns a number that is not negative. */
  Optional<Long> number(String name) {
    return get(name)
        .map(value -> numberOf(name, value.isTextual() ? value.asText() : value.toString()));
  }

  static long numberOf(String name, String text) {
    if (!text.matches("[0-9]{1,19}") || new BigInteger(text).bitLength() >= Long.SIZE) {
      throw Code.INVALID_ARGUMENT.failure(
          "%s must be a whole number from 0 to %d but is [%s]",
          name, Long.MAX_VALUE, HealthIssue.oneLine(text, 60));
    }
    return Long.parseLong(text);
  }

  String text(String name) {
    JsonNode value = get(name).orElse(JSON.getNodeFactory().textNode(""));
    if (!value.isTextual()) {
      throw wrongType(name, "a string", value);
    }
    return value.asText();
  }

  /** Returns a text that is stored in UTF-8, which has no bytes for half a surrogate pair. */
  private String storedText(String name) {
    String text = text(name);
    if (text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)) {
      throw Code.INVALID_ARGUMENT.failure(
          "%s has an unpaired surrogate; send valid Unicode text", name);
    }
    return text;
  }

  /** Decodes a field in base64. See {@link Base64Text} for the forms that are accepted. */
  Optional<ByteString> bytes(String name) {
    return get(name).map(_ -> new Base64Text(name, text(name)).decode("encode it again"));
  }

  private Stream<JsonRequest> objects(String name) {
    JsonNode list = get(name).orElseGet(JSON::createArrayNode);
    if (!list.isArray()) {
      throw wrongType(name, "an array", list);
    }
    return list.valueStream().map(each -> object("each of " + name, each));
  }

  /** Reads a {@code ProduceRequest} for a log. */
  Operation toAppend(String log, UnusedInput unused) {
    unused.addFields(this, "record", "records", "log", "producer", "sequence");
    var request = new AppendRequest();
    get("record")
        .ifPresent(
            each -> request.add(object("record", each).withoutNotes(unused).toRecord(unused)));
    objects("records")
        .forEachOrdered(each -> request.add(each.withoutNotes(unused).toRecord(unused)));
    return request.build(log, storedText("producer"), number("sequence").orElse(0L));
  }

  /**
   * Removes the text fields that a record with {@code value} has for another purpose: those that
   * are no string, or whose field in base64 is present. They are named in the warning.
   */
  private JsonRequest withoutNotes(UnusedInput unused) {
    return fields.size() == 1 || find("value").isEmpty()
        ? this
        : withoutNote("value", "text", unused).withoutNote("key", "keyText", unused);
  }

  private JsonRequest withoutNote(String name, String textName, UnusedInput unused) {
    if (get(textName).filter(text -> has(name) || !text.isTextual()).isEmpty()) {
      return this;
    }
    unused.ignore(this, textName);
    JsonNode rest = fields.deepCopy();
    rest.properties().removeIf(each -> each.getKey().equalsIgnoreCase(textName));
    return new JsonRequest(rest);
  }

  LogProto.Record toRecord(UnusedInput unused) {
    LogProto.Record.Builder record = LogProto.Record.newBuilder();
    Optional<JsonNode> value = find("value").or(() -> find("text"));
    if (value.isEmpty()) {
      requireKnownFields();
    }
    if (fields.size() > 1) {
      unused.addFields(
          this,
          "value",
          "text",
          "key",
          "keyText",
          "headers",
          "timestamp",
          "offset",
          "null_value",
          "nullValue");
    }
    if (find("value").isEmpty()) {
      unused.refuseMisplacedText();
    }
    Optional<JsonNode> flag = get("null_value").or(() -> get("nullValue"));
    if (flag.isPresent() && !flag.get().isBoolean()) {
      throw wrongType("null_value", "true or false", flag.get());
    }
    boolean hasText = has("text");
    Optional<ByteString> bytes = content("value", "text", hasText, unused);
    record.setNullValue(
        (value.isPresent() && bytes.isEmpty()) || flag.filter(JsonNode::asBoolean).isPresent());
    bytes.ifPresent(record::setValue);
    content("key", "keyText", hasText, unused).ifPresent(record::setKey);
    get("timestamp")
        .map(each ->
            each.isInt() || each.isLong() ? each.asLong() : numberOf("timestamp", each.asText()))
        .ifPresent(record::setTimestamp);
    objects("headers")
        .forEachOrdered(each -> {
          LogProto.Header.Builder header =
              record.addHeadersBuilder().setName(each.storedText("name"));
          each.only("name", "value", "text")
              .content("value", "text", hasText, unused)
              .ifPresent(header::setValue);
        });
    return record.build();
  }

  /**
   * Returns the bytes that one field has in base64, or another as text.
   *
   * @param standardOnly true in a record with text, whose other fields are likely to be text too
   */
  private Optional<ByteString> content(
      String name, String textName, boolean standardOnly, UnusedInput unused) {
    Optional<ByteString> text =
        get(textName).map(_ -> ByteString.copyFromUtf8(storedText(textName)));
    if (!has(name)) {
      return text;
    }
    var base64 = new Base64Text(name, text(name));
    String advice = "send plain text as \"" + textName + "\", or encode it with `base64 -w0`";
    ByteString bytes = base64.decode(advice);
    if (!base64.isStandard()) {
      if (standardOnly) {
        throw base64.refusal("it has no padding, or another alphabet", advice);
      }
      unused.addNote(name + " was read as base64, so send plain text as " + textName);
    }
    if (!text.orElse(bytes).equals(bytes)) {
      throw Code.INVALID_ARGUMENT.failure(
          "%s and %s have different contents; leave out one of them", name, textName);
    }
    return Optional.of(bytes);
  }

  /** Keeps a record whose value has a misspelt name from being stored empty. */
  void requireKnownFields() {
    for (Map.Entry<String, JsonNode> each : fields.properties()) {
      if (!RECORD_FIELDS.contains(each.getKey().toLowerCase(Locale.ROOT))) {
        throw unknown(
            each.getKey(), List.of("value", "text", "key", "keyText", "headers", "timestamp"));
      }
    }
  }
}
