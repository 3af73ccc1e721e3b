package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.schemas.EditedClassException;
import io.cusinart.core.serialization.schemas.EvolvingCodec;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Encodes and compares the objects in replicated state, for one build. Thread-safe. */
public record ValueCodec(ObjectCodec objects, SchemaRegistry schemas) {
  /**
   * Encodes a user's object.
   *
   * @throws RuntimeFailure.Invalid if its class is not allowed, or it is too large
   */
  public EncodedValue encode(Object value) {
    return encode(value, Map.of());
  }

  /** Encodes an object whose records keep these components, by identity. */
  EncodedValue encode(Object value, Map<Object, List<UnknownComponent>> kept) {
    return requireFits(value, encodeAnySize(value, kept));
  }

  private EncodedValue encodeAnySize(Object value, Map<Object, List<UnknownComponent>> kept) {
    Objects.requireNonNull(value, "value");
    return new EncodedValue(
        objects instanceof EvolvingCodec evolving
            ? evolving.encode(value, schemas, kept)
            : objects.encode(value));
  }

  private static boolean fits(EncodedValue encoded) {
    return encoded.array().length <= StateContext.MAX_VALUE_BYTES;
  }

  private static EncodedValue requireFits(Object value, EncodedValue encoded) {
    if (!fits(encoded)) {
      throw new RuntimeFailure.Invalid(
          "a value of %s takes %d bytes encoded, more than %d; split it over several names, or store a reference to it"
              .formatted(
                  value.getClass().getSimpleName(),
                  encoded.array().length,
                  StateContext.MAX_VALUE_BYTES));
    }
    return encoded;
  }

  /**
   * Encodes a set element or map key that is to be stored.
   *
   * @param tag its {@link ElementTag}
   */
  EncodedValue encodeKey(Object key, long tag) {
    return requireFits(key, encodeKeyOfAnySize(key, tag));
  }

  /**
   * Encodes a set element or map key that is only looked up or removed. Stored data may have one
   * that fits only without the offsets of its times.
   */
  EncodedValue encodeKeyForLookup(Object key, long tag) {
    EncodedValue encoded = encodeKeyOfAnySize(key, tag);
    return requireFits(
        key,
        !fits(encoded) && objects instanceof EvolvingCodec evolving
            ? new EncodedValue(evolving.encodeWithLocalTimes(key, schemas))
            : encoded);
  }

  /**
   * A key that does not equal its copy is found by its bytes, which must therefore be those that
   * earlier releases have stored.
   */
  private EncodedValue encodeKeyOfAnySize(Object key, long tag) {
    EncodedValue encoded = encodeAnySize(key, Map.of());
    boolean comparable = tag != ElementTag.NONE && !key.getClass().isArray();
    if (comparable || !(objects instanceof EvolvingCodec evolving)) {
      return encoded;
    }
    var local = new EncodedValue(evolving.encodeWithLocalTimes(key, schemas));
    return local.equals(encoded) || isEqual(key, EncodedValue.hashOf(key), encoded)
        ? encoded
        : local;
  }

  /**
   * Decodes a user's object, which has the class that it was written with.
   *
   * @throws RuntimeFailure.Invalid if this node does not have the class, or its version of the
   *     class cannot hold the value
   */
  // The cast is unchecked, so the programs that use a name must agree on its type.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  public <T> T decode(EncodedValue bytes) {
    return (T) decode(bytes, (_, _) -> {});
  }

  /** Decodes an object, and reports its records that were stored with unknown components. */
  Object decode(EncodedValue bytes, BiConsumer<Object, List<UnknownComponent>> unknown) {
    Object value =
        objects instanceof EvolvingCodec evolving
            ? evolving.decode(bytes.array(), schemas, unknown)
            : objects.decode(bytes.array());
    return Objects.requireNonNull(value, "value");
  }

  /**
   * Tests if a value that {@link #decode} has failed for has another version of one of the caller's
   * classes, and may therefore stand for one of the caller's objects.
   */
  static boolean isEdited(RuntimeFailure failure) {
    return failure.getCause() instanceof EditedClassException;
  }

  /**
   * Returns whether the encoded object equals {@code object}; false if this build lacks its class.
   *
   * @param hash hash code of {@code object}, by {@link EncodedValue#hashOf}
   * @throws RuntimeFailure.Invalid if it cannot be decoded but {@linkplain #isEdited may be equal}
   */
  public boolean isEqual(Object object, int hash, EncodedValue bytes) {
    try {
      return bytes.objectHash(objects.hashCode(), this::decode) == hash
          && object.equals(decode(bytes));
    } catch (RuntimeFailure.Invalid unreadable) {
      if (isEdited(unreadable)) {
        throw unreadable;
      }
      return false;
    }
  }

  /** Returns whether both values encode equal objects. */
  public boolean isSame(EncodedValue one, EncodedValue other) {
    if (one.equals(other)) {
      return true;
    }
    try {
      Object object = decode(one);
      return isEqual(object, EncodedValue.hashOf(object), other);
    } catch (RuntimeFailure _) {
      return false;
    }
  }
}
