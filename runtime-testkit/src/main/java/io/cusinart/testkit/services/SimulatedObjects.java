package io.cusinart.testkit.services;

import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.settings.NodeSettings;
import org.jspecify.annotations.Nullable;

/** The codec for users' objects with the default settings. Thread-safe. */
final class SimulatedObjects implements ObjectCodec {

  static final ObjectCodec CODEC = new SimulatedObjects();

  private final UserObjectCodec codec =
      UserObjectCodec.create(
          NodeSettings.defaults().kernel().serialization(),
          Thread.currentThread().getContextClassLoader());

  private SimulatedObjects() {}

  @Override
  public byte[] encode(@Nullable Object value) {
    return codec.encode(value);
  }

  @Override
  public @Nullable Object decode(byte[] bytes) {
    return codec.decode(bytes);
  }
}
