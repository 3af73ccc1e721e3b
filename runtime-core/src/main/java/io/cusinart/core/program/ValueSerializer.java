package io.cusinart.core.program;

/**
 * Converts the values of a foreign type, such as protobuf messages, to bytes and back. It applies
 * to {@link #type} and all its subtypes, except lambdas and the JDK types that are serializable
 * anyway. If several serializers apply, the one with the most specific type is used.
 * Implementations must be thread-safe.
 *
 * <p>An implementation needs a no-argument constructor. It is registered by its class name in the
 * resource {@code META-INF/services/io.cusinart.core.program.ValueSerializer}, which {@code
 * cusinart submit} writes for the source files that it compiles.
 *
 * <p>An implementation need not be public. Because {@code deserialize} receives the class of the
 * original value, one serializer of protobuf's {@code Message} serves all messages, by calling
 * {@code type.getMethod("parseFrom", byte[].class)}.
 *
 * @param <T> type of the values
 */
public interface ValueSerializer<T> {

  /** Returns the class or interface of the values. */
  Class<T> type();

  /**
   * Returns the bytes of a value.
   *
   * @throws Exception if the value cannot be serialized
   */
  byte[] serialize(T value) throws Exception;

  /**
   * Returns a value equal to the one from which {@link #serialize} has made these bytes.
   *
   * @param type the class of the original value
   * @throws Exception if the bytes are invalid
   */
  T deserialize(Class<? extends T> type, byte[] bytes) throws Exception;
}
