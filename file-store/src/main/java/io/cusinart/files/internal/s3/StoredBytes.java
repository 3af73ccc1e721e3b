package io.cusinart.files.internal.s3;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A stored part or object, which is read only for a checksum that is not known. Not thread-safe.
 */
final class StoredBytes {

  private final long size;
  private final Map<String, String> checksums;
  private final Consumer<BodyDigest.Sink> reader;

  /**
   * Describes stored bytes.
   *
   * @param known their verified checksums, by algorithm
   * @param reader passes all of them to a sink
   */
  StoredBytes(long size, Map<String, String> known, Consumer<BodyDigest.Sink> reader) {
    this.size = size;
    this.checksums = new HashMap<>(known);
    this.reader = reader;
  }

  long size() {
    return size;
  }

  /** Returns a checksum in Base64. May block. */
  String checksum(String algorithm) {
    return checksums.computeIfAbsent(
        algorithm,
        _ -> {
          BodyDigest digest = BodyDigest.named(algorithm);
          readInto(digest.sink());
          return digest.toBase64();
        });
  }

  /** Passes all bytes to a sink. Blocks. */
  void readInto(BodyDigest.Sink sink) {
    reader.accept(sink);
  }
}
