package io.cusinart.core.serialization.schemas;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A codec that also reads the values of other versions of records and enums. Thread-safe. */
public interface EvolvingCodec {

  /**
   * Encodes an object like the input of a task, and registers the schemas of its classes.
   *
   * @param kept the components that records get in addition to their own, by identity
   * @throws RuntimeFailure.Invalid if it contains a class that must not be sent, is too large, or
   *     cannot hold these components
   */
  byte[] encode(Object value, SchemaRegistry schemas, Map<Object, List<UnknownComponent>> kept);

  /** Encodes an object with its times in the local format, which has no offset. */
  byte[] encodeWithLocalTimes(Object value, SchemaRegistry schemas);

  /**
   * Decodes an object, and registers the schemas of its classes.
   *
   * @param unknown receives each record with its unknown components, unless all of these have the
   *     values that an added component gets
   * @throws RuntimeFailure.Invalid if it cannot be read; the cause is an {@link
   *     EditedClassException} if the value has another version of one of this codec's classes
   */
  @Nullable Object decode(
      byte[] bytes, SchemaRegistry schemas, BiConsumer<Object, List<UnknownComponent>> unknown);
}
