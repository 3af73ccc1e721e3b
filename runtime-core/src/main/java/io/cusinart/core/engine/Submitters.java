package io.cusinart.core.engine;

import io.cusinart.core.analysis.CaptureCheck;
import io.cusinart.core.analysis.StaticCheck;
import io.cusinart.core.analysis.TaskChecks;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TellSenders;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.protocol.context.ContextHeaders;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Selects the codecs and the origin of a task by its submitter, which is either the body of another
 * task or this node's program. Thread-safe.
 */
public final class Submitters {
  private record Program(TaskCodecs codecs, @Nullable Origin origin, TaskChecks checks) {}

  private final TaskCodecs own;
  private final CaptureCheck captures =
      new CaptureCheck(generator -> codecsOf(BodyThreads.caller()).values().pack(generator));
  private final TaskChecks nestedChecks = new TaskChecks(captures, null);
  private final Propagators propagators;
  private final List<String> exceptions;
  private volatile Map<String, String> programHeaders = Map.of();
  private volatile Program program;
  private volatile long extendedBuild;

  /**
   * Creates the selector of a node whose tasks have no build, as those of a worker.
   *
   * @param exceptions the exception classes that this node accepts as objects
   */
  public Submitters(UserObjectCodec codec, Propagators propagators, List<String> exceptions) {
    this.own = new TaskCodecs(codec);
    this.propagators = propagators;
    this.exceptions = List.copyOf(exceptions);
    this.program =
        new Program(
            own,
            exceptions.isEmpty() ? null : Origin.NONE.withExceptions(exceptions),
            nestedChecks);
  }

  /**
   * Sets the codec and the origin of the tasks that the program submits from now on.
   *
   * @param statics null if this JVM runs tasks, and not the program's {@code main}
   */
  public void setProgram(UserObjectCodec codec, Origin origin, @Nullable StaticCheck statics) {
    program =
        new Program(
            new TaskCodecs(codec),
            origin.withExceptions(exceptions),
            new TaskChecks(captures, statics));
    extendedBuild = 0;
  }

  /** Has all further tasks of the program run in child JVMs. */
  public void isolateAll() {
    addProgramHeaders(IsolationHeaders.OF_PROGRAM);
  }

  /** Adds headers to all further tasks of the program. Must be called while the node starts. */
  public void addProgramHeaders(Map<String, String> headers) {
    programHeaders = ContextHeaders.merge(programHeaders, headers);
  }

  /** Gives the program's further tasks, also those of running jobs, a build with more classes. */
  public void extendBuild(long stamp) {
    extendedBuild = stamp;
    Program before = program;
    program = new Program(before.codecs(), withLatestBuild(before.origin()), before.checks());
  }

  /** Updates the origin of a job, because encoding an input may have extended the build. */
  @Nullable Origin withLatestBuild(@Nullable Origin origin) {
    long stamp = extendedBuild;
    return stamp == 0 || origin == null || origin.build() == stamp
        ? origin
        : origin.withBuild(stamp);
  }

  /** Returns the codecs of a body, or those of the program for null. */
  public TaskCodecs codecsOf(@Nullable CallingBody body) {
    if (body == null) {
      return program.codecs();
    }
    TaskScope.Build build = body.build();
    return build == null ? own : build.codecs();
  }

  /** Returns the checks for the tasks of a body, or for those of the program for null. */
  TaskChecks checksOf(@Nullable CallingBody body) {
    return body == null ? program.checks() : nestedChecks;
  }

  /** Returns the origin of a task or job that the calling thread submits, with its context. */
  @Nullable Origin captureOrigin(@Nullable CallingBody body) {
    if (body == null) {
      Origin origin = program.origin();
      return withContext(
          programHeaders.isEmpty()
              ? origin
              : Objects.requireNonNullElse(origin, Origin.NONE).withHeaders(programHeaders),
          propagators);
    }
    Origin origin = body.originOfChildren();
    UUID actor = TellSenders.actorOf(body);
    return ofBody(
        body,
        actor == null ? origin : origin.withHeaders(ActorHeader.addAbove(origin.headers(), actor)));
  }

  /** Returns the origin of a call. It names no actor, so that the calls of many form one batch. */
  @Nullable Origin captureOriginOfCall(@Nullable CallingBody body) {
    if (body == null) {
      return captureOrigin(null);
    }
    Origin origin = body.originOfChildren();
    return ofBody(
        body,
        ActorHeader.isBelowActor(origin.headers())
            ? origin.withHeaders(Keeper.replaceIn(ActorHeader.removeAbove(origin.headers()), null))
            : origin);
  }

  private @Nullable Origin ofBody(CallingBody body, Origin origin) {
    // A shipped build may run any code here, so it also decides which exceptions it accepts.
    TaskScope.Build build = body.build();
    return build == null
        ? withContext(origin.withExceptions(exceptions), propagators)
        : withContext(origin, build.propagators(propagators));
  }

  /** Tests if a codec is neither the node's nor its program's. */
  boolean isOfShippedBuild(UserObjectCodec codec) {
    return !codec.equals(program.codecs().values()) && !codec.equals(own.values());
  }

  private static @Nullable Origin withContext(@Nullable Origin origin, Propagators propagators) {
    Origin base = Objects.requireNonNullElse(origin, Origin.NONE);
    Map<String, String> headers = propagators.capture(base.headers());
    return headers.equals(base.headers()) ? origin : base.withHeaders(headers);
  }
}
