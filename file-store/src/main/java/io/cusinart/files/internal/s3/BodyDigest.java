package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ETags;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** A checksum or hash over the bytes of a body. Not thread-safe. */
record BodyDigest(Sink sink, Supplier<byte[]> result) {

  /** Receives the bytes. */
  interface Sink {
    void update(byte[] bytes, int offset, int length);
  }

  /** Creates the digest of the header {@code x-amz-checksum-NAME}. */
  static BodyDigest named(String name) {
    return switch (name) {
      case "crc32" -> of(new CRC32(), Integer.BYTES);
      case "crc32c" -> of(new CRC32C(), Integer.BYTES);
      case "crc64nvme" -> of(new Crc64Nvme(), Long.BYTES);
      case "md5" -> of(ETags.digest("MD5"));
      case "sha1" -> of(ETags.digest("SHA-1"));
      case "sha256" -> of(ETags.digest("SHA-256"));
      case "sha512" -> of(ETags.digest("SHA-512"));
      default -> throw S3Exception.notImplemented("the checksum " + name);
    };
  }

  private static BodyDigest of(MessageDigest digest) {
    return new BodyDigest(digest::update, digest::digest);
  }

  private static BodyDigest of(Checksum sum, int bytes) {
    return new BodyDigest(sum::update, () -> toBytes(sum.getValue(), bytes));
  }

  /** Ends the digest, and returns it as S3 sends it. */
  String toBase64() {
    return Base64.getEncoder().encodeToString(result.get());
  }

  /** Returns a CRC as S3 sends it, with the highest byte first. */
  static byte[] toBytes(long crc, int bytes) {
    byte[] all = ByteBuffer.allocate(Long.BYTES).putLong(crc).array();
    return Arrays.copyOfRange(all, Long.BYTES - bytes, Long.BYTES);
  }
}
