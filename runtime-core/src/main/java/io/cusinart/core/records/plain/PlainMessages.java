package io.cusinart.core.records.plain;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.core.records.libraries.CborFactories;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Maps each {@link PlainMessage} directly to and from CBOR. Stateless. */
public final class PlainMessages {

  /** The default pool is thread-local, and would allocate buffers for each virtual thread. */
  private static final ObjectMapper CBOR =
      JsonMapper.builder(
              CborFactories.create().setRecyclerPool(JsonRecyclerPools.newConcurrentDequePool()))
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_DEFAULT, JsonInclude.Include.ALWAYS))
          .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  static {
    for (Class<?> each :
        List.of(boolean.class, int.class, long.class, String.class, byte[].class, List.class)) {
      CBOR.configOverride(each).setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
    }
  }

  private PlainMessages() {}

  /** Encodes a message. */
  public static byte[] write(PlainMessage message) throws IOException {
    return CBOR.writeValueAsBytes(message);
  }

  /** Decodes a message of this class, or throws if the bytes are malformed. */
  public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    return Optional.ofNullable(CBOR.readValue(bytes, type))
        .orElseThrow(() -> new IOException("the message is null"));
  }
}
