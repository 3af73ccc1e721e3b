package io.cusinart.core.internal.schemas;

import io.cusinart.api.RuntimeFailure;
import org.jspecify.annotations.Nullable;

/** A codec that also reads the values of other versions of records and enums. Thread-safe. */
public interface EvolvingCodec {

  /**
   * Encodes an object like the input of a task, and registers the schemas of its classes.
   *
   * @throws RuntimeFailure.Invalid if it contains a class that must not be sent, or is too large
   */
  byte[] encode(Object value, SchemaRegistry schemas);

  /**
   * Decodes an object, and registers the schemas of its classes.
   *
   * @throws RuntimeFailure.Invalid if it cannot be read; the cause is an {@link
   *     EditedClassException} if the value has another version of one of this codec's classes
   */
  @Nullable Object decode(byte[] bytes, SchemaRegistry schemas);
}
