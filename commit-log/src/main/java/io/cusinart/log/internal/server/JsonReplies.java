package io.cusinart.log.internal.server;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.GetServersResponse;
import java.util.stream.Stream;

/** The JSON of replies: the names of the protobuf fields, base64, and plain numbers. Stateless. */
public final class JsonReplies {

  private JsonReplies() {}

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns a record as it was sent, with its offset. */
  public static ObjectNode of(LogProto.Record record) {
    return of(record, false);
  }

  /**
   * Returns a record with its offset.
   *
   * @param asText true to use the fields for text wherever the bytes are text
   */
  static ObjectNode of(LogProto.Record record, boolean asText) {
    ObjectNode json = object();
    if (record.getNullValue()) {
      json.putNull("value").put("null_value", true);
    } else {
      put(json, "value", "text", record.getValue(), asText);
    }
    json.put("offset", record.getOffset());
    if (record.hasKey()) {
      put(json, "key", "keyText", record.getKey(), asText);
    }
    for (LogProto.Header each : record.getHeadersList()) {
      ObjectNode header = json.withArrayProperty("headers").addObject().put("name", each.getName());
      if (each.hasValue()) {
        put(header, "value", "text", each.getValue(), asText);
      }
    }
    return record.getTimestamp() == 0 ? json : json.put("timestamp", record.getTimestamp());
  }

  private static void put(
      ObjectNode json, String name, String textName, ByteString bytes, boolean asText) {
    if (asText && isText(bytes)) {
      json.put(textName, bytes.toStringUtf8());
    } else {
      json.put(name, bytes.toByteArray());
    }
  }

  /** Excludes the control characters for which JSON needs six bytes, to keep pages small. */
  private static boolean isText(ByteString bytes) {
    for (ByteString.ByteIterator each = bytes.iterator(); each.hasNext(); ) {
      byte next = each.nextByte();
      if (next >= 0 && next < ' ' && next != '\t' && next != '\n' && next != '\r') {
        return false;
      }
    }
    return bytes.isValidUtf8();
  }

  static ObjectNode of(RecordPage page, long next, boolean asText) {
    ObjectNode json = object();
    var records = json.putArray("records");
    page.records().forEach(each -> records.add(of(each, asText)));
    return json.put("next", next);
  }

  static ObjectNode of(LogStatus log) {
    ObjectNode json =
        object()
            .put("name", log.getName())
            .put("segmentBytes", log.getSettings().getSegmentBytes())
            .put("retainBytes", log.getSettings().getRetainBytes())
            .put("retainMillis", log.getSettings().getRetainMillis())
            .put("first", log.getFirst())
            .put("next", log.getNext())
            .put("bytes", log.getSizeBytes())
            .put("logId", log.getNumber());
    String lineage = log.getSettings().getRestoredFrom();
    return lineage.isEmpty() ? json : json.put(LogLineage.FIELD, lineage);
  }

  static ObjectNode of(Stream<LogStatus> logs) {
    ObjectNode json = object();
    var list = json.putArray("logs");
    logs.forEachOrdered(log -> {
      ObjectNode described = of(log);
      var groups = described.putArray("groups");
      for (GroupStatus each : log.getGroupsList()) {
        groups.addObject().put("name", each.getName()).setAll(of(each));
      }
      list.add(described);
    });
    return json;
  }

  static ObjectNode of(GroupStatus group) {
    ObjectNode json =
        object()
            .put("offset", group.getOffset())
            .put("lag", group.getLag())
            .put("active", group.getLeased());
    return group.getExpired() == 0 ? json : json.put("expired", group.getExpired());
  }

  static ObjectNode of(GetServersResponse response) {
    ObjectNode json = object();
    var servers = json.putArray("servers");
    for (LogProto.Server each : response.getServersList()) {
      servers
          .addObject()
          .put("id", each.getId())
          .put("rpc_addr", each.getRpcAddr())
          .put("is_leader", each.getIsLeader());
    }
    return json;
  }
}
