package io.cusinart.files.internal.text;

import io.cusinart.dataflow.internal.InputNames;
import io.cusinart.files.Split;

/** Names the lines of a split in the failures of a dataset. Stateless. */
public record LineNames() implements InputNames<Split, String> {

  @Override
  public String nameSource(Split split) {
    return SplitText.nameOf(split) + (split.offset() == 0 ? "" : " from byte " + split.offset());
  }

  /** A later split does not know how many lines precede it. */
  @Override
  public String nameElement(Split split, long number, String line) {
    return split.offset() == 0
        ? "line %s of %s".formatted(number, SplitText.nameOf(split))
        : "line %s of those that begin at or after byte %s of %s"
            .formatted(number, split.offset(), SplitText.nameOf(split));
  }
}
