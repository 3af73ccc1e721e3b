package io.cusinart.core.protocol;

import io.cusinart.api.TaskId;
import org.jspecify.annotations.Nullable;

/**
 * The program and the task on whose behalf a task runs. Nested tasks inherit it. Immutable.
 *
 * @param program incarnation of the client that runs the program; 0 if that is the submitter
 * @param build stamp of the program's class path; 0 if a worker is the program
 * @param output true if the program wants the lines that the task prints
 * @param parent the task or batch whose body has submitted this one, if any
 */
public record Origin(long program, long build, boolean output, @Nullable TaskId parent) {
  /** The origin of a task that a worker's own program has submitted. It is not sent. */
  public static final Origin NONE = new Origin(0, 0, false, null);

  /** Returns the incarnation of the program, given the id of the task that has this origin. */
  public long programOf(TaskId task) {
    return program == 0 ? task.submitter() : program;
  }

  /** Returns the origin of the tasks that a task with this origin submits. */
  public Origin below(TaskId task) {
    return new Origin(build == 0 ? 0 : programOf(task), build, output, task);
  }
}
