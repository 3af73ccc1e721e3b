package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.IndexedNames;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.Split;
import io.cusinart.files.internal.text.CsvDialect.Quoting;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The valid records of a CSV table. The others are skipped or refused. Once the beginning of the
 * table has been checked, a {@link FieldScanner} takes the ordinary records, and the reader can
 * stop or resume at a {@link CsvPosition}. Not thread-safe.
 */
final class CsvRecords extends Spliterators.AbstractSpliterator<CsvRecord> {

  private static final Logger LOG = LoggerFactory.getLogger(CsvRecords.class);

  private static final String WITHOUT_QUOTES = "withoutQuotes if quotes are ordinary characters";

  /** A scan that has begun within a quoted field meets errors until that field ends. */
  private static final int MAX_SCAN_ERRORS = 10_000;

  private final String name;
  private final String bucket;
  private final Consumer<InputWarning> warnings;
  private final CsvDialect dialect;
  private final Charset charset;
  private final CsvInput input;
  private final char separator;
  private final boolean separatorKnown;
  private final Optional<StrayQuoteCheck> quoteCheck;
  private List<String> header;

  /** The first record, whose number of fields all others must have. */
  private Optional<CsvRow> first = Optional.empty();

  private Optional<TitleCheck> titleCheck = Optional.empty();
  private boolean pastBeginning;
  private @Nullable FieldScanner scanner;
  private long records;
  private long skipped;
  private long end = CsvRange.OPEN_END;
  private boolean logsSkipped = true;
  private boolean yieldsFields = true;

