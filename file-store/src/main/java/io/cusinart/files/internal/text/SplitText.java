package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.support.text.TextDecoder;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.Split;
import io.cusinart.files.internal.text.SplitLines.Line;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The text of one split. The first bytes of the object decide how it is read. Some objects can be
 * read only from their beginning: gzip, CSV, and text in a charset such as UTF-16. Their first
 * split then has all of the text and the others have none, so that no line is missed or repeated.
 * For CSV, a {@link CsvDivision} finds other places at which reading can begin. Not thread-safe;
 * used for one stream.
 */
public final class SplitText {

  /** A client may compress a {@code .gz} file again, as its content encoding. */
  private static final int MAX_GZIP_LAYERS = 2;

  private static final int MAX_NAME_CHARS = 1_100;

  /** The first bytes of a text, in which a zero of the first line is looked for. */
  private static final int HEAD_BYTES = 256;

  private static final byte[] GZIP_MAGIC = {0x1F, (byte) 0x8B};

  /** A quoted field, which may contain zeros, and may go on behind the head. */
  private static final Pattern QUOTED_FIELD =
      Pattern.compile("(?<![^,;\t|\r\n\uFEFF])(?:\"[^\"]*+\"?)++");

  private final ObjectRanges object;
  private final Split split;
  private final String name;
  private final Consumer<InputWarning> warnings;
  private final Deque<Runnable> onClose = new ArrayDeque<>();

  /** True if the lines of {@link #openFirst} are the stored bytes, and have their positions. */
  private boolean divisible;

  /** Prepares to read a split from a store, which opens any range of the same object. */
  public SplitText(Function<Split, InputStream> store, Split split) {
    this(store, split, InputWarning::log);
  }

  /** Prepares to read a split, and to pass its warnings to a receiver. */
  public SplitText(
      Function<Split, InputStream> store, Split split, Consumer<InputWarning> warnings) {
    this.warnings = warnings;
    this.object = new ObjectRanges(store, split);
    this.split = split;
    this.name = nameOf(split);
  }

  /** Prepares to read a split for the program of the calling thread, which gets the warnings. */
  public static SplitText of(ObjectStore store, Split split) {
    return readerOf(store, 1).apply(split);
  }

  /** Prepares to read a number of splits in about the order of their keys. */
  static Function<Split, SplitText> readerOf(ObjectStore store, int count) {
    Function<Split, InputStream> opener = NeighbourSource.openerOf(store, count);
    return split ->
        store instanceof InputWarning.Router router
            ? new SplitText(opener, split, router.warningsOfCaller())
            : new SplitText(opener, split);
  }

  /** Returns the name of a split's object for messages. */
  static String nameOf(Split split) {
    return "[" + HealthIssue.oneLine(split.bucket() + "/" + split.key(), MAX_NAME_CHARS) + "]";
  }

  /** Returns the lines that begin in the split. The stream must be closed. */
  public Stream<String> lines(Charset charset) {
    return stream(() ->
            split.offset() == 0 ? openFirst(charset, false, split.length()) : openLater(charset))
        .map(Line::text);
  }

  /** Returns the CSV records of the split. The stream must be closed. */
  public Stream<CsvRecord> records(CsvDialect dialect) {
    return stream(() ->
        split.offset() == 0
            ? new CsvRecords(openTable(dialect), split, dialect, warnings)
            : Spliterators.<CsvRecord>emptySpliterator());
  }

  /** Returns the records of a range of the split's object. The stream must be closed. */
  Stream<CsvRecord> records(CsvDialect dialect, CsvRange range, boolean logsSkipped) {
    return stream(() -> {
      SplitLines beginning = openTable(dialect);
      var records = new CsvRecords(beginning, split, dialect, warnings);
      if (range.start().offset() > 0) {
        records.resume(openAt(range.start().offset(), range.end(), beginning), range.start());
      }
      records.encodeHeaderOnce();
      records.logSkipped(logsSkipped);
      records.stopAt(range.end());
      return records;
    });
  }

