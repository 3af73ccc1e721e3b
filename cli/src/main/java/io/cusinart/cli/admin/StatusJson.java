package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.childjvms.isolation.ChildReport;
import io.cusinart.core.events.Event;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.Explained;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.operator.OperatorReply.Tasks;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts replies of nodes to JSON for other programs.
 *
 * <p>A node's name is a plain string. An incarnation is a string of 16 hexadecimal digits, because
 * it has 64 bits and would be rounded by programs that read numbers as doubles.
 */
final class StatusJson {

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .addMixIn(NodeId.class, Name.class)
          .addMixIn(NodeInfo.class, Incarnated.class)
          .addMixIn(LoadReport.class, Incarnated.class)
          .build();

  @JsonSerialize(using = ToStringSerializer.class)
  interface Name {}

  // A mix-in for Jackson: classes that have this method write their incarnation as hexadecimal
  // digits.
  interface Incarnated {
    @JsonSerialize(using = Hex.class)
    long incarnation();
  }

  private static final class Hex extends JsonSerializer<Long> {
    @Override
    public void serialize(Long value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString("%016x".formatted(value));
    }
  }

  private StatusJson() {}

  static String of(Tasks tasks) throws JsonProcessingException {
    return JSON.writeValueAsString(tasks);
  }

  static String of(Explained explained) throws JsonProcessingException {
    return JSON.writeValueAsString(explained);
  }

  /** Returns an event as one line of JSON, with a readable time and the node that recorded it. */
  static String of(String seenBy, Event event) throws JsonProcessingException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("seenBy", seenBy);
    fields.put("sequence", event.sequence());
    fields.put("at", Instant.ofEpochMilli(event.wallMillis()).toString());
    fields.put("kind", event.kind());
    fields.put("node", event.node());
    fields.put("text", event.text());
    return JSON.writer().without(SerializationFeature.INDENT_OUTPUT).writeValueAsString(fields);
  }

  static String of(
      Status status,
      Collection<ShardStatus> shards,
      MemoryList memory,
      SharedResultList results,
      FailureList failures,
      List<ChildReport> children)
      throws JsonProcessingException {
    ObjectNode fields = JSON.valueToTree(status);
    fields.set("shards", JSON.valueToTree(shards));
    fields.set("memory", JSON.valueToTree(memory.reports()));
    fields.set("sharedResults", JSON.valueToTree(results.workers()));
    fields.set("failures", JSON.valueToTree(failures.workers()));
    fields.set("childJvms", JSON.valueToTree(children));
    return JSON.writeValueAsString(fields);
  }
}
