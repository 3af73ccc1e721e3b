package io.cusinart.core.operator;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.cusinart.core.records.libraries.CborFactories;
import io.cusinart.core.services.ProtocolFailure;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * An encoded request or reply: the number of its kind and its components as CBOR, by name. Owns its
 * byte array, which must not be modified.
 *
 * <p>The reader ignores components that it does not know. A component that the writer did not know
 * takes its default value, or the record rejects it.
 */
final class OperatorMessage {

  /** The requests by number. A number is never reused for another kind. */
  private static final Map<Integer, Class<? extends OperatorRequest>> REQUESTS =
      Map.ofEntries(
          Map.entry(1, OperatorRequest.Introduce.class),
          Map.entry(2, OperatorRequest.GetStatus.class),
          Map.entry(3, OperatorRequest.GetTasks.class),
          Map.entry(4, OperatorRequest.Why.class),
          Map.entry(5, OperatorRequest.RunNamed.class),
          Map.entry(6, OperatorRequest.GetSetting.class),
          Map.entry(7, OperatorRequest.SetSetting.class),
          Map.entry(8, OperatorRequest.GetEvents.class),
          Map.entry(9, OperatorRequest.Drain.class),
          Map.entry(10, OperatorRequest.Invite.class),
          Map.entry(11, OperatorRequest.GetHistory.class),
          Map.entry(12, OperatorRequest.ServiceCommand.class),
          Map.entry(13, OperatorRequest.BinaryCommand.class));

  private static final Map<Integer, Class<? extends OperatorReply>> REPLIES =
      Map.ofEntries(
          Map.entry(1, OperatorReply.Refused.class),
          Map.entry(2, OperatorReply.Introduction.class),
          Map.entry(3, OperatorReply.Status.class),
          Map.entry(4, OperatorReply.Tasks.class),
          Map.entry(5, OperatorReply.Explained.class),
          Map.entry(6, OperatorReply.RunReply.class),
          Map.entry(7, OperatorReply.Setting.class),
          Map.entry(8, OperatorReply.Events.class),
          Map.entry(9, OperatorReply.Drain.class),
          Map.entry(10, OperatorReply.ServiceReply.class));

  private static final int DEEPEST = 32;

  private static final ObjectMapper CBOR =
      JsonMapper.builder(
              CborFactories.create()
                  .setStreamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(DEEPEST).build()))
          // The modules are named explicitly. A search of the class path would also load Scala's
          // module, which takes a sixth of the run time of `cusinart status`.
          .addModules(new JavaTimeModule(), new Jdk8Module())
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
          .build();

  private final int kind;
  private final byte[] body;

  OperatorMessage(int kind, byte[] body) {
    this.kind = kind;
    this.body = body;
  }

  int kind() {
    return kind;
  }

  byte[] body() {
    return body;
  }

  static OperatorMessage of(OperatorRequest request) {
    return of(REQUESTS, request);
  }

  static OperatorMessage of(OperatorReply reply) {
    return of(REPLIES, reply);
  }

  private static <M> OperatorMessage of(Map<Integer, Class<? extends M>> kinds, M message) {
    int kind =
        kinds.entrySet().stream()
            .filter(each -> each.getValue().equals(message.getClass()))
            .findFirst()
            .orElseThrow()
            .getKey();
    try {
      return new OperatorMessage(kind, CBOR.writeValueAsBytes(message));
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException(
          "this record cannot be encoded as CBOR: " + message, impossible);
    }
  }

  /**
   * Decodes a request; empty if this version does not know its kind.
   *
   * @throws ProtocolFailure if the bytes are not a valid request
   */
  Optional<OperatorRequest> request() {
    return read(REQUESTS);
  }

  /**
   * Decodes a reply; empty if this version does not know its kind.
   *
   * @throws ProtocolFailure if the bytes are not a valid reply
   */
  Optional<OperatorReply> reply() {
    return read(REPLIES);
  }

  private <M> Optional<M> read(Map<Integer, Class<? extends M>> kinds) {
    Class<? extends M> type = kinds.get(kind);
    if (type == null) {
      return Optional.empty();
    }
    try {
      M read = CBOR.readValue(body, type);
      if (read == null) {
        throw new ProtocolFailure("the body of %s is empty".formatted(type.getSimpleName()));
      }
      return Optional.of(read);
    } catch (IOException broken) {
      throw new ProtocolFailure(
          "%d bytes cannot be decoded as %s (%s)"
              .formatted(body.length, type.getSimpleName(), broken.getClass().getSimpleName()));
    }
  }
}
