package io.cusinart.core.operator.debug;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.TaskId;
import io.cusinart.core.code.LoadedBuild;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.internal.blocks.PinnedPart;
import io.cusinart.core.internal.blocks.RecordedResults;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.serialization.ComputationCopies;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.HealthIssue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recently failed tasks of a worker in memory, within a limit of bytes. It holds
 * only encoded values, so that it keeps no build loaded. Thread-safe.
 */
public final class TaskRecorder {
  private static final int OVERHEAD_BYTES = 1_024;
  private static final int MAX_NAME_CHARS = 200;
  private static final int ENTRY_BYTES = 200;
  private static final int MAX_TASKS = 10_000;
  private static final int MAX_PAGED_CHARS = 2_000;
  private static final byte[] NO_BYTES = {};

  private static final ClassValue<String> CLASS_HASHES =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          return TaskRecording.hashOf(type);
        }
      };

  /** The data on a worker that a running task has used. */
  public interface Sources {
    /**
     * Returns the cached values of the task's submitter and program that this codec has decoded.
     */
    Map<Long, Object> sharedValuesOf(TaskSnapshot task, UserObjectCodec codec);

    /** Returns the shared results that the task depends on. */
    default List<PinnedPart> resultsOf(TaskSnapshot task) {
      return List.of();
    }

    /** Returns the environment of the task's program, if a task has asked for it. */
    default ProgramEnvironment environmentOf(TaskSnapshot task) {
      return ProgramEnvironment.EMPTY;
    }
  }

  /** An encoded shared value or result, with the number of recordings that contain it. */
  private static final class SharedCopy {
    final byte[] bytes;
    int users;

    SharedCopy(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  /**
   * A failure with its number.
   *
   * @param recording null if the task cannot be replayed
   */
  private record Entry(long number, FailedTask failure, @Nullable TaskRecording recording) {}

  private final String history = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  private final InputDescriber inputs;
  private final String node;
  private final UserObjectCodec own;
  private final Sources sources;
  private final long maxBytes;

  // Guarded by this object.
  private final SequencedMap<TaskId, Entry> failed = new LinkedHashMap<>();
  private final Map<String, SharedCopy> sharedCopies = new HashMap<>();
  private final Set<Long> oversized = new HashSet<>();
  private long bytes;
  private long last;

  /** Creates the recorder of a worker. */
  public TaskRecorder(String node, UserObjectCodec own, Sources sources, long maxBytes) {
    this.inputs = new InputDescriber(own);
    this.node = node;
    this.own = own;
    this.sources = sources;
    this.maxBytes = maxBytes;
  }

  /**
   * Keeps a failed task, and drops the oldest ones beyond the limit. Of one that is too large, it
   * keeps only the failure. Blocks.
   */
  public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {
    String failure = flaw.message().isEmpty() ? flaw.type() : flaw.type() + ": " + flaw.message();
    keep(task, describe(task, failure, flaw.stack(), inputs.describe(task)));
  }

  private FailedTask describe(TaskSnapshot task, String failure, String stack, String inputText) {
    AttemptKey key = task.request().key();
    FailedTask.Input input =
        JobInput.in(task.request().originOrNone().headers())
            .map(first -> first.plus(task.id().sequence() - key.task().sequence()))
            .map(it ->
                new FailedTask.Input(it.jobId(), it.describeJob(), it.describeInput(), inputText))
            .orElseGet(() -> new FailedTask.Input("", "", "", inputText));
    return new FailedTask(
        new TaskSummary(
            task.id().toString(),
            node,
            key.number(),
            System.currentTimeMillis(),
            HealthIssue.oneLine(task.name(), MAX_NAME_CHARS),
            failure,
            stack),
        input,
        task.computation() == null);
  }

  private synchronized void keep(TaskSnapshot task, FailedTask failure) {
    Class<?> type = task.computation();
    TaskRecording recording = type == null ? null : record(task, type, failure.summary());
    var entry = new Entry(++last, failure, recording);
    sharedOf(entry)
        .forEach((id, value) -> {
          SharedCopy copy = sharedCopies.computeIfAbsent(id, _ -> new SharedCopy(value));
          bytes += copy.users++ == 0 ? value.length : 0;
        });
    bytes += sizeOf(entry);
    Optional.ofNullable(failed.remove(task.id())).ifPresent(this::forget);
    failed.put(task.id(), entry);
    while (failed.size() > 1 && (bytes > maxBytes || failed.size() > MAX_TASKS)) {
      forget(failed.pollFirstEntry().getValue());
    }
  }

  private void forget(Entry entry) {
    bytes -= sizeOf(entry);
    for (String id : sharedOf(entry).keySet()) {
      SharedCopy copy = requireNonNull(sharedCopies.get(id));
      if (--copy.users == 0) {
        sharedCopies.remove(id);
        bytes -= copy.bytes.length;
      }
    }
  }

  private static Map<String, byte[]> sharedOf(Entry entry) {
    return entry.recording() == null ? Map.of() : entry.recording().shared();
  }

  private static long sizeOf(Entry entry) {
    TaskRecording recording = entry.recording();
    TaskSummary summary = entry.failure().summary();
    return OVERHEAD_BYTES
        + (recording == null ? 0 : (long) recording.computation().length + recording.input().length)
        + (long) ENTRY_BYTES * sharedOf(entry).size()
        + 2L * (summary.failure().length() + summary.stack().length());
  }

  /** Returns the recording of a running task without keeping it; empty if it cannot be replayed. */
  synchronized Optional<TaskRecording> recordRunning(TaskSnapshot task) {
    return Optional.ofNullable(task.computation())
        .map(type -> record(task, type, describe(task, "", "", "").summary()));
  }

  private TaskRecording record(TaskSnapshot task, Class<?> type, TaskSummary summary) {
    TaskScope.Build build = task.build();
    var code =
        new TaskRecording.Code(
            build instanceof LoadedBuild loaded ? loaded.files() : List.of(),
            CLASS_HASHES.get(type),
            own.settings());
    List<PinnedPart> results = sources.resultsOf(task);
    long size =
        task.request().computation().size()
            + (long) task.input().size()
            + results.stream().mapToLong(each -> each.location().size()).sum();
    // A running task is not kept, so only a copy of its shared results would take more memory.
    if (size > maxBytes / 2 && !(summary.failure().isEmpty() && results.isEmpty())) {
      return new TaskRecording(
          summary, NO_BYTES, NO_BYTES, Map.of(), code, true, dependenciesOf(task, List.of(), size));
    }
    Map<String, byte[]> shared = encodeShared(task, build == null ? own : build.codecs().values());
    return new TaskRecording(
        summary,
        task.request().computation().bytes(),
        task.input().bytes(),
        withResults(shared, results),
        code,
        !results.isEmpty(),
        dependenciesOf(task, results, 0));
  }

  private Map<String, byte[]> withResults(Map<String, byte[]> values, List<PinnedPart> results) {
    var all = new HashMap<>(values);
    for (PinnedPart result : results) {
      String key = RecordedResults.Part.of(result.location()).key();
      SharedCopy known = sharedCopies.get(key);
      all.put(key, known == null ? RecordedResults.contentOf(result, own) : known.bytes);
    }
    return all;
  }

  private TaskRecording.Dependencies dependenciesOf(
      TaskSnapshot task, List<PinnedPart> results, long omittedBytes) {
    ProgramEnvironment environment = sources.environmentOf(task);
    return new TaskRecording.Dependencies(
        results.stream().map(each -> RecordedResults.Part.of(each.location())).toList(),
        environment.variables().keySet().stream().sorted().toList(),
        environment.properties().keySet().stream().sorted().toList(),
        omittedBytes,
        maxBytes / 2);
  }

  /** Encodes the shared values that fit into half of the limit. Each is encoded only once. */
  private Map<String, byte[]> encodeShared(TaskSnapshot task, UserObjectCodec codec) {
    var encoded = new HashMap<String, byte[]>();
    Map<Long, Object> values = sources.sharedValuesOf(task, codec);
    long room = maxBytes / 2;
    for (Map.Entry<Long, Object> each : values.entrySet()) {
      if (oversized.contains(each.getKey())) {
        continue;
      }
      String id = each.getKey().toString();
      SharedCopy known = sharedCopies.get(id);
      byte[] value = known == null ? bytesOf(each.getValue(), codec) : known.bytes;
      if (value.length <= room) {
        encoded.put(id, value);
        room -= value.length;
      } else {
        if (oversized.size() >= MAX_TASKS) {
          oversized.clear();
        }
        oversized.add(each.getKey());
      }
    }
    return encoded;
  }

  /** The values of child JVMs are encoded already. */
  private static byte[] bytesOf(Object value, UserObjectCodec codec) {
    return switch (value) {
      case Payload encoded -> encoded.bytes();
      case ComputationCopies copies -> copies.encoded().bytes();
      default -> codec.packForTask(value).bytes();
    };
  }

  synchronized Optional<TaskRecording> find(TaskId task) {
    return Optional.ofNullable(failed.get(task)).map(Entry::recording);
  }

  synchronized Optional<FailedTask> findFailure(TaskId task) {
    return Optional.ofNullable(failed.get(task)).map(Entry::failure);
  }

  /** Returns the most recent failures, newest first. */
  synchronized List<FailedTask> latest(int limit) {
    return failed.sequencedValues().reversed().stream().limit(limit).map(Entry::failure).toList();
  }

  /** Returns the failures that a query selects. A number of another history selects all. */
  synchronized FailurePage page(FailurePage.Query query) {
    long after = history.equals(query.history()) ? query.after() : 0;
    List<Entry> selected =
        failed.sequencedValues().reversed().stream()
            .dropWhile(each -> query.before() > 0 && each.number() >= query.before())
            .takeWhile(each -> each.number() > after)
            .filter(
                each -> query.job() == null || query.job().equals(each.failure().input().jobId()))
            .limit(FailurePage.MAX_FAILURES)
            .toList();
    return new FailurePage(
        history,
        last,
        selected.stream()
            .map(each -> each.failure().shorten(MAX_PAGED_CHARS, MAX_PAGED_CHARS))
            .toList(),
        selected.isEmpty() ? 0 : selected.getLast().number());
  }
}
