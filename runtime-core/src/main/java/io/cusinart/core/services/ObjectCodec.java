package io.cusinart.core.services;

import org.jspecify.annotations.Nullable;

/** Encodes and decodes users' objects by the rules for tasks and their results. Thread-safe. */
public interface ObjectCodec {

  /**
   * Encodes an object.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if it contains a class that must not be sent, or
   *     is too large; the message names the remedy
   */
  byte[] encode(@Nullable Object value);

  /**
   * Decodes an object.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if its class is unknown here, differs or must
   *     not be sent
   */
  @Nullable Object decode(byte[] bytes);

  /**
   * Returns true if this codec belongs to a build that a client has shipped. A service must not
   * keep such a codec or its objects for other callers, because the build is replaced and unloaded.
   */
  default boolean isShipped() {
    return false;
  }
}