  /** Reads the header of the table that a split belongs to. */
  CsvRecords(SplitLines lines, Split split, CsvDialect dialect, Consumer<InputWarning> warnings) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.name = SplitText.nameOf(split);
    this.bucket = split.bucket();
    this.warnings = warnings;
    this.dialect = dialect;
    this.charset = lines.charset();
    this.input = new CsvInput(lines, dialect);
    Optional<Character> known = dialect.options().separator().or(this::findSeparator);
    this.separator = known.orElse(',');
    this.separatorKnown = known.isPresent();
    this.quoteCheck =
        dialect.quoting() == Quoting.CHECKED
            ? Optional.of(
                new StrayQuoteCheck(name, separator, text -> warn("quotes " + name, text)))
            : Optional.empty();
    Optional<CsvRow> names = dialect.options().header() ? readValidRow() : Optional.empty();
    this.header =
        IndexedNames.of(
            names.stream().flatMap(each -> each.fields().stream()).map(String::strip).toList());
  }

  private Optional<Character> findSeparator() {
    String found = input.separators();
    if (found.length() > 1) {
      throw new RuntimeFailure.Invalid(
          "line %s of %s has the separators [%s]; choose one with CsvFormat.withSeparator, or use withSkippedLines or withComments if the table begins later"
              .formatted(
                  input.lineNumber() + 1,
                  name,
                  String.join(" ", found.split("")).replace("\t", "tab")));
    }
    Optional<Character> only = found.isEmpty() ? Optional.empty() : Optional.of(found.charAt(0));
    if (only.isPresent() && only.equals(dialect.comment())) {
      throw new RuntimeFailure.Invalid(
          "the separator of %s is also the first character of comments; change CsvFormat.withComments or withSeparator"
              .formatted(name));
    }
    return only;
  }

  /** Gives the records a header that is smaller to store. */
  void encodeHeaderOnce() {
    header = header.isEmpty() ? header : new IndexedNames.EncodedOnce(header);
  }

  void logSkipped(boolean enabled) {
    logsSkipped = enabled;
  }

  /** Ends the records at the first {@link CsvPosition} whose offset is this or higher. */
  void stopAt(long offset) {
    end = offset;
  }

  /** Reads the first record without yielding or logging anything, and continues elsewhere. */
  void resume(SplitLines later, CsvPosition start) {
    logsSkipped = false;
    if (first.isEmpty()) {
      var _ = readValidRow();
    }
    input.continueWith(later, start.lines());
    records = start.records();
    skipped = start.skipped();
    quoteCheck.ifPresent(check -> check.resume(start));
    leaveBeginning();
  }

  /** Parses the rest of the records, which begins at {@code start}, without yielding them. */
  CsvScan scan(long start) {
    yieldsFields = false;
    updateScanner();
    for (int errors = 0; errors < MAX_SCAN_ERRORS; errors++) {
      try {
        while (skipOrdinary() != null || readValidRow().isPresent()) {
          // Only the counts are needed.
        }
        return new CsvScan(start, position(), errors == 0 && first.isPresent());
      } catch (RuntimeFailure.Invalid _) {
        if (!pastBeginning) {
          break;
        }
      }
    }
    return CsvScan.failed(start);
  }

  private CsvPosition position() {
    return new CsvPosition(
        input.position(),
        input.lineNumber(),
        records,
        skipped,
        quoteCheck.map(StrayQuoteCheck::bareQuoteLine).orElse(0L),
        quoteCheck.map(StrayQuoteCheck::needlessQuoteLine).orElse(0L));
  }

  private boolean isAtEnd() {
    return pastBeginning && input.position() >= end;
  }

  private void leaveBeginning() {
    pastBeginning = true;
    scanner =
        first
            .flatMap(row -> FieldScanner.of(dialect, charset, separator, row.fields().size()))
            .orElse(null);
    updateScanner();
  }

  private void updateScanner() {
    if (scanner != null && quoteCheck.filter(StrayQuoteCheck::awaitsNeedlessQuote).isEmpty()) {
      scanner.acceptNeedlessQuotes();
    }
    if (scanner != null && !yieldsFields) {
      scanner.ignoreFields();
    }
  }

  /** Returns the scanner if it has taken the next record. */
  private @Nullable FieldScanner skipOrdinary() {
    if (scanner == null || isAtEnd() || !input.skipOrdinary(scanner)) {
      return null;
    }
    records++;
    return scanner;
  }

  @Override
  public boolean tryAdvance(Consumer<? super CsvRecord> action) {
    FieldScanner taken = skipOrdinary();
    if (taken != null) {
      action.accept(new CsvRecord(header, input.copySkippedFields(taken), input.lineNumber()));
      return true;
    }
    Optional<CsvRow> next = readValidRow();
    next.ifPresent(row -> action.accept(new CsvRecord(header, row.fields(), row.line())));
    return next.isPresent();
  }

  private Optional<CsvRow> readValidRow() {
    while (!isAtEnd()) {
      Optional<SplitLines.Line> line = input.nextRecordStart();
      if (line.isEmpty()) {
        titleCheck.ifPresent(check -> check.checkSkipped(skipped, records));
        break;
      }
      CsvRow row = new CsvRowParser(line.get(), input, separator, dialect.hasQuotes()).parse();
      if (row.defect().isPresent()) {
        skipMalformed(row, row.defect().get());
      } else if (first.isEmpty()) {
        acceptFirst(row);
        return first;
      } else if (row.fields().size() == first.get().fields().size()) {
        acceptLater(row);
        return Optional.of(row);
      } else if (row.fields().size() > 1 || !CsvInput.isBlank(row.fields().getFirst())) {
        skipMismatched(row, first.get());
      }
    }
    return Optional.empty();
  }

  private void acceptFirst(CsvRow row) {
    first = Optional.of(row);
    quoteCheck.ifPresent(check -> check.checkFirst(row, separatorKnown, this::peekRows));
    if (dialect.titleCheck()) {
      var check = new TitleCheck(name, row, dialect.options().header(), separatorKnown);
      check.checkFirst(this::peekRows).ifPresent(text -> warn(topicOfTitle(), text));
      titleCheck = Optional.of(check);
    }
  }

  private List<CsvRow> peekRows() {
    return input.peekRows(separator, TitleCheck.MAX_CHECKED_RECORDS);
  }

  /**
   * The objects of one table have the same title, apart from dates, so they share this topic. Stray
   * quotes are in the rows, so each object is a topic of its own.
   */
  private String topicOfTitle() {
    List<String> fields = first.orElseThrow().fields();
    int columns =
        dialect.options().header()
            ? fields.toString().replaceAll("[0-9]", "").hashCode()
            : fields.size();
    return String.join(" ", "title", bucket, Integer.toHexString(columns));
  }

  private void warn(String topic, String text) {
    warnings.accept(new InputWarning(topic, "A CSV table may be misread: " + text));
  }

  private void acceptLater(CsvRow row) {
    records++;
    quoteCheck.ifPresent(check -> check.checkValid(row));
    updateScanner();
    // All nodes must agree on the first place at which a table can be divided.
    if (!pastBeginning && (titleCheck.isEmpty() || records == TitleCheck.MAX_CHECKED_RECORDS)) {
      leaveBeginning();
    }
  }

  /** The end of such a record is unknown, so all lines after its first one are read again. */
  private void skipMalformed(CsvRow row, String defect) {
    String problem = "line %s of %s has %s".formatted(row.line(), name, defect);
    if (first.isEmpty() && dialect.options().header()) {
      throw new RuntimeFailure.Invalid(
          "%s; correct it, or use CsvFormat.%s, or withSkippedLines or withComments if the table begins later"
              .formatted(problem, WITHOUT_QUOTES));
    }
    input.putBack(row.laterLines(), row.line() + 1);
    skip(problem, hasQuote(row) ? WITHOUT_QUOTES : "withSeparator if the separator is wrong");
  }

  private void skipMismatched(CsvRow row, CsvRow model) {
    int width = model.fields().size();
    if (skipped < dialect.maxSkipped()) {
      quoteCheck.ifPresent(check -> check.checkInvalid(row, width));
    }
    String lines =
        row.spansLines()
            ? "the record from line %s to line %s".formatted(row.line(), row.lastLine())
            : "line " + row.line();
    skip(
        "%s of %s has %s fields, but line %s has %s"
            .formatted(lines, name, row.fields().size(), model.line(), width),
        (hasQuote(row) || hasQuote(model) ? WITHOUT_QUOTES + ", " : "")
            + "withSkippedLines for a title, withComments, withSeparator");
  }

  private boolean hasQuote(CsvRow row) {
    return dialect.hasQuotes() && row.firstLine().indexOf('"') >= 0;
  }

  /** Logs an invalid record, or fails with the options that may make it valid. */
  private void skip(String problem, String options) {
    if (skipped == dialect.maxSkipped()) {
      throw new RuntimeFailure.Invalid(
          "%s; correct it, or use CsvFormat.%s, or withInvalidRecordsSkipped%s"
              .formatted(problem, options, skipped == 0 ? "" : " with more than " + skipped));
    }
    skipped++;
    if (logsSkipped) {
      LOG.warn("An invalid CSV record was skipped: {}", problem);
    }
  }
}
