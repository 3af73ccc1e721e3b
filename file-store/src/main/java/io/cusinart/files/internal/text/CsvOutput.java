package io.cusinart.files.internal.text;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;

/** Writes a table (RFC 4180) so that {@link CsvRecords} reads the same fields. Not thread-safe. */
public final class CsvOutput {

  private final Writer text;
  private final CsvWriter table;
  private boolean begun;

  /** Writes the header, unless it is empty. */
  public CsvOutput(Writer text, List<String> header) {
    this.text = text;
    this.table = CsvWriter.builder().quoteStrategy(new Unambiguous(false, false)).build(text);
    if (!header.isEmpty()) {
      writeFirst(header, true);
    }
  }

  /** Writes a record of at least one field. */
  public void write(List<String> fields) {
    if (begun) {
      table.writeRecord(fields);
    } else {
      writeFirst(fields, false);
    }
  }

  /** Passes all records on to the writer. */
  public void flush() throws IOException {
    table.flush();
  }

  private void writeFirst(List<String> fields, boolean header) {
    begun = true;
    try {
      // In the first line, such a record would declare a separator.
      if (fields.getFirst().startsWith("sep=")) {
        text.write("\r\n");
      }
      CsvWriter.builder()
          .quoteStrategy(new Unambiguous(true, header))
          .build(text)
          .writeRecord(fields)
          .flush();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Also quotes the fields that a reader could take for something else: an empty line, a byte order
   * mark, UTF-16, a hint at another separator, a comment, or the padding of a title.
   */
  private record Unambiguous(boolean first, boolean header) implements QuoteStrategy {
    @Override
    public boolean quoteEmpty(int line, int field) {
      return field == 0 || header;
    }

    @Override
    public boolean quoteValue(int line, int field, String value) {
      return (quoteEmpty(line, field) && value.isBlank())
          || (field == 0 && (value.charAt(0) == '\uFEFF' || (first && suggestsComment(value))))
          || value
              .chars()
              .anyMatch(each -> each == ';' || each == '\t' || each == '|' || each == 0);
    }

    private static boolean suggestsComment(String value) {
      return value.strip().startsWith("#") || TitleCheck.beginsLikeComment(value);
    }
  }
}
