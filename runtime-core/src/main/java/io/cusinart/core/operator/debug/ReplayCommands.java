package io.cusinart.core.operator.debug;

import io.cusinart.api.TaskId;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.code.BuildLoader;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.json.CommandJson;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands by which {@code cusinart replay} lists and fetches a worker's tasks. Thread-safe.
 */
public final class ReplayCommands {
  /** The name of the service, whose commands take the role {@code debug}. */
  public static final String SERVICE = "cusinart-replay";

  /** The verb that returns the latest {@link FailedTask failures}. */
  public static final String LIST = "list";

  /** The verb that takes a {@link Fetch} and returns a {@link Chunk}. */
  public static final String FETCH = "fetch";

  /** The verb that returns the failure of one task, as a list that is empty if none is kept. */
  public static final String DESCRIBE = "describe";

  /** The verb that takes a {@link FailurePage.Query} and returns a {@link FailurePage}. */
  public static final String PAGE = "page";

  /** The maximum number of failures in the reply to {@link #LIST}. */
  public static final int MAX_LISTED = 20;

  /**
   * A request for a part of a task's recording, or of a file of its build.
   *
   * @param file null for the recording
   */
  public record Fetch(String task, @Nullable CodeFile file, long offset) {}

  /**
   * The next bytes, which are empty at the end.
   *
   * @param found false if this worker does not have the task
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Chunk(boolean found, byte[] bytes) {}

  private record Download(TaskId task, Payload content) {}

  private final TaskRecorder recorder;
  private final Supplier<List<RunningAttempt>> attempts;
  private final BuildLoader builds;

  /** The recording that is being fetched. Guarded by this object. */
  private @Nullable Download download;

  /** Creates the handler of a worker. */
  public ReplayCommands(
      TaskRecorder recorder, Supplier<List<RunningAttempt>> attempts, BuildLoader builds) {
    this.recorder = recorder;
    this.attempts = attempts;
    this.builds = builds;
  }

  /** Returns the handler to register. */
  public VerbTable verbs() {
    return VerbTable.EMPTY
        .withQuery(LIST, _ -> CommandJson.write(recorder.latest(MAX_LISTED)))
        .withQuery(PAGE, CommandJson.typed(FailurePage.Query.class, recorder::page))
        .withQuery(DESCRIBE, CommandJson.typed(Fetch.class, this::describe))
        .withQuery(FETCH, CommandJson.typed(Fetch.class, this::fetch));
  }

  private List<FailedTask> describe(Fetch request) {
    return recorder.findFailure(TaskId.parse(request.task())).stream().toList();
  }

  private Chunk fetch(Fetch request) {
    CodeFile file = request.file();
    return file == null
        ? readRecording(TaskId.parse(request.task()), request.offset())
        : new Chunk(true, builds.readChunk(file, request.offset()));
  }

  private synchronized Chunk readRecording(TaskId task, long offset) {
    if (offset == 0 || download == null || !download.task().equals(task)) {
      download =
          find(task).map(found -> new Download(task, new Payload(found.toBytes()))).orElse(null);
    }
    if (download == null) {
      return new Chunk(false, new byte[0]);
    }
    byte[] all = download.content().bytes();
    int start = Math.clamp(offset, 0, all.length);
    if (start == all.length) {
      download = null;
    }
    return new Chunk(
        true,
        Arrays.copyOfRange(all, start, start + Math.min(CodeFile.CHUNK_BYTES, all.length - start)));
  }

  private Optional<TaskRecording> find(TaskId task) {
    return recorder
        .find(task)
        .or(() ->
            attempts.get().stream()
                .flatMap(attempt -> attempt.snapshot(task).stream())
                .findFirst()
                .flatMap(recorder::recordRunning));
  }
}
