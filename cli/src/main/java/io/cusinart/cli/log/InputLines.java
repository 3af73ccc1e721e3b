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
  private boolean afterCarriageReturn;

  InputLines(InputStream in, int maxChars) throws IOException {
    var buffered = new BufferedInputStream(in);
    buffered.mark(2);
    this.charset = TextDecoder.charsetOf(buffered.readNBytes(2), UTF_8);
    buffered.reset();
    this.source = new BufferedReader(new InputStreamReader(buffered, charset.newDecoder()));
    this.maxChars = maxChars;
  }

  /** Returns true if a part of the next line has arrived. */
  boolean isReady() throws IOException {
    if (afterCarriageReturn && source.ready()) {
      source.mark(1);
      if (source.read() != '\n') {
        source.reset();
      }
      afterCarriageReturn = false;
    }
    return source.ready();
  }

  /**
   * Reads a line that ends with LF, CR LF, CR or with the input.
   *
   * @throws RuntimeFailure.Invalid if it is too long or is not text
   */
  Optional<String> next() throws IOException {
    var line = new StringBuilder();
    int next;
    try {
      next = source.read();
      if (afterCarriageReturn && next == '\n') {
        next = source.read();
      }
      for (;
          next >= 0 && next != '\n' && next != '\r' && line.length() <= maxChars;
          next = source.read()) {
        line.append((char) next);
      }
      afterCarriageReturn = next == '\r';
    } catch (CharacterCodingException _) {
      throw new RuntimeFailure.Invalid(
          "stdin is not valid %s text after line %s; convert it, for example with iconv, or use --binary"
              .formatted(charset, number));
    }
    if (number++ == 0 && !line.isEmpty() && line.charAt(0) == '\uFEFF') {
      line.deleteCharAt(0);
    }
    if (line.length() > maxChars) {
      throw new RuntimeFailure.Invalid(
          "line %s has more than %s characters; send it by HTTP or gRPC"
              .formatted(number, maxChars));
    }
    return next < 0 && line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
  }
}
