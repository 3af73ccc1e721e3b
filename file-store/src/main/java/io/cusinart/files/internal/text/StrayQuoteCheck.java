package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Notices a table that is valid with quoting, but seems to be written without it. Two stray quotes
 * in such a table would merge all lines between them into one record. With tabs and {@code |},
 * whose exports often have no quoting, the table is refused; with other separators it gets one
 * warning. Not thread-safe.
 */
final class StrayQuoteCheck {

  private static final String REMEDY =
      "use CsvFormat.withoutQuotes if quotes are ordinary characters, or withQuotes if they enclose fields";

  private final String name;
  private final char separator;
  private final Consumer<String> warnings;
  private boolean warned;

  /** The first line with a quote in a field that is not enclosed; 0 if there was none. */
  private long bareQuoteLine;

  /** The first line whose enclosing quotes may as well be part of the fields; 0 for none. */
  private long needlessQuoteLine;

  StrayQuoteCheck(String name, char separator, Consumer<String> warnings) {
    this.warnings = warnings;
    this.name = name;
    this.separator = separator;
  }

  private static boolean isOftenUnquoted(char separator) {
    return separator == '\t' || separator == '|';
  }

  /** Tests whether the rest of the table can cause neither a warning nor a refusal. */
  private boolean isSettled() {
    return warned && !isOftenUnquoted(separator);
  }

  /** Returns 0 once the line no longer matters, so that the rest of the table is still divided. */
  long bareQuoteLine() {
    return isSettled() ? 0 : bareQuoteLine;
  }

  long needlessQuoteLine() {
    return needlessQuoteLine;
  }

  /** Tests whether a record with needless quotes, and no other ones, would still be noted. */
  boolean awaitsNeedlessQuote() {
    return separator != ',' && needlessQuoteLine == 0 && !isSettled();
  }

  /** Takes over what another reader has noted before a position. */
  void resume(CsvPosition start) {
    bareQuoteLine = start.bareQuoteLine();
    needlessQuoteLine = start.needlessQuoteLine();
  }

  /** Checks the first record, whose stray quotes may have hidden the separator or some columns. */
  void checkFirst(CsvRow row, boolean separatorKnown, Supplier<List<CsvRow>> below) {
    String candidates = separatorKnown ? String.valueOf(separator) : CsvInput.SEPARATORS;
    for (int i = 0; i < candidates.length(); i++) {
      char each = candidates.charAt(i);
      int width = CsvInput.countFields(row.firstLine(), each);
      if (width > 1 && looksMerged(row, each, width)) {
        boolean separates = separatorKnown || hidesSeparator(row, each, below.get());
        report(describeMerged(row), separates && isOftenUnquoted(each));
      }
    }
    checkValid(row);
  }

  /**
   * Tells a hidden separator from a character in the quoted values of a single column. A lone value
   * is accepted only with CRLF, as {@link CsvOutput} writes it.
   */
  private static boolean hidesSeparator(CsvRow first, char separator, List<CsvRow> below) {
    return below.isEmpty()
        ? !first.laterLines().endsWith("\r\n")
        : below.stream()
            .anyMatch(row -> row.quoted().isEmpty() && row.firstLine().indexOf(separator) >= 0);
  }

  /** Checks a record that has the right number of fields. */
  void checkValid(CsvRow row) {
    if (isSettled()) {
      return;
    }
    if (looksMerged(row, separator, row.fields().size())) {
      report(describeMerged(row), isOftenUnquoted(separator) && !isIndentedText(row));
    } else if (separator != ',' && !row.spansLines() && row.firstLine().indexOf('"') >= 0) {
      checkConsistent(row);
    }
  }

  /** Checks a record with a wrong number of fields, which must not take valid lines with it. */
  void checkInvalid(CsvRow row, int width) {
    if (row.lines().skip(1).anyMatch(each -> CsvInput.countFields(each, separator) == width)) {
      report(describeMerged(row), true);
    }
  }

  /**
   * Tests whether several lines of a record would be records of their own without quoting. Commas
   * are the standard and common in text, so for them the evidence must be stronger.
   */
  private static boolean looksMerged(CsvRow row, char separator, int width) {
    if (!row.spansLines()
        || (separator == ',' && CsvInput.countFields(row.firstLine(), ',') != width)) {
      return false;
    }
    long records =
        row.lines().filter(each -> CsvInput.countFields(each, separator) == width).count();
    return separator == ','
        ? records == row.lines().count()
            && row.quoted().stream().anyMatch(StrayQuoteCheck::looksLikeFields)
        : records > 1;
  }

  /** Tests whether the tabs that begin the later lines are indentation, as in a stack trace. */
  private boolean isIndentedText(CsvRow row) {
    int width = row.fields().size();
    return separator == '\t'
        && !row.firstLine().startsWith("\t")
        && row.lines()
            .skip(1)
            .allMatch(each -> each.startsWith("\t") || CsvInput.countFields(each, '\t') != width);
  }

  /** Tests for several commas, of which most are not followed by a space as in a sentence. */
  private static boolean looksLikeFields(String value) {
    int commas = CsvInput.countFields(value, ',') - 1;
    int beforeSpace = value.length() - value.replace(", ", ",").length();
    return commas > 1 && 2 * beforeSpace < commas;
  }

  /** A program that encloses fields in quotes also encloses each field that contains one. */
  private void checkConsistent(CsvRow row) {
    if (bareQuoteLine == 0 && countWithQuote(row.fields()) > countWithQuote(row.quoted())) {
      bareQuoteLine = row.line();
    }
    if (needlessQuoteLine == 0
        && !row.quoted().isEmpty()
        && CsvInput.countFields(row.firstLine(), separator) == row.fields().size()) {
      needlessQuoteLine = row.line();
    }
    if (bareQuoteLine > 0 && needlessQuoteLine > 0) {
      report(
          "line %s of %s has a field in quotes, but line %s has a quote in a field without them"
              .formatted(needlessQuoteLine, name, bareQuoteLine),
          isOftenUnquoted(separator));
    }
  }

  private static long countWithQuote(List<String> values) {
    return values.stream().filter(each -> each.indexOf('"') >= 0).count();
  }

  private String describeMerged(CsvRow row) {
    return "line %s of %s has a quote that is closed in line %s, but these lines look like separate records"
        .formatted(row.line(), name, row.lastLine());
  }

  private void report(String sign, boolean refuse) {
    if (refuse) {
      throw new RuntimeFailure.Invalid(sign + "; " + REMEDY);
    } else if (!warned) {
      warned = true;
      warnings.accept(sign + "; " + REMEDY);
    }
  }
}
