package io.cusinart.core;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.SharingComputation;
import io.cusinart.core.internal.debug.TaskRecording;
import io.cusinart.core.internal.results.KeyedComputation;
import io.cusinart.core.internal.results.KeyedInput;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.ProgramClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task again in this JVM, with the exact computation and input that its worker had. The file
 * is written by {@code cusinart replay TASK --out FILE}. Immutable.
 *
 * <p>The body runs on the calling thread and with the caller's classes, so that a debugger stops at
 * its breakpoints. Nested tasks and services use a new local node, not the original cluster.
 * Replaying a file runs code, so only replay files that you trust.
 */
public final class Replay {
  private static final Logger LOG = LoggerFactory.getLogger(Replay.class);

  private final TaskRecording recording;

  private Replay(TaskRecording recording) {
    this.recording = recording;
  }

  /**
   * Reads a task from a file.
   *
   * @throws RuntimeFailure.Invalid if the file is missing or damaged
   */
  public static Replay of(Path file) {
    return new Replay(TaskRecording.read(file));
  }

  /** Returns the id of the task. */
  public TaskId task() {
    return TaskId.parse(recording.summary().task());
  }

  /** Returns the class and message of the original exception; empty if the task was running. */
  public Optional<String> failure() {
    return Optional.of(recording.summary().failure()).filter(text -> !text.isEmpty());
  }

  /**
   * Runs the body and returns its result. Logs a warning if the class of the computation has
   * changed since the task ran.
   *
   * @throws RuntimeFailure.Invalid if a class is missing, or has changed so that the task cannot be
   *     decoded, or if the task depends on shared results
   * @throws Exception whatever the body throws
   */
  public @Nullable Object run() throws Exception {
    if (recording.dependent()) {
      throw new RuntimeFailure.Invalid(
          "task %s depends on shared results, which are not recorded; debug it on its worker with `cusinart up --debug`"
              .formatted(task()));
    }
    UserObjectCodec codec =
        UserObjectCodec.create(recording.code().serialization(), ProgramClassLoader.ofCaller());
    codec.allowBuildClassesWhen(() -> true);
    var values = new HashMap<Long, Object>();
    codec.useStore((_, id) -> sharedValue(id, codec, values));
    Object computation;
    Object input;
    try {
      computation = new StatelessComputations(codec).decode(new Payload(recording.computation()));
      input = codec.decode(recording.input());
    } catch (IncompatibleClassException other) {
      throw new RuntimeFailure.Invalid(
          "task %s cannot be replayed here: %s; put the build with which it ran on the class path, or pass it with --lib"
              .formatted(task(), other.problem()));
    }
    if (computation instanceof SharingComputation<?> sharing) {
      return execute(sharing.body(), input);
    }
    return computation instanceof KeyedComputation<?>(var body)
            && input instanceof KeyedInput<?> keyed
        ? execute(body, keyed.input())
        : execute((DistributedComputation<?, ?>) requireNonNull(computation), input);
  }

  private Object sharedValue(long id, UserObjectCodec codec, Map<Long, Object> decoded) {
    byte[] encoded = recording.shared().get(Long.toString(id));
    if (encoded == null) {
      throw new RuntimeFailure.Invalid(
          "a shared value of task %s was not recorded, because it is too large or the task had not used it"
              .formatted(task()));
    }
    synchronized (decoded) {
      return decoded.computeIfAbsent(id, _ -> codec.decode(encoded));
    }
  }

  // The cast is safe, because the submitter's compiler has checked the type of the input.
  @SuppressWarnings({"unchecked", "NullAway"})
  private <I> @Nullable Object execute(DistributedComputation<I, ?> body, @Nullable Object input)
      throws Exception {
    Class<?> type =
        (body instanceof DelegatingComputation adapter ? adapter.body() : body).getClass();
    if (!TaskRecording.hashOf(type).equals(recording.code().classHash())) {
      LOG.warn(
          "The class [{}] has changed since task [{}] ran",
          TaskRecording.declaringClassOf(type).getName(),
          task());
    }
    try (var context = new ReplayContext(recording.summary())) {
      return body.execute((I) input, context);
    }
  }
}
