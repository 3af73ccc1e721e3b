package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.v1.LogProto;

/** Checks records for a tool, by the rules of the server. Stateless. */
public final class JsonRecords {

  private JsonRecords() {}

  /**
   * Parses the JSON of one record, and returns it in base64, which servers of all versions read.
   *
   * @throws LogFailure if a server would refuse it, or would ignore one of its fields
   */
  public static JsonNode parse(String text) {
    JsonRequest record = JsonRequest.parse(text.getBytes(UTF_8));
    record.requireKnownFields();
    LogProto.Record parsed = record.toRecord(new UnusedInput(UnusedInput.Effect.APPEND));
    var _ = new AppendRequest().add(parsed);
    return JsonReplies.of(parsed);
  }
}
