package io.cusinart.core;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.RecordedResults;
import io.cusinart.core.internal.blocks.SharingComputation;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.results.KeyedComputation;
import io.cusinart.core.internal.results.KeyedInput;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import io.cusinart.core.serialization.StatelessComputations;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.ProgramClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
 *
 * <p>The file does not contain the original build, so the class that declares a lambda must not
 * have changed at all. Only its owner can read the file.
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
   * Runs the body and returns its result. Logs a warning for each {@linkplain #run(Consumer)
   * difference} from the task's worker.
   *
   * @throws RuntimeFailure.Invalid if a class is missing, or has changed so that the task cannot be
   *     decoded, or if the task was too large to be recorded
   * @throws Exception whatever the body throws
   */
  public @Nullable Object run() throws Exception {
    return run(difference -> LOG.warn("In the replay of task [{}], {}", task(), difference));
  }

  /**
   * Runs the body like {@link #run()}.
   *
   * @param differences receives one line for each thing that the task uses and that is not as on
   *     its worker: a changed class, a missing property, or a service of the new local node
   */
  public @Nullable Object run(Consumer<String> differences) throws Exception {
    List<RecordedResults.Part> parts = requireRecordedResults();
    UserObjectCodec codec =
        UserObjectCodec.create(recording.code().serialization(), ProgramClassLoader.ofCaller());
    codec.allowBuildClassesWhen(() -> true);
    try (var results = new RecordedResults(parts, recording.shared(), codec);
        var context = new ReplayContext(recording, results.memory(), differences)) {
      context.reportEnvironment();
      codec.useStore(new RecordedStore(codec, results));
      Object computation;
      Object input;
      try {
        computation = new StatelessComputations(codec).decode(new Payload(recording.computation()));
        input = codec.decode(recording.input());
      } catch (IncompatibleClassException other) {
        throw new RuntimeFailure.Invalid(
            "task %s cannot be replayed here: %s; put the build with which it ran on the class path, or pass it with --lib; an edit must keep the lambdas of a class and the components of a record"
                .formatted(task(), other.problem()));
      }
      Object result = executeBody(requireNonNull(computation), input, context);
      context.requireFinished();
      return result;
    }
  }

  private @Nullable Object executeBody(
      Object computation, @Nullable Object input, ReplayContext context) throws Exception {
    if (computation instanceof SharingComputation<?> sharing) {
      Object result = execute(sharing.body(), input, context);
      return result instanceof Parts<?> lazy ? evaluate(lazy) : result;
    }
    return computation instanceof KeyedComputation<?>(var body)
            && input instanceof KeyedInput<?> keyed
        ? execute(body, keyed.input(), context)
        : execute((DistributedComputation<?, ?>) computation, input, context);
  }

  private List<RecordedResults.Part> requireRecordedResults() {
    TaskRecording.Dependencies dependencies = recording.dependencies();
    if (dependencies == null && recording.dependent()) {
      throw new RuntimeFailure.Invalid(
          "task %s depends on shared results, which its worker's release does not record; debug it on its worker with `cusinart up --debug`"
              .formatted(task()));
    }
    if (dependencies != null && dependencies.omittedBytes() > 0) {
      throw new RuntimeFailure.Invalid(
          "task %s was not recorded, because it has %s bytes with its inputs; %s"
              .formatted(task(), dependencies.omittedBytes(), describeLimit()));
    }
    return dependencies == null ? List.of() : dependencies.results();
  }

  private String describeLimit() {
    TaskRecording.Dependencies dependencies = recording.dependencies();
    return "the limit is %s1/64 of the worker's heap and at most 32 MiB; raise the heap with `up --heap`, or debug the program with Cusinart.local"
        .formatted(dependencies == null ? "" : dependencies.maxBytes() + " bytes, which is ");
  }

  /** Runs the lazy steps of a result, as a worker does when it stores the parts. */
  private static <E> Parts<E> evaluate(Parts<E> parts) {
    try (Stream<E> lazy = parts.elements()) {
      var elements = new ArrayList<E>();
      lazy.sequential()
          .forEachOrdered(element -> {
            var _ = parts.partOf().applyAsInt(element);
            elements.add(element);
          });
      return new Parts<>(elements.stream(), parts.count(), parts.partOf());
    }
  }

  // The cast is safe, because the submitter's compiler has checked the type of the input.
  @SuppressWarnings({"unchecked", "NullAway"})
  private <I> @Nullable Object execute(
      DistributedComputation<I, ?> body, @Nullable Object input, ReplayContext context)
      throws Exception {
    Class<?> type =
        (body instanceof DelegatingComputation adapter ? adapter.body() : body).getClass();
    if (!TaskRecording.hashOf(type).equals(recording.code().classHash())) {
      context.report(
          "the class [%s] has changed since the task ran"
              .formatted(TaskRecording.declaringClassOf(type).getName()));
    }
    return body.execute((I) input, context);
  }

  /** The shared values and results of the recording. Thread-safe. */
  private final class RecordedStore implements SharedHandle.Store {
    private final UserObjectCodec codec;
    private final RecordedResults results;
    private final Map<Long, Object> decoded = new HashMap<>();

    RecordedStore(UserObjectCodec codec, RecordedResults results) {
      this.codec = codec;
      this.results = results;
    }

    @Override
    public synchronized Object get(String owner, long id) {
      byte[] encoded = recording.shared().get(Long.toString(id));
      if (encoded == null) {
        throw new RuntimeFailure.Invalid(
            "a shared value of task %s was not recorded, because the task had not used it, or because it is too large: %s"
                .formatted(task(), describeLimit()));
      }
      return decoded.computeIfAbsent(id, _ -> codec.decode(encoded));
    }

    @Override
    public @Nullable Object readResult(ResultRef ref) {
      return results.read(ref);
    }
  }
}
