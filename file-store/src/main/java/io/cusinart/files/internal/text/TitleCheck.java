package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Notices a first record that may be a title or a comment. It is refused if another header
 * evidently follows it, and otherwise causes a warning. Most titles are noticed without this check,
 * because the next record has another number of fields. Immutable.
 */
final class TitleCheck {

  /** The number of records below the first among which the real table is looked for. */
  static final int MAX_CHECKED_RECORDS = 100;

  /** A beginning that is unlikely for a column such as {@code #id}, and for data. */
  private static final Pattern COMMENT = Pattern.compile("##|(?:#|//|--) +\\S");

  private final String name;
  private final CsvRow first;
  private final boolean header;
  private final boolean separatorKnown;

  TitleCheck(String name, CsvRow first, boolean header, boolean separatorKnown) {
    this.name = name;
    this.first = first;
    this.header = header;
    this.separatorKnown = separatorKnown;
  }

  /** Tests whether a record that begins with this field, without quotes, looks like a comment. */
  static boolean beginsLikeComment(String field) {
    return COMMENT.matcher(field.strip()).lookingAt();
  }

  /**
   * Returns the warning for a possible title.
   *
   * @param next returns the next records; it is not called for an ordinary first record
   * @throws RuntimeFailure.Invalid for an evident title
   */
  Optional<String> checkFirst(Supplier<List<CsvRow>> next) {
    boolean comment = looksLikeComment(first);
    boolean padded = header && first.fields().stream().skip(1).anyMatch(String::isBlank);
    if (!comment && !padded && separatorKnown) {
      return Optional.empty();
    }
    List<CsvRow> below = next.get();
    Optional<String> ofComment = comment ? Optional.of(checkComment(below)) : Optional.empty();
    Optional<String> ofTitle =
        padded
            ? checkUnnamedColumns(below)
            : separatorKnown ? Optional.empty() : checkOneColumn(below);
    return ofComment.or(() -> ofTitle);
  }

  private boolean looksLikeComment(CsvRow row) {
    String field = row.fields().getFirst().strip();
    boolean isSentence = field.contains(" ") || row.fields().size() == 1;
    return !row.firstLine().startsWith("\"")
        && (beginsLikeComment(field) || (header && field.startsWith("#") && isSentence));
  }

  private String checkComment(List<CsvRow> below) {
    char mark = first.fields().getFirst().strip().charAt(0);
    if (isEvidentComment(below.stream().dropWhile(this::looksLikeComment).toList())) {
      throw new RuntimeFailure.Invalid(
          "line %s of %s looks like a comment; use CsvFormat.withComments('%s') or withSkippedLines, or withoutTitleCheck if it belongs to the table"
              .formatted(first.line(), name, mark));
    }
    return describeDoubt("a comment", "withComments('%s')".formatted(mark));
  }

  private boolean isEvidentComment(List<CsvRow> table) {
    if (table.isEmpty() || first.firstLine().startsWith("# of ")) {
      return false;
    }
    Stream<CsvRow> fromNames =
        header ? table.stream() : Stream.concat(Stream.of(first), table.stream());
    return table.getFirst().fields().size() != first.fields().size()
        || (!separatorKnown && hasHiddenHeader(table))
        || HeaderCandidate.of(fromNames.map(CsvRow::fields).toList()).namesNumbers(_ -> true);
  }

  private Optional<String> checkUnnamedColumns(List<CsvRow> below) {
    List<String> names = first.fields();
    List<CsvRow> table =
        below.stream()
            .filter(row -> row.fields().size() == names.size())
            .dropWhile(row -> !fillsUnnamedColumns(row.fields()))
            .toList();
    if (table.isEmpty() || hasQuotedBlankNames(table.getFirst())) {
      return Optional.empty();
    }
    var candidate = HeaderCandidate.of(table.stream().map(CsvRow::fields).toList());
    boolean oneCell = names.stream().skip(1).allMatch(String::isBlank);
    // A second table beside the first one does not make the first one's header a title.
    boolean followsTitle =
        HeaderCandidate.withoutBlanks(names).size() <= 1
            || below.stream()
                .takeWhile(row -> row.line() < table.getFirst().line())
                .allMatch(row -> HeaderCandidate.withoutBlanks(row.fields()).size() <= 1);
    return judgeTitle(
        "line %s has values in columns that it does not name".formatted(table.getFirst().line()),
        followsTitle
            && candidate.headsSeveralColumns()
            && ((oneCell && candidate.hasNames(3))
                || candidate.namesNumbers(column -> oneCell || names.get(column).isBlank())));
  }

