package io.cusinart.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The program and the task on whose behalf a task runs. Nested tasks inherit the program.
 * Immutable.
 *
 * @param program incarnation of the client that runs the program; 0 if that is the submitter
 * @param build stamp of the program's class path; 0 if a worker is the program
 * @param output true if the program wants the lines that the task prints
 * @param parent the task or batch whose body has submitted this one, if any
 * @param inputs the locations of the shared results that this attempt depends on, if any
 * @param recomputation true if the task computes a lost shared result again
 */
public record Origin(
    long program,
    long build,
    boolean output,
    @Nullable TaskId parent,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Payload inputs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean recomputation) {

  /** The origin of a task that a worker's own program has submitted. It is not sent. */
  public static final Origin NONE = new Origin(0, 0, false, null);

  /** Creates the origin of a task that is unrelated to shared results. */
  public Origin(long program, long build, boolean output, @Nullable TaskId parent) {
    this(program, build, output, parent, null, false);
  }

  /** Returns a copy with the locations of an attempt's inputs. */
  public Origin withInputs(Payload locations) {
    return new Origin(program, build, output, parent, locations, recomputation);
  }

  /** Returns the origin of a task that computes the result of this one again. */
  public Origin asRecomputation() {
    return new Origin(program, build, output, parent, inputs, true);
  }

  /** Returns the incarnation of the program, given the id of the task that has this origin. */
  public long programOf(TaskId task) {
    return program == 0 ? task.submitter() : program;
  }

  /** Returns the origin of the tasks that a task with this origin submits. */
  public Origin below(TaskId task) {
    return new Origin(build == 0 ? 0 : programOf(task), build, output, task);
  }
}
