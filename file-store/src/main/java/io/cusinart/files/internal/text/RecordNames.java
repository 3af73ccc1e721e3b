package io.cusinart.files.internal.text;

import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.InputNames;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.Split;

/** Names the records of a CSV table in the failures of a dataset. Stateless. */
public record RecordNames() implements InputNames<Split, CsvRecord> {

  @Override
  public String nameSource(Split split) {
    return SplitText.nameOf(split);
  }

  @Override
  public String nameElement(Split split, long number, CsvRecord record, TaskContext task) {
    return "line %s of %s".formatted(record.line(), SplitText.nameOf(split));
  }
}
