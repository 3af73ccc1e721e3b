package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.text.CsvOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text as which the elements of a dataset are written. Immutable.
 *
 * @param <T> type of the elements
 */
sealed interface PartFormat<T> {

  /** Writes the elements, without closing the writer. */
  void write(Stream<T> elements, Writer text) throws IOException;

  private static <E> E requirePresent(@Nullable E value, String what) {
    if (value == null) {
      throw new RuntimeFailure.Invalid(
          "a %s to be written is null; filter it out, or replace it".formatted(what));
    }
    return value;
  }

  /** Lines that end with a line feed. */
  record Lines() implements PartFormat<String> {
    @Override
    public void write(Stream<String> lines, Writer text) {
      lines.forEachOrdered(line -> {
        try {
          text.append(requirePresent(line, "line")).append('\n');
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      });
    }
  }

  /** A table whose fields are quoted where {@link ObjectStore#records} needs it. */
  record Csv(List<String> header) implements PartFormat<List<String>> {
    @Override
    public void write(Stream<List<String>> rows, Writer text) throws IOException {
      var table = new CsvOutput(text, header);
      rows.forEachOrdered(row -> table.write(checked(requirePresent(row, "record"))));
      table.flush();
    }

    private List<String> checked(List<String> row) {
      if (row.isEmpty() || (!header.isEmpty() && row.size() != header.size())) {
        throw new RuntimeFailure.Invalid(
            "a record to be written has %s fields, but needs %s"
                .formatted(
                    row.size(),
                    header.isEmpty() ? "at least one" : header.size() + " like the header"));
      }
      row.forEach(field -> requirePresent(field, "field"));
      return row;
    }
  }
}
