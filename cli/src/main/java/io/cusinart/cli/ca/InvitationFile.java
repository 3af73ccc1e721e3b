package io.cusinart.cli.ca;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file of an {@link Invitation}: a block in the textual encoding of RFC 7468, which survives
 * changes of line ends and of the character set. It holds one byte with the version, the invitation
 * as JSON in UTF-8, and the CRC-32C of both in big-endian order. Stateless.
 */
final class InvitationFile {

  private static final String LABEL = "CUSINART INVITATION";
  private static final String BEGIN = "-----BEGIN " + LABEL + "-----";
  private static final String END = "-----END " + LABEL + "-----";
  private static final byte VERSION = 1;
  private static final int MAX_BYTES = 1 << 20;

  private InvitationFile() {}

  /** Returns the text of the file, which begins with instructions for its recipient. */
  static String format(Invitation invitation) {
    byte[] json = CommandJson.write(invitation).getBytes(UTF_8);
    var bytes = ByteBuffer.allocate(1 + json.length + Integer.BYTES).put(VERSION).put(json);
    bytes.putInt(checksum(bytes.array()));
    return "SECRET: This file lets its holder act as %s until %s.\nUse it with `%s FILE`, and then delete it.\n%s"
        .formatted(
            invitation.name(),
            invitation.validUntil(),
            commandFor(invitation),
            AuthorityDirectory.pem(LABEL, bytes.array()));
  }

  /** Returns the command that accepts this kind of invitation, without the file. */
  static String commandFor(Invitation invitation) {
    return invitation.worker() == null ? "cusinart join" : "cusinart node --join";
  }

  /**
   * Reads a file, which may be a pipe.
   *
   * @throws RuntimeFailure.Invalid if it is unreadable, damaged or not an invitation
   */
  static Invitation read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return parse(file, in.readNBytes(MAX_BYTES));
    } catch (NoSuchFileException _) {
      throw new RuntimeFailure.Invalid(
          "there is no file %s; give the path of the file that `cusinart invite` has written"
              .formatted(file));
    } catch (IOException broken) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be read: %s"
              .formatted(file, DiskFailure.of(broken, file.toAbsolutePath()).text()));
    }
  }

  /** Parses the content of a file. No message quotes it, since it is secret. */
  static Invitation parse(Path file, byte[] content) {
    String text = TextDecoder.decode(file.toString(), content, ISO_8859_1);
    int begin = text.indexOf(BEGIN);
    if (begin < 0) {
      var _ = TextDecoder.checkFirstLine(file.toString(), text);
      throw new RuntimeFailure.Invalid(
          "%s is not an invitation; give the file that `cusinart invite` has written"
              .formatted(file));
    }
    int end = text.indexOf(END, begin + BEGIN.length());
    byte[] bytes =
        decode(end < 0 ? "" : text.substring(begin + BEGIN.length(), end))
            .orElseThrow(() -> damaged(file));
    if (bytes[0] != VERSION) {
      throw new RuntimeFailure.Invalid(
          "%s was written by a later version of Cusinart; install that version here"
              .formatted(file));
    }
    try {
      var json = new String(bytes, 1, bytes.length - 1 - Integer.BYTES, UTF_8);
      return CommandJson.read(json, Invitation.class);
    } catch (RuntimeFailure.Invalid _) {
      throw damaged(file);
    }
  }

  private static RuntimeFailure damaged(Path file) {
    return new RuntimeFailure.Invalid(
        "the invitation %s is damaged or incomplete; copy it again".formatted(file));
  }

  /** Returns the bytes of a block, if they have their checksum. */
  private static Optional<byte[]> decode(String base64) {
    try {
      return Optional.of(Base64.getMimeDecoder().decode(base64))
          .filter(bytes -> bytes.length > Integer.BYTES)
          .filter(bytes ->
              ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) == checksum(bytes));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the checksum of the bytes before the place of the checksum. */
  private static int checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
