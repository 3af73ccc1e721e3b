package io.cusinart.files.internal.text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A record as it was parsed, before it is compared with the rest of its table. Immutable.
 *
 * @param line the number of its first line
 * @param firstLine the text of that line
 * @param laterLines the further lines, with their line breaks
 * @param quoted the values of those fields that were enclosed in quotes
 * @param defect what has stopped the parser before the end of the record
 */
record CsvRow(
    long line,
    String firstLine,
    String laterLines,
    List<String> fields,
    List<String> quoted,
    Optional<String> defect) {

  boolean spansLines() {
    return !laterLines.isEmpty();
  }

  /** Returns the text of its lines, without the blank ones. */
  Stream<String> lines() {
    return Stream.concat(Stream.of(firstLine), laterLines.lines())
        .filter(each -> !CsvInput.isBlank(each));
  }

  long lastLine() {
    return line + laterLines.lines().count();
  }
}