  /**
   * Parses the split as if its first line began a record. The reader of its records reports the
   * errors of the table, so this does not.
   */
  CsvScan scan(CsvDialect dialect) {
    long start = split.offset();
    try {
      SplitLines beginning = openTable(dialect);
      if (!divisible) {
        return CsvScan.failed(start);
      }
      var records = new CsvRecords(beginning, split, dialect, _ -> {});
      if (start > 0) {
        SplitLines own = openAt(start, Long.MAX_VALUE, beginning);
        start = own.position();
        records.resume(own, CsvPosition.at(start));
      }
      records.logSkipped(false);
      records.stopAt(split.offset() + split.length());
      return records.scan(start);
    } catch (RuntimeFailure.Invalid | RuntimeFailure.Corrupt _) {
      return CsvScan.failed(start);
    } finally {
      close();
    }
  }

  /** Opens the lines that begin at or after {@code from}, in the charset of the first ones. */
  private SplitLines openAt(long from, long to, SplitLines beginning) {
    var decoder = new LineCharset(name, beginning.charset());
    return new SplitLines(open(from - 1, to), decoder, from, Long.MAX_VALUE);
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

  private SplitLines openTable(CsvDialect dialect) {
    return openFirst(dialect.options().charset(), dialect.hasQuotes(), Long.MAX_VALUE);
  }

  private SplitLines openFirst(Charset named, boolean hasQuotes, long end) {
    var source = new PushbackInputStream(open(0, Long.MAX_VALUE), HEAD_BYTES);
    byte[] head = peek(source);
    int layers = 0;
    for (; isGzip(head) && layers < MAX_GZIP_LAYERS; layers++) {
      var gzip = new GzipDecoder(source, name);
      onClose.push(gzip::close);
      source = new PushbackInputStream(new BlockStream(gzip), HEAD_BYTES);
      head = peek(source);
    }
    String shown = layers == 0 ? name : "the content of " + name;
    Charset charset = charsetOf(head, named, hasQuotes, shown);
    if (LineCharset.supports(charset)) {
      divisible = layers == 0;
      var decoder = new LineCharset(shown, charset);
      return new SplitLines(source, decoder, 0, layers == 0 ? end : Long.MAX_VALUE);
    }
    var text = new BlockStream(new Utf8Transcoder(source, shown, charset));
    return new SplitLines(text, new LineCharset(shown, UTF_8), 0, Long.MAX_VALUE);
  }

  private Spliterator<Line> openLater(Charset named) {
    byte[] head = peek(new PushbackInputStream(open(0, HEAD_BYTES), HEAD_BYTES));
    Optional<Charset> charset =
        isGzip(head)
            ? Optional.empty()
            : Optional.of(charsetOf(head, named, false, name)).filter(LineCharset::supports);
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
  private static Charset charsetOf(byte[] head, Charset named, boolean hasQuotes, String shown) {
    Charset charset = TextDecoder.charsetOf(head, named);
    if ((charset.equals(UTF_16) || charset.equals(UTF_32)) && head.length > 0) {
      throw new RuntimeFailure.Invalid(
          "%s has no byte order mark, which %s needs; name the charset %sLE or %sBE"
              .formatted(shown, named, named, named));
    }
    var text = new String(head, charset);
    if (TextDecoder.hasZeroInFirstLine(
        hasQuotes ? QUOTED_FIELD.matcher(text).replaceAll("\"") : text)) {
      throw new RuntimeFailure.Invalid(
          "%s %s; name its charset, such as UTF-16LE; %s"
              .formatted(shown, TextDecoder.ZERO_IN_FIRST_LINE, LineCharset.UNLESS_TEXT));
    }
    return charset;
  }

  private static boolean isGzip(byte[] head) {
    return Arrays.equals(Arrays.copyOf(head, GZIP_MAGIC.length), GZIP_MAGIC);
  }

  private InputStream open(long from, long to) {
    InputStream range = object.open(from, to);
    onClose.push(() -> {
      try {
        range.close();
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    });
    return range;
  }

  private static byte[] peek(PushbackInputStream source) {
    try {
      byte[] head = source.readNBytes(HEAD_BYTES);
      source.unread(head);
      return head;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
