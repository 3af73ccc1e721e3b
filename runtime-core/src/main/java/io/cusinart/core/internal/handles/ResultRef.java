package io.cusinart.core.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;

/**
 * A shared result, or one of its parts. Immutable.
 *
 * @param result the first run of the task that computes the result
 * @param part the index of a part, or {@link #WHOLE}
 */
public record ResultRef(TaskId result, int part) {

  /** Stands for the result with all its parts. */
  public static final int WHOLE = -1;

  /** Returns the failure of a use after the handle was closed. */
  public static RuntimeFailure.Invalid closed(TaskId result) {
    return new RuntimeFailure.Invalid(
        "the shared result %s was closed; close it after submitting the tasks that use it"
            .formatted(result));
  }

  /** Returns the failure of reading this from a result with that many parts, or 0 for none. */
  public RuntimeFailure.Invalid mismatch(int partCount) {
    if (partCount == 0) {
      return new RuntimeFailure.Invalid(
          "the shared result %s has no parts; call get(), or return Parts from its computation"
              .formatted(result));
    }
    return new RuntimeFailure.Invalid(
        "the shared result %s has the parts 0 to %s%s; read one of them with part(index).get()"
            .formatted(result, partCount - 1, part == WHOLE ? "" : ", but not " + part));
  }
}
