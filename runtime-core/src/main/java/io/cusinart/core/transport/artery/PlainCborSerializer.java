package io.cusinart.core.transport.artery;

import io.cusinart.core.records.libraries.CborFactories;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.apache.pekko.serialization.jackson.JacksonSerializer;

/**
 * Pekko's CBOR serializer without decompression. Pekko's own one decompresses every message that
 * starts like gzip or lz4, without a limit, so that a frame of 256 KiB could fill the heap. Nodes
 * never compress these messages, which are small.
 *
 * <p>Created by Pekko, which finds the class name in {@code reference.conf}. Thread-safe.
 */
public final class PlainCborSerializer extends JacksonSerializer {

  /** Creates the serializer for the binding with this name. */
  public PlainCborSerializer(ExtendedActorSystem system, String bindingName) {
    super(
        system,
        bindingName,
        JacksonObjectMapperProvider.get(system)
            .getOrCreate(bindingName, Optional.of(CborFactories.create())));
  }

  /**
   * Returns the bytes unchanged.
   *
   * @throws IllegalArgumentException if they are compressed
   */
  @Override
  public byte[] decompress(byte[] bytes) {
    if (isGZipped(bytes) || isLZ4(bytes)) {
      throw new IllegalArgumentException(
          "a control message of %d bytes is compressed, which no node does; it is dropped"
              .formatted(bytes.length));
    }
    return bytes;
  }
}
