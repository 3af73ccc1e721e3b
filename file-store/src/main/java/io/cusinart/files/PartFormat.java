package io.cusinart.files;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
      CsvWriter table = CsvWriter.builder().quoteStrategy(new Unambiguous()).build(text);
      var first = new AtomicBoolean(true);
      Consumer<List<String>> writeRow =
          row -> {
            // In the first line, such a field would be read as the declaration of a separator.
            if (first.getAndSet(false) && row.getFirst().startsWith("sep=")) {
              table.writeRecord(List.of());
            }
            table.writeRecord(row);
          };
      if (!header.isEmpty()) {
        writeRow.accept(header);
      }
      rows.forEachOrdered(row -> writeRow.accept(checked(requirePresent(row, "record"))));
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

  /**
   * Also quotes the fields that a reader could take for something else: an empty line, a byte order
   * mark, or a hint at another separator.
   */
  final class Unambiguous implements QuoteStrategy {
    @Override
    public boolean quoteEmpty(int line, int field) {
      return field == 0;
    }

    @Override
    public boolean quoteValue(int line, int field, String value) {
      return (field == 0 && (value.isBlank() || value.charAt(0) == '\uFEFF'))
          || value.chars().anyMatch(each -> each == ';' || each == '\t' || each == '|');
    }
  }
}
