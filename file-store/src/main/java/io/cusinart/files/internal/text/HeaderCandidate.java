package io.cusinart.files.internal.text;

import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A record that would be the header if the lines above it were a title. Immutable.
 *
 * @param below the next records that have as many fields
 */
record HeaderCandidate(List<String> fields, List<List<String>> below) {

  /** The beginning of a number, an amount or a date. */
  private static final Pattern NUMBER = Pattern.compile("[-+.(<>~\\p{Sc} ]*+\\d");

  private static final Pattern YEAR = Pattern.compile("(?:19|20)\\d\\d");

  /** The text of a missing or special value in a column of numbers. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("(?i)[-+?.#\\\\ ]*+(?:n/?a|nan|null|none|unknown|inf|infinity)? *|\\\\N");

  /** Takes the first of some records as the candidate. */
  static HeaderCandidate of(List<List<String>> records) {
    List<String> first = records.isEmpty() ? List.of() : records.getFirst();
    return new HeaderCandidate(
        first, records.stream().skip(1).filter(each -> each.size() == first.size()).toList());
  }

  static List<String> withoutBlanks(List<String> fields) {
    return fields.stream().filter(each -> !each.isBlank()).toList();
  }

  /** Tests for at least this number of distinct names, and nothing else. A year may follow one. */
  boolean hasNames(int min) {
    List<String> names = withoutBlanks(fields);
    return names.size() >= min
        && Set.copyOf(names).size() == names.size()
        && isWord(names.getFirst())
        && names.stream().allMatch(each -> isWord(each) || YEAR.matcher(each).matches());
  }

  /** Tests whether it has names, and one of these columns has only numbers below a word. */
  boolean namesNumbers(IntPredicate columns) {
    return hasNames(Math.max(1, fields.size() - (fields.indexOf("") == 0 ? 1 : 0)))
        && IntStream.range(0, fields.size())
            .filter(columns)
            .anyMatch(column ->
                isWord(fields.get(column))
                    && below.stream().anyMatch(each -> isNumber(each.get(column)))
                    && below.stream().noneMatch(each -> isWord(each.get(column))));
  }

  /** Tests whether at least half of the records below it have several values. */
  boolean headsSeveralColumns() {
    return 2 * below.stream().filter(each -> withoutBlanks(each).size() > 1).count()
        >= below.size();
  }

  private static boolean isNumber(String field) {
    return NUMBER.matcher(field).lookingAt();
  }

  private static boolean isWord(String field) {
    return !isNumber(field) && !PLACEHOLDER.matcher(field).matches();
  }
}
