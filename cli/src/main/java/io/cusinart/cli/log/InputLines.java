package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.TextDecoder;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;

/** The lines of a stream in UTF-8 or UTF-16, without their ends. Not thread-safe; blocks. */
final class InputLines {

  private final Reader source;
  private final Charset charset;
  private final int maxChars;
  private long number;

  InputLines(InputStream in, int maxChars) throws IOException {
    var buffered = new BufferedInputStream(in);
    buffered.mark(2);
    this.charset = TextDecoder.charsetOf(buffered.readNBytes(2), UTF_8);
    buffered.reset();
    this.source = new BufferedReader(new InputStreamReader(buffered, charset.newDecoder()));
    this.maxChars = maxChars;
  }

  /** Returns true if more input has arrived. */
  boolean isReady() throws IOException {
    return source.ready();
  }

  /**
   * Reads a line that ends with LF, with CR LF or with the input.
   *
   * @throws RuntimeFailure.Invalid if it is too long or is not text
   */
  Optional<String> next() throws IOException {
    var line = new StringBuilder();
    int next;
    try {
      while ((next = source.read()) >= 0 && next != '\n' && line.length() <= maxChars) {
        line.append((char) next);
      }
    } catch (CharacterCodingException _) {
      throw new RuntimeFailure.Invalid(
          "stdin is not valid %s text after line %d; convert it, for example with iconv, or use --binary"
              .formatted(charset, number));
    }
    if (number++ == 0 && !line.isEmpty() && line.charAt(0) == '\uFEFF') {
      line.deleteCharAt(0);
    }
    if (line.length() > maxChars) {
      throw new RuntimeFailure.Invalid(
          "line %d has more than %d characters; send it by HTTP or gRPC"
              .formatted(number, maxChars));
    }
    if (next < 0 && line.isEmpty()) {
      return Optional.empty();
    }
    boolean carriageReturn = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
    return Optional.of(line.substring(0, line.length() - (carriageReturn ? 1 : 0)));
  }
}
