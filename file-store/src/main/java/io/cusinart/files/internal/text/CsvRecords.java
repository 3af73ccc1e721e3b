package io.cusinart.files.internal.text;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.CsvOptions;
import io.cusinart.files.CsvRecord;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;

/** The records of a CSV table (RFC 4180), which FastCSV parses. Not thread-safe. */
final class CsvRecords extends Spliterators.AbstractSpliterator<CsvRecord> {

  private static final int MAX_FIELDS = 65_536;
  private static final int MAX_RECORD_CHARS = SplitLines.MAX_LINE_BYTES;

  private final String name;
  private final Iterator<de.siegmar.fastcsv.reader.CsvRecord> rows;
  private final List<String> header;

  /** The first record, whose number of fields all others must have. */
  private Optional<CsvRecord> first = Optional.empty();

  /** Reads the header of a table, whose name is for messages. */
  CsvRecords(Spliterator<SplitLines.Line> lines, String name, CsvOptions options) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.name = name;
    var input = new CsvInput(Spliterators.iterator(lines), options.skippedLines());
    char separator =
        options.separator().or(input::findSeparator).orElseThrow(() -> ambiguous(name, input));
    CsvRecordHandler handler =
        CsvRecordHandler.builder()
            .maxFields(MAX_FIELDS)
            .maxFieldSize(MAX_RECORD_CHARS)
            .maxRecordSize(MAX_RECORD_CHARS)
            .build();
    this.rows =
        CsvReader.builder()
            .fieldSeparator(separator)
            .skipEmptyLines(true)
            .allowUnclosedQuote(false)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .build(handler, input)
            .iterator();
    Optional<CsvRecord> names = options.header() ? readRecord(List.of()) : Optional.empty();
    this.header =
        List.copyOf(
            names.stream().flatMap(each -> each.fields().stream()).map(String::strip).toList());
  }

  private static RuntimeFailure ambiguous(String name, CsvInput input) {
    return new RuntimeFailure.Invalid(
        "the first record of %s has the separators [%s]; choose one with CsvOptions.withSeparator"
            .formatted(name, String.join(" ", input.separators().split("")).replace("\t", "tab")));
  }

  @Override
  public boolean tryAdvance(Consumer<? super CsvRecord> action) {
    Optional<CsvRecord> next = readRecord(header);
    next.ifPresent(action);
    return next.isPresent();
  }

  private Optional<CsvRecord> readRecord(List<String> names) {
    try {
      while (rows.hasNext()) {
        var row = rows.next();
        List<String> fields = row.getFields();
        int expected = first.map(each -> each.fields().size()).orElse(fields.size());
        if (fields.size() == expected) {
          var found = Optional.of(new CsvRecord(names, fields, row.getStartingLineNumber()));
          first = first.or(() -> found);
          return found;
        } else if (fields.size() > 1 || !CsvInput.isBlank(fields.getFirst())) {
          throw new RuntimeFailure.Invalid(
              "line %s of %s has %s fields, but line %s has %s; correct it, or name the separator or the lines before the table in CsvOptions"
                  .formatted(
                      row.getStartingLineNumber(),
                      name,
                      fields.size(),
                      first.orElseThrow().line(),
                      expected));
        }
      }
      return Optional.empty();
    } catch (CsvParseException failed) {
      throw unwrap(failed);
    }
  }

  /** The parser wraps its own errors, and those of the store, in one without details. */
  private RuntimeException unwrap(CsvParseException failed) {
    return switch (failed.getCause()) {
      case CsvParseException inner -> unwrap(inner);
      case RuntimeException ofStore -> ofStore;
      case Error fatal -> throw fatal;
      case null, default ->
          new RuntimeFailure.Invalid(
              "%s is not valid CSV: %s; correct it, or read it with lines"
                  .formatted(name, HealthIssue.oneLine(String.valueOf(failed.getMessage()), 300)));
    };
  }
}