  /** {@link CsvOutput} marks blank names with quotes, unlike a program that quotes every field. */
  private boolean hasQuotedBlankNames(CsvRow later) {
    return first.quoted().stream().filter(String::isBlank).count()
            == first.fields().stream().filter(String::isBlank).count()
        && later.quoted().stream()
            .noneMatch(
                each -> !each.isEmpty() && each.chars().allMatch(Character::isLetterOrDigit));
  }

  private Optional<String> checkOneColumn(List<CsvRow> below) {
    for (int i = 1; i < below.size(); i++) {
      CsvRow previous = below.get(i - 1);
      CsvRow row = below.get(i);
      if (CsvInput.SEPARATORS
          .chars()
          .anyMatch(each -> continuesTable(previous, row, (char) each))) {
        return judgeTitle(
            "it has no separator, and line %s has".formatted(row.line()), hasHiddenHeader(below));
      }
    }
    return Optional.empty();
  }

  /**
   * Tests whether the values of a single column are a table with a header and another separator.
   */
  private static boolean hasHiddenHeader(List<CsvRow> rows) {
    return CsvInput.SEPARATORS.chars().anyMatch(each -> hasHiddenHeader(rows, (char) each));
  }

  private static boolean hasHiddenHeader(List<CsvRow> rows, char separator) {
    Pattern between = Pattern.compile(String.valueOf(separator), Pattern.LITERAL);
    List<List<String>> table =
        rows.stream()
            .map(row -> List.of(between.split(unquotedLine(row), -1)))
            .dropWhile(fields -> fields.size() == 1)
            .toList();
    var candidate = HeaderCandidate.of(table);
    // Lists within a value are seldom written with tabs. The last line may be a footer.
    return candidate.below().size() >= Math.max(1, table.size() - 2)
        && (candidate.namesNumbers(_ -> true) || (separator == '\t' && candidate.hasNames(2)));
  }

  /** Checks at the end that a title has not made the records of the table invalid. */
  void checkSkipped(long skipped, long records) {
    if (skipped > 2 * records + 1) {
      throw new RuntimeFailure.Invalid(
          "%s of the %s records below line %s of %s do not fit it; use CsvFormat.withSkippedLines if it is a title, withoutQuotes if quotes are ordinary characters, or withoutTitleCheck to skip them"
              .formatted(skipped, skipped + records, first.line(), name));
    }
  }

  /**
   * Recognizes a title that a spreadsheet has padded with empty fields. The first column does not
   * count, because an index has no name.
   */
  private boolean fillsUnnamedColumns(List<String> fields) {
    List<String> names = first.fields();
    long filled =
        IntStream.range(1, names.size())
            .filter(column -> names.get(column).isBlank() && !fields.get(column).isBlank())
            .count();
    return filled > 1 || (filled == 1 && names.stream().skip(1).allMatch(String::isBlank));
  }

  private static boolean continuesTable(CsvRow previous, CsvRow row, char separator) {
    int width = CsvInput.countFields(unquotedLine(row), separator);
    return width > 1 && width == CsvInput.countFields(unquotedLine(previous), separator);
  }

  /** Returns the line of a record with one field and no quotes; otherwise an empty one. */
  private static String unquotedLine(CsvRow row) {
    return row.quoted().isEmpty() && row.fields().size() == 1 ? row.firstLine() : "";
  }

  private Optional<String> judgeTitle(String sign, boolean evident) {
    if (evident) {
      throw new RuntimeFailure.Invalid(
          "line %s of %s looks like a title, because %s; use CsvFormat.withSkippedLines or withComments, or withoutTitleCheck if it belongs to the table"
              .formatted(first.line(), name, sign));
    }
    return Optional.of(describeDoubt("a title, because " + sign, "withSkippedLines"));
  }

  private String describeDoubt(String alternative, String option) {
    return "line %s of %s is read as %s, but could be %s; use CsvFormat.withoutTitleCheck if it belongs to the table, or %s if it does not"
        .formatted(first.line(), name, header ? "the header" : "a record", alternative, option);
  }
}
