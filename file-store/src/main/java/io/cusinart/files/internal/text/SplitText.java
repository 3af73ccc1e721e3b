package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.Split;
import io.cusinart.files.internal.text.SplitLines.Line;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The text of one split. The first bytes of the object decide how it is read. Some objects can be
 * read only from their beginning: gzip, CSV, and text in a charset such as UTF-16. Their first
 * split then has all of the text and the others have none, so that no line is missed or repeated.
 * Not thread-safe; used for one stream.
 */
public final class SplitText {

  /** A client may compress a {@code .gz} file again, as its content encoding. */
  private static final int MAX_GZIP_LAYERS = 2;

  private static final int MAX_NAME_CHARS = 1_100;

  private final Function<Split, InputStream> store;
  private final Split split;
  private final String name;
  private final Deque<Runnable> onClose = new ArrayDeque<>();

  /** Prepares to read a split from a store, which opens any range of the same object. */
  public SplitText(Function<Split, InputStream> store, Split split) {
    this.store = store;
    this.split = split;
    this.name = nameOf(split);
  }

  /** Returns the name of a split's object for messages. */
  static String nameOf(Split split) {
    return "[" + HealthIssue.oneLine(split.bucket() + "/" + split.key(), MAX_NAME_CHARS) + "]";
  }

  /** Returns the lines that begin in the split. The stream must be closed. */
  public Stream<String> lines(Charset charset) {
    return stream(
            () -> split.offset() == 0 ? openFirst(charset, split.length()) : openLater(charset))
        .map(Line::text);
  }

  /** Returns the CSV records of the split. The stream must be closed. */
  public Stream<CsvRecord> records(CsvDialect dialect) {
    return stream(() ->
        split.offset() == 0
            ? new CsvRecords(openFirst(dialect.options().charset(), Long.MAX_VALUE), name, dialect)
            : Spliterators.<CsvRecord>emptySpliterator());
  }

  private <T> Stream<T> stream(Supplier<Spliterator<T>> opener) {
    try {
      return StreamSupport.stream(opener.get(), false).onClose(this::close);
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  private void close() {
    onClose.forEach(Runnable::run);
  }

  private Spliterator<Line> openFirst(Charset named, long end) {
    var source = new PushbackInputStream(open(0, Long.MAX_VALUE), FileSignature.BYTES);
    FileSignature signature = peek(source);
    int layers = 0;
    for (; signature.isGzip() && layers < MAX_GZIP_LAYERS; layers++) {
      var gzip = new GzipDecoder(source, name);
      onClose.push(gzip::close);
      source = new PushbackInputStream(new BlockStream(gzip), FileSignature.BYTES);
      signature = peek(source);
    }
    String shown = layers == 0 ? name : "the content of " + name;
    Charset charset = charsetOf(signature, named, shown);
    if (LineCharset.supports(charset)) {
      var decoder = new LineCharset(shown, charset);
      return new SplitLines(source, decoder, 0, layers == 0 ? end : Long.MAX_VALUE);
    }
    var text = new BlockStream(new Utf8Transcoder(source, shown, charset));
    return new SplitLines(text, new LineCharset(shown, UTF_8), 0, Long.MAX_VALUE);
  }

  private Spliterator<Line> openLater(Charset named) {
    FileSignature signature =
        peek(new PushbackInputStream(open(0, FileSignature.BYTES), FileSignature.BYTES));
    Optional<Charset> charset =
        signature.isGzip()
            ? Optional.empty()
            : Optional.of(charsetOf(signature, named, name)).filter(LineCharset::supports);
    if (charset.isEmpty()) {
      return Spliterators.emptySpliterator();
    }
    long end = split.offset() + split.length();
    // More than the longest line, so that a longer one is an error and not cut off.
    long last = end + Math.min(SplitLines.MAX_LINE_BYTES + 1L, Long.MAX_VALUE - end);
    var decoder = new LineCharset(name, charset.get());
    return new SplitLines(open(split.offset() - 1, last), decoder, split.offset(), end);
  }

  /** Returns the charset of a text, in which a byte order mark overrides the named one. */
  private static Charset charsetOf(FileSignature signature, Charset named, String shown) {
    Optional<String> format =
        signature.isGzip() ? Optional.of("compressed once more") : signature.findBinaryFormat();
    if (format.isPresent()) {
      throw new RuntimeFailure.Invalid(
          "%s is not text but %s; upload it as text or gzip, leave it out with SplitOptions, or read it with open"
              .formatted(shown, format.get()));
    }
    Optional<Charset> marked = signature.findMarkedCharset();
    if (marked.isPresent()) {
      return marked.get();
    } else if (LineCharset.supports(named) && signature.looksWide()) {
      throw LineCharset.wideText(shown, 0);
    } else if ((named.equals(UTF_16) || named.equals(UTF_32)) && !signature.head().isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "%s has no byte order mark, which %s needs; name the charset %sLE or %sBE"
              .formatted(shown, named, named, named));
    }
    return named;
  }

  private InputStream open(long from, long to) {
    InputStream range =
        store.apply(
            new Split(
                split.bucket(), split.key(), split.version(), from, to - from, split.holders()));
    onClose.push(() -> {
      try {
        range.close();
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    });
    return range;
  }

  private static FileSignature peek(PushbackInputStream source) {
    try {
      byte[] head = source.readNBytes(FileSignature.BYTES);
      source.unread(head);
      return FileSignature.of(head);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
