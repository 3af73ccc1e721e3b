package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.InputNames;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.Split;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the lines of a split in the failures of a dataset. Stateless. */
public record LineNames() implements InputNames<Split, String> {

  /** A failure is not delayed for longer than it takes to read this much. */
  private static final long MAX_COUNTED_BYTES = 1L << 30;

  @Override
  public String nameSource(Split split) {
    return SplitText.nameOf(split) + (split.offset() == 0 ? "" : " from byte " + split.offset());
  }

  @Override
  public String nameElement(Split split, long number, String line, TaskContext task) {
    String name = SplitText.nameOf(split);
    return countLinesBefore(split, task)
        .map(before -> "line %s of %s".formatted(before + number, name))
        .orElseGet(() ->
            "line %s of those that begin at or after byte %s of %s"
                .formatted(number, split.offset(), name));
  }

  private static Optional<Long> countLinesBefore(Split split, TaskContext task) {
    if (split.offset() == 0) {
      return Optional.of(0L);
    } else if (split.offset() > MAX_COUNTED_BYTES || task.cancelled()) {
      return Optional.empty();
    }
    var before =
        new Split(split.bucket(), split.key(), split.version(), 0, split.offset(), split.holders());
    // Later splits have lines only in charsets whose line breaks are those of ASCII.
    try (Stream<String> lines = task.service(ObjectStore.class).lines(before, ISO_8859_1)) {
      return Optional.of(lines.count());
    } catch (RuntimeFailure _) {
      return Optional.empty();
    }
  }
}
