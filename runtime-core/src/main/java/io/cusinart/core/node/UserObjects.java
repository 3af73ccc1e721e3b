package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.serialization.schemas.EvolvingCodec;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.core.services.ObjectCodec;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The codec for users' objects, with the exceptions that services expect. Thread-safe. */
record UserObjects(UserObjectCodec codec, boolean isShipped) implements ObjectCodec, EvolvingCodec {

  @Override
  public byte[] encode(@Nullable Object value) {
    return codec.encode(value);
  }

  @Override
  public byte[] encode(
      Object value, SchemaRegistry schemas, Map<Object, List<UnknownComponent>> kept) {
    return codec.encodeStored(value, schemas, kept);
  }

  @Override
  public byte[] encodeWithLocalTimes(Object value, SchemaRegistry schemas) {
    return codec.encodeStored(value, schemas, Map.of(), TimeFormat.LOCAL);
  }

  @Override
  public @Nullable Object decode(byte[] bytes) {
    try {
      return codec.decode(bytes);
    } catch (IncompatibleClassException foreign) {
      var invalid = new RuntimeFailure.Invalid(String.valueOf(foreign.getMessage()));
      invalid.initCause(foreign);
      throw invalid;
    }
  }

  @Override
  public @Nullable Object decode(
      byte[] bytes, SchemaRegistry schemas, BiConsumer<Object, List<UnknownComponent>> unknown) {
    return codec.decodeStored(bytes, schemas, unknown);
  }
}
