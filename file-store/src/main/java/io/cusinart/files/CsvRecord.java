package io.cusinart.files;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ConstantList;
import io.cusinart.api.internal.DoubtfulKey;
import io.cusinart.api.internal.IndexedNames;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.text.RecordKeyWarning;
import java.util.List;

/**
 * A record of a CSV table. Immutable.
 *
 * <p>Equal rows in different lines are different records. A dataset therefore warns if a record is
 * a key; use its {@link #fields}. Only {@code Dataset.distinct} ignores the line.
 *
 * @param header the names of the columns, without surrounding spaces; empty if the table has none
 * @param fields the values, without their quotes and otherwise unchanged
 * @param line the line of the object in which the record begins, from 1
 */
@DoubtfulKey(position = "line", warning = RecordKeyWarning.class)
public record CsvRecord(List<String> header, List<String> fields, long line) {

  /** Copies the lists, and checks that a header has a name for each field. */
  public CsvRecord {
    header = ConstantList.copyOf(header);
    fields = ConstantList.copyOf(fields);
    if (!header.isEmpty() && header.size() != fields.size()) {
      throw new IllegalArgumentException(
          "the header has %s names for %s fields".formatted(header.size(), fields.size()));
    }
  }

  /** Returns the field at a position, from 0. */
  public String get(int index) {
    return fields.get(index);
  }

  /**
   * Returns the field of a column.
   *
   * @throws RuntimeFailure.Invalid unless exactly one column has this name
   */
  public String get(String column) {
    int index = IndexedNames.findUnique(header, requireNonNull(column, "column"));
    if (index < 0) {
      throw new RuntimeFailure.Invalid(
          "the header %s has %s column [%s]; check the name and the CsvFormat, or use a position"
              .formatted(
                  HealthIssue.oneLine(header.toString(), 300),
                  header.contains(column) ? "more than one" : "no",
                  HealthIssue.oneLine(column, 100)));
    }
    return fields.get(index);
  }
}
