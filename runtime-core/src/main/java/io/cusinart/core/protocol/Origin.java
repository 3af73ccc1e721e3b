package io.cusinart.core.protocol;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.ContextHeaders;
import io.cusinart.core.protocol.context.StateHeader;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import java.util.List;
import java.util.Map;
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
 * @param headers the context of the submitting thread
 * @param exceptions the exception classes that the submitter accepts as objects
 */
public record Origin(
    long program,
    long build,
    boolean output,
    @Nullable TaskId parent,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Payload inputs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean recomputation,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> headers,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> exceptions) {

  /** The origin of a task that a worker's own program has submitted. It is not sent. */
  public static final Origin NONE = new Origin(0, 0, false, null);

  /** Replaces the components that a message omits by empty ones. */
  public Origin {
    headers = Map.copyOf(requireNonNullElse(headers, Map.of()));
    exceptions = List.copyOf(requireNonNullElse(exceptions, List.of()));
  }

  /** Creates an origin without headers and exception classes. */
  public Origin(
      long program,
      long build,
      boolean output,
      @Nullable TaskId parent,
      @Nullable Payload inputs,
      boolean recomputation) {
    this(program, build, output, parent, inputs, recomputation, Map.of(), List.of());
  }

  /** Creates the origin of a task that is unrelated to shared results. */
  public Origin(long program, long build, boolean output, @Nullable TaskId parent) {
    this(program, build, output, parent, null, false);
  }

  /** Returns a copy with the locations of an attempt's inputs. */
  public Origin withInputs(Payload locations) {
    return new Origin(
        program, build, output, parent, locations, recomputation, headers, exceptions);
  }

  /** Returns this origin with the stamp of another build. */
  public Origin withBuild(long stamp) {
    return new Origin(program, stamp, output, parent, inputs, recomputation, headers, exceptions);
  }

  /** Returns the origin of a task that computes the result of this one again. */
  public Origin asRecomputation() {
    return new Origin(program, build, output, parent, inputs, true, headers, exceptions);
  }

  /** Returns a copy with these headers. */
  public Origin withHeaders(Map<String, String> other) {
    return new Origin(program, build, output, parent, inputs, recomputation, other, exceptions);
  }

  /** Returns the origin, or null for none, of a task that must also see these writes. */
  public static @Nullable Origin withWrites(@Nullable Origin origin, StateToken writes) {
    if (writes.isEmpty()) {
      return origin;
    }
    Origin base = requireNonNullElse(origin, NONE);
    return base.withHeaders(StateHeader.add(base.headers, writes));
  }

  /** Returns a copy with these exception classes. */
  public Origin withExceptions(List<String> other) {
    return new Origin(program, build, output, parent, inputs, recomputation, headers, other);
  }

  /** Returns the incarnation of the program, given the id of the task that has this origin. */
  public long programOf(TaskId task) {
    return program == 0 ? task.submitter() : program;
  }

  /** Returns the origin of the tasks that a task with this origin submits. */
  public Origin below(TaskId task) {
    return new Origin(
        build == 0 ? 0 : programOf(task),
        build,
        output,
        task,
        null,
        false,
        ContextHeaders.inherited(headers),
        exceptions);
  }
}
