package io.cusinart.files.internal.text;

import io.cusinart.files.Split;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Builds the bytes of objects, and reads them in splits. */
final class Texts {

  private Texts() {}

  /** Returns what all splits of the object {@code b/k} yield, in their order. */
  static <T> List<T> read(byte[] object, int splitBytes, Function<SplitText, Stream<T>> reader) {
    var all = new ArrayList<T>();
    for (long offset = 0; offset < object.length; offset += splitBytes) {
      long length = Math.min(splitBytes, object.length - offset);
      var text =
          new SplitText(
              range ->
                  new ByteArrayInputStream(
                      object, (int) range.offset(), (int) Math.min(range.length(), object.length)),
              new Split("b", "k", 1, offset, length, List.of()),
              _ -> {});
      try (Stream<T> items = reader.apply(text)) {
        items.forEach(all::add);
      }
    }
    return all;
  }

  static byte[] gzip(byte[] content) {
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      gzip.write(content);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  static byte[] join(byte[]... parts) {
    var bytes = new ByteArrayOutputStream();
    Stream.of(parts).forEach(bytes::writeBytes);
    return bytes.toByteArray();
  }
}
