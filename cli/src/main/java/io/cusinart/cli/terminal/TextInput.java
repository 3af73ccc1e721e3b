package io.cusinart.cli.terminal;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** Decodes text from files and pipes, by its byte order mark or else as UTF-8. Stateless. */
public final class TextInput {

  private static final Map<Charset, byte[]> BYTE_ORDER_MARKS =
      Map.of(
          StandardCharsets.UTF_8, new byte[] {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF},
          StandardCharsets.UTF_16BE, new byte[] {(byte) 0xFE, (byte) 0xFF},
          StandardCharsets.UTF_16LE, new byte[] {(byte) 0xFF, (byte) 0xFE});

  private TextInput() {}

  /**
   * Returns the text that an argument stands for: stdin for {@code -}, the content of a file for
   * {@code @FILE}, and otherwise the argument itself. Neither form is valid JSON, so the meaning is
   * unambiguous.
   *
   * @throws RuntimeFailure.Invalid if the file cannot be read or is not text
   */
  public static String ofArgument(String argument) {
    return ofArgument(argument, "quote it as JSON: '\"@home\"'");
  }

  /**
   * Like {@link #ofArgument(String)}, for a command whose values are not JSON.
   *
   * @param advice how to pass text that begins with {@code @}
   */
  public static String ofArgument(String argument, String advice) {
    try {
      if (argument.equals("-")) {
        return decode("stdin", System.in.readAllBytes());
      }
      return argument.startsWith("@") ? ofFile(argument.substring(1), advice) : argument;
    } catch (IOException unreadable) {
      throw new UncheckedIOException("stdin cannot be read", unreadable);
    }
  }

  private static String ofFile(String file, String advice) {
    try {
      return decode(file, Files.readAllBytes(Path.of(file)));
    } catch (IOException | InvalidPathException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the file [%s] cannot be read (%s); to pass text that begins with @, %s"
              .formatted(file, unreadable.getClass().getSimpleName(), advice));
    }
  }

  /**
   * Decodes the bytes, without their byte order mark.
   *
   * @param source the name of the source in error messages
   * @throws RuntimeFailure.Invalid if the bytes are not valid text
   */
  public static String decode(String source, byte[] bytes) {
    for (Map.Entry<Charset, byte[]> each : BYTE_ORDER_MARKS.entrySet()) {
      int length = each.getValue().length;
      if (bytes.length >= length && Arrays.equals(bytes, 0, length, each.getValue(), 0, length)) {
        return decode(source, ByteBuffer.wrap(bytes, length, bytes.length - length), each.getKey());
      }
    }
    return decode(source, ByteBuffer.wrap(bytes), StandardCharsets.UTF_8);
  }

  private static String decode(String source, ByteBuffer bytes, Charset charset) {
    try {
      return charset.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException _) {
      throw new RuntimeFailure.Invalid(
          "%s is not valid %s text; save it as UTF-8".formatted(source, charset));
    }
  }

  /**
   * Creates a reader for a stream that delivers its text gradually. Waits for the first byte only,
   * unless it begins a byte order mark.
   *
   * @param defaultCharset the charset without a byte order mark
   */
  public static Reader reader(InputStream in, Charset defaultCharset) throws IOException {
    byte[] read = new byte[3];
    int length = 0;
    while (length < read.length && isPrefixOfMark(read, length)) {
      int next = in.read();
      if (next < 0) {
        break;
      }
      read[length++] = (byte) next;
      for (Map.Entry<Charset, byte[]> each : BYTE_ORDER_MARKS.entrySet()) {
        if (Arrays.equals(read, 0, length, each.getValue(), 0, each.getValue().length)) {
          return new InputStreamReader(in, each.getKey());
        }
      }
    }
    var consumed = new ByteArrayInputStream(read, 0, length);
    return new InputStreamReader(new SequenceInputStream(consumed, in), defaultCharset);
  }

  private static boolean isPrefixOfMark(byte[] read, int length) {
    return BYTE_ORDER_MARKS.values().stream()
        .anyMatch(mark -> length < mark.length && Arrays.equals(read, 0, length, mark, 0, length));
  }
}
