package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.internal.ConstantList;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Finds the fields of an ordinary record in the bytes of a buffer, without decoding them. A record
 * is ordinary if it is one line, is valid, and gives none of the checks anything to note. All
 * others are left to {@link CsvRowParser}, which defines the format. Not thread-safe.
 */
final class FieldScanner {

  /** The result for a line that is not an ordinary record, or that the buffer has only in part. */
  static final int DECLINED = -1;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101_0101_0101_0101L;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
  private static final int ASCII_CHARS = 128;
  private static final byte QUOTE = '"';
  private static final byte FIRST_OF_BYTE_ORDER_MARK = (byte) 0xEF;

  private final byte separator;
  private final boolean hasQuotes;
  private final boolean utf8;

  /** The first byte of a comment, or else that of an empty line. */
  private final byte ignoredStart;

  private final int width;

  /** Has room for what one word adds before the number of fields is checked. */
  private final char[] ends;

  private boolean needlessQuotesAccepted;
  private boolean notesEnds = true;

  // The properties of the line that is being scanned, or was scanned last.
  private boolean ascii;
  private boolean inQuotes;
  private boolean hasQuoted;
  private boolean hasQuotedSeparator;

  private FieldScanner(CsvDialect dialect, Charset charset, char separator, int width) {
    this.separator = (byte) separator;
    this.hasQuotes = dialect.hasQuotes();
    this.utf8 = charset.equals(UTF_8);
    this.ignoredStart = String.valueOf(dialect.comment().orElse('\n')).getBytes(UTF_8)[0];
    this.width = width;
    this.ends = new char[width + Long.BYTES + 1];
  }

  /** Returns a scanner for records of this width, unless the bytes of the table are unsuitable. */
  static Optional<FieldScanner> of(CsvDialect dialect, Charset charset, char separator, int width) {
    return separator > 0 && separator < ASCII_CHARS && includesAscii(charset)
        ? Optional.of(new FieldScanner(dialect, charset, separator, width))
        : Optional.empty();
  }

  private static boolean includesAscii(Charset charset) {
    var ascii = new byte[ASCII_CHARS];
    for (int i = 0; i < ascii.length; i++) {
      ascii[i] = (byte) i;
    }
    return new String(ascii, charset).equals(new String(ascii, US_ASCII));
  }

  /** Makes a record ordinary also if none of its quoted fields contains the separator. */
  void acceptNeedlessQuotes() {
    needlessQuotesAccepted = true;
  }

  /** Only validates the records from now on, so {@link #copyFields} must not be called. */
  void ignoreFields() {
    notesEnds = false;
  }

  /**
   * Scans the line that begins at {@code from}, in a buffer of at most 64 KiB, eight bytes at a
   * time.
   *
   * @return the position behind the line break, or {@link #DECLINED}
   */
  int scan(byte[] buffer, int from, int limit) {
    inQuotes = false;
    hasQuoted = false;
    hasQuotedSeparator = false;
    long pattern = separator * ONES;
    long allBits = 0;
    int count = 0;
    // One more byte must follow each word, because a quote or CR depends on the next byte.
    for (int word = from; word < limit - Long.BYTES; word += Long.BYTES) {
      long bytes = (long) WORDS.get(buffer, word);
      allBits |= bytes;
      long separators = markZeros(bytes ^ pattern);
      long others = markBelow(bytes ^ (QUOTE * ONES), 1) | markBelow(bytes, '\r' + 1);
      for (others &= ~separators; others != 0; others &= others - 1) {
        long before = separators & (Long.lowestOneBit(others) - 1);
        separators ^= before;
        count = addSeparators(before, word - from, count);
        int at = word + indexOfFirst(others);
        byte each = buffer[at];
        if (each == '\n' || each == '\r') {
          ascii = (allBits & HIGH_BITS) == 0;
          return count == width - 1 ? finish(buffer, from, at) : DECLINED;
        } else if (each == 0 || (each == QUOTE && hasQuotes && !passQuote(buffer, from, at))) {
          return DECLINED;
        }
      }
      count = addSeparators(separators, word - from, count);
      if (count >= width) {
        return DECLINED;
      }
    }
    return DECLINED;
  }

  /** Sets the high bit of exactly the bytes that are zero. */
  private static long markZeros(long bytes) {
    return ~(((bytes & ~HIGH_BITS) + ~HIGH_BITS) | bytes) & HIGH_BITS;
  }

  /** Sets the high bit of each byte that is below the bound, and perhaps of a few others. */
  private static long markBelow(long bytes, int bound) {
    return (bytes - bound * ONES) & ~bytes & HIGH_BITS;
  }

  private static int indexOfFirst(long marks) {
    return Long.numberOfTrailingZeros(marks) >>> 3;
  }

  /** Notes the separators that are marked in the word at an offset, and returns the new count. */
  private int addSeparators(long marks, int offset, int count) {
    if (inQuotes) {
      hasQuotedSeparator |= marks != 0;
      return count;
    }
    if (notesEnds) {
      // Writing two ends that may not exist is faster than a branch that cannot be predicted.
      long rest = marks & (marks - 1);
      ends[count] = (char) (offset + indexOfFirst(marks));
      ends[count + 1] = (char) (offset + indexOfFirst(rest));
      for (int next = count + 2; (rest &= rest - 1) != 0; next++) {
        ends[next] = (char) (offset + indexOfFirst(rest));
      }
    }
    return count + Long.bitCount(marks);
  }

  /** Returns whether a quote opens or closes a field, or is half of a doubled one. */
  private boolean passQuote(byte[] buffer, int from, int at) {
    inQuotes = !inQuotes;
    hasQuoted = true;
    if (inQuotes) {
      return at == from || buffer[at - 1] == separator || buffer[at - 1] == QUOTE;
    }
    byte next = buffer[at + 1];
    return next == separator || next == QUOTE || next == '\n' || next == '\r';
  }

  private int finish(byte[] buffer, int from, int end) {
    if (inQuotes
        || end == from
        || buffer[from] == ignoredStart
        || buffer[from] == FIRST_OF_BYTE_ORDER_MARK
        || (hasQuoted && !hasQuotedSeparator && !needlessQuotesAccepted)
        || !(ascii || isUtf8(buffer, from, end))) {
      return DECLINED;
    }
    ends[width - 1] = (char) (end - from);
    return buffer[end] == '\r' && buffer[end + 1] == '\n' ? end + 2 : end + 1;
  }

  private boolean isUtf8(byte[] buffer, int from, int end) {
    return new String(buffer, from, end - from, utf8 ? UTF_8 : US_ASCII).indexOf('\uFFFD') < 0;
  }

  /** Returns the fields of the line that was just accepted. They do not refer to the buffer. */
  List<String> copyFields(byte[] buffer, int from) {
    byte[] line = Arrays.copyOfRange(buffer, from, from + ends[width - 1]);
    var fields = new LineFields(line, Arrays.copyOf(ends, width), hasQuoted, ascii);
    return width < ConstantList.MIN_SIZE ? List.copyOf(fields) : fields;
  }
}
