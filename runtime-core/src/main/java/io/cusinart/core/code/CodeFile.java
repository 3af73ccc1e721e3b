package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.internal.ControlCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A jar or a packed class folder of a build. Immutable.
 *
 * @param name the file name, for messages only
 * @param hash SHA-256 of the content, in hexadecimal
 */
public record CodeFile(String name, String hash, long size) {
  /** Maximum number of bytes in one message. */
  public static final int CHUNK_BYTES = 1 << 20;

  private static final int CHECKSUM_BUFFER_BYTES = 1 << 16;
  static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  /** Checks the hash, which becomes a file name, and the size. */
  public CodeFile {
    if (!HASH.matcher(hash).matches() || size < 0 || size > 1L << 40) {
      throw new IllegalArgumentException("a file of a build has an invalid hash or size");
    }
    name = ControlCharacters.mask(name);
  }

  /** Returns the id of the build that consists of these files, in this order. */
  static String idOf(List<CodeFile> files) {
    MessageDigest digest = newDigest();
    files.forEach(file -> digest.update(file.hash().getBytes(UTF_8)));
    return HexFormat.of().formatHex(digest.digest(), 0, Long.BYTES);
  }

  /** Returns the hash of a file's content. Blocks. */
  public static String hashOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return hashOf(in);
    }
  }

  static String hashOf(InputStream content) throws IOException {
    return copyAndHash(content, OutputStream.nullOutputStream());
  }

  /** Writes a content to a stream, and returns its hash. */
  static String copyAndHash(InputStream content, OutputStream target) throws IOException {
    MessageDigest digest = newDigest();
    content.transferTo(new DigestOutputStream(target, digest));
    return HexFormat.of().formatHex(digest.digest());
  }

  /**
   * Returns the size and CRC-32C of a file. Unlike SHA-256, that is fast in a JVM that has just
   * started. Blocks.
   */
  static String checksumOf(Path file) throws IOException {
    return NestedEntry.readAnyJar(file, in -> copyAndChecksum(in, OutputStream.nullOutputStream()));
  }

  /** Writes a content to a stream, and returns its {@linkplain #checksumOf checksum}. */
  static String copyAndChecksum(InputStream content, OutputStream target) throws IOException {
    var crc = new CRC32C();
    byte[] buffer = new byte[CHECKSUM_BUFFER_BYTES];
    long size = 0;
    for (int count = content.read(buffer); count >= 0; count = content.read(buffer)) {
      crc.update(buffer, 0, count);
      target.write(buffer, 0, count);
      size += count;
    }
    return size + "-" + Long.toHexString(crc.getValue());
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }

  /** Returns the next chunk of a file, which is empty at its end. */
  static byte[] readChunk(Path file, long offset) throws IOException {
    try (InputStream in = Channels.newInputStream(Files.newByteChannel(file).position(offset))) {
      return in.readNBytes(CHUNK_BYTES);
    }
  }
}
