package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record of a {@link CommitLog}. It does not copy its arrays, but an append does, so they may be
 * reused when that call has returned.
 *
 * @param offset its position in the log; ignored by an append
 * @param key null if it has none
 * @param value at most 1 MiB; null if it has none, which differs from an empty one
 * @param headers in their order; at most 64 KiB together with the key
 * @param timestamp the producer's milliseconds since 1970, or 0; retention does not use it
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by content.
public record CommitLogRecord(
    long offset,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    long timestamp) {

  /**
   * A header of a record.
   *
   * @param value null if it has none
   */
  @SuppressWarnings("ArrayRecordComponent") // Compared by content.
  public record Header(String name, byte @Nullable [] value) {

    /** Checks that there is a name. */
    public Header(String name, byte @Nullable [] value) {
      this.name = requireNonNull(name, "name");
      this.value = value;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Header that
          && name.equals(that.name)
          && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return 31 * name.hashCode() + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
      return name + "=" + textOf(value);
    }
  }

  /** Copies the list. */
  public CommitLogRecord(
      long offset,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      long timestamp) {
    this.offset = offset;
    this.key = key;
    this.value = value;
    this.headers = List.copyOf(headers);
    this.timestamp = timestamp;
  }

  /** Creates a record to append. */
  public static CommitLogRecord of(byte @Nullable [] key, byte @Nullable [] value) {
    return new CommitLogRecord(0, key, value, List.of(), 0);
  }

  /** Creates a record to append, without a key, whose value is this text in UTF-8. */
  public static CommitLogRecord of(String text) {
    return of(null, text.getBytes(UTF_8));
  }

  /** Returns a copy with a further header, whose value is this text in UTF-8. */
  public CommitLogRecord withHeader(String name, String text) {
    var added = new ArrayList<>(headers);
    added.add(new Header(name, text.getBytes(UTF_8)));
    return new CommitLogRecord(offset, key, value, added, timestamp);
  }

  /** Returns the value as UTF-8 text; empty if there is none. Malformed bytes become U+FFFD. */
  public String text() {
    return textOf(value);
  }

  /** Returns the last header of a name as UTF-8 text. */
  public Optional<String> header(String name) {
    return headers.reversed().stream()
        .filter(each -> each.name.equals(name))
        .findFirst()
        .map(each -> textOf(each.value));
  }

  private static String textOf(byte @Nullable [] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CommitLogRecord that
        && offset == that.offset
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value)
        && headers.equals(that.headers)
        && timestamp == that.timestamp;
  }

  @Override
  public int hashCode() {
    return Objects.hash(offset, Arrays.hashCode(key), Arrays.hashCode(value), headers, timestamp);
  }

  @Override
  public String toString() {
    return "record " + offset + " of " + (value == null ? 0 : value.length) + " bytes";
  }
}
