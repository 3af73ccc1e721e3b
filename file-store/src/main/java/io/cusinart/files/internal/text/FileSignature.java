package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The first bytes of a file, by which its format is recognized. Immutable.
 *
 * @param head one character for each byte
 */
record FileSignature(String head) {

  /** The number of bytes that the longest signature, that of tar, needs. */
  static final int BYTES = 264;

  private record Format(String name, Pattern signature) {

    Format(String name, String signature) {
      this(name, Pattern.compile(signature, Pattern.DOTALL));
    }
  }

  /** Each signature is long enough that no ordinary text begins with it. */
  private static final List<Format> FORMATS =
      List.of(
          new Format("a tar archive", ".{257}ustar(?:\\x00|  \\x00)"),
          new Format("a zip archive, as .xlsx and .docx files are", "PK(?:\\x03\\x04|\\x05\\x06)"),
          new Format("a 7z archive", "7z\\xBC\\xAF\\x27\\x1C"),
          new Format("a RAR archive", "Rar!\\x1A\\x07"),
          new Format("compressed with bzip2", "BZh[1-9](?:1AY&SY|\\x17rE8P\\x90)"),
          new Format("compressed with xz", "\\xFD7zXZ\\x00"),
          new Format("compressed with Zstandard", "\\x28\\xB5\\x2F\\xFD"),
          new Format("compressed with LZ4", "\\x04\\x22\\x4D\\x18"),
          new Format("compressed with Snappy", "\\xFF\\x06\\x00\\x00sNaPpY"),
          new Format("compressed with compress (.Z)", "\\x1F\\x9D"),
          new Format("a Parquet file", "PAR1\\x15"),
          new Format("an Avro file", "Obj\\x01.{1,16}avro\\."),
          new Format("an SQLite database", "SQLite format 3\\x00"),
          new Format("an .xls or .doc file", "\\xD0\\xCF\\x11\\xE0\\xA1\\xB1"),
          new Format("a PDF file", "%PDF-\\d\\.\\d\\s{1,4}% ?[\\x80-\\xFF]"),
          new Format("a PNG image", "\\x89PNG\\r\\n\\x1A"),
          new Format("a JPEG image", "\\xFF\\xD8\\xFF[\\xDB\\xE0-\\xEF]"),
          new Format("a hidden file of macOS", "\\x00{3}\\x01Bud1|\\x00\\x05\\x16\\x07"),
          new Format("a hidden checksum file of Hadoop", "crc\\x00\\x00"));

  /** UTF-32LE precedes UTF-16LE, whose mark is the beginning of its own. */
  private static final List<Charset> MARKED =
      List.of(UTF_8, UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE);

  /** In UTF-16, every other byte of Latin, Greek, Cyrillic, Hebrew, Arabic or Thai is the same. */
  private static final Pattern WIDE =
      Pattern.compile(".?([\\x00\\x03-\\x06\\x0E])(?:(?!\\1).\\1){2}", Pattern.DOTALL);

  static FileSignature of(byte[] bytes) {
    return new FileSignature(new String(bytes, 0, Math.min(BYTES, bytes.length), ISO_8859_1));
  }

  boolean isGzip() {
    return head.startsWith("\u001F\u008B");
  }

  /** Returns the name of a format that is not text, as the end of "the file is …". */
  Optional<String> findBinaryFormat() {
    return FORMATS.stream()
        .filter(each -> each.signature().matcher(head).lookingAt())
        .map(Format::name)
        .findFirst();
  }

  /** Returns the charset that a byte order mark names. */
  Optional<Charset> findMarkedCharset() {
    return MARKED.stream()
        .filter(each -> head.startsWith(new String("\uFEFF".getBytes(each), ISO_8859_1)))
        .findFirst();
  }

  /** Tests whether the bytes begin like UTF-16 without a byte order mark. */
  boolean looksWide() {
    return WIDE.matcher(head).lookingAt();
  }
}
