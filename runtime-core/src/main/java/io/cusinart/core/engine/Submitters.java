package io.cusinart.core.engine;

import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import org.jspecify.annotations.Nullable;

/**
 * Selects the codecs and the origin of a task by its submitter, which is either the body of another
 * task or this node's program. Thread-safe.
 */
public final class Submitters {
  private record Program(TaskCodecs codecs, @Nullable Origin origin) {}

  private final TaskCodecs own;
  private volatile Program program;

  /** Creates the selector of a node whose tasks have no origin, as those of a worker. */
  public Submitters(UserObjectCodec codec) {
    this.own = new TaskCodecs(codec);
    this.program = new Program(own, null);
  }

  /** Sets the codec and the origin of the tasks that the program submits from now on. */
  public void setProgram(UserObjectCodec codec, Origin origin) {
    program = new Program(new TaskCodecs(codec), origin);
  }

  /** Returns the codecs of a body, or those of the program for null. */
  public TaskCodecs codecsOf(@Nullable CallingBody body) {
    if (body == null) {
      return program.codecs();
    }
    TaskScope.Build build = body.build();
    return build == null ? own : build.codecs();
  }

  @Nullable Origin originOf(@Nullable CallingBody body) {
    return body == null ? program.origin() : body.originOfChildren();
  }
}
