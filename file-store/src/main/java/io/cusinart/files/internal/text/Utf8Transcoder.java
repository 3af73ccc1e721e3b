package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts a text to UTF-8, in which it can be cut into lines. Not thread-safe. */
final class Utf8Transcoder implements BlockStream.Source {

  private static final int BUFFER_BYTES = 16 << 10;
  private static final int TAIL_BYTES = 4;

  /** The end of a line of ASCII. As UTF-16LE it is valid, but occurs in no language. */
  private static final Pattern NARROW_TAIL =
      Pattern.compile("[ -~]{3}\\n|.?.?\\r\\n", Pattern.DOTALL);

  private final InputStream source;
  private final String name;
  private final CharsetDecoder decoder;
  private final ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES);
  private final CharBuffer chars;
  private long inputOffset;
  private String tail = "";
  private boolean ended;

  /** Creates the transcoder of a text, whose name is for messages. */
  Utf8Transcoder(InputStream source, String name, Charset charset) {
    this.source = source;
    this.name = name;
    this.decoder = charset.newDecoder();
    this.chars = CharBuffer.allocate((int) Math.ceil(decoder.maxCharsPerByte() + 1) * BUFFER_BYTES);
  }

  @Override
  public Optional<ByteBuffer> nextBlock() throws IOException {
    if (ended) {
      return Optional.empty();
    }
    int count = source.read(input.array(), input.position(), input.remaining());
    ended = count < 0;
    if (ended) {
      checkTail();
    } else {
      keepTail(count);
    }
    input.limit(input.position() + Math.max(0, count)).rewind();
    if (decoder.decode(input, chars.clear(), ended).isError()) {
      throw LineCharset.malformed(name, decoder.charset(), inputOffset + input.position());
    } else if (ended) {
      decoder.flush(chars);
    }
    inputOffset += input.position();
    input.compact();
    try {
      return Optional.of(UTF_8.newEncoder().encode(chars.flip()));
    } catch (CharacterCodingException _) {
      throw new RuntimeFailure.Invalid(
          "%s has half of a surrogate pair before byte %s; correct it, or read it with open"
              .formatted(name, inputOffset));
    }
  }

  private void keepTail(int added) {
    int kept = Math.min(added, TAIL_BYTES);
    String all =
        tail + new String(input.array(), input.position() + added - kept, kept, ISO_8859_1);
    tail = all.substring(Math.max(0, all.length() - TAIL_BYTES));
  }

  /** Notices lines that another program has appended to a file of Windows PowerShell. */
  private void checkTail() {
    if (decoder.charset().equals(UTF_16LE) && NARROW_TAIL.matcher(tail).matches()) {
      throw new RuntimeFailure.Invalid(
          "%s is read as UTF-16LE, but ends with ASCII text; convert all of it to one charset"
              .formatted(name));
    }
  }
}
