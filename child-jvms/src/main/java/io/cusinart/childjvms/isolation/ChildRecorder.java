package io.cusinart.childjvms.isolation;

import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.operator.debug.FlightRecording;
import io.cusinart.core.operator.debug.RecordingFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Makes the recordings of a child JVM for {@code cusinart hotspots}, on a thread of its own. A
 * child may be killed at any time, so it saves them while they run. Thread-safe.
 *
 * <p>A child that crashes or is killed loses its last second, or at most the last fifth of its
 * time. The report counts the children whose samples are missing.
 */
final class ChildRecorder {
  private static final Duration MIN_SAVE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The age of a recording divided by the time to its next copy. Each copy makes the recording
   * about 100 KB larger, so a fixed interval would soon push its samples out.
   */
  private static final int AGE_PER_INTERVAL = 4;

  private final long pid = ProcessHandle.current().pid();
  private final Supplier<List<RunningAttempt>> attempts;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("cusinart-child-recorder").factory());

  /** The recordings by their folders. Used only by the thread. */
  private final Map<String, FlightRecording> recordings = new HashMap<>();

  private volatile boolean used;

  ChildRecorder(Supplier<List<RunningAttempt>> attempts) {
    this.attempts = attempts;
  }

  /** Starts the recordings that have these folders, and completes all others. */
  CompletableFuture<Void> recordOnly(List<String> folders) {
    used |= !folders.isEmpty();
    return used
        ? CompletableFuture.runAsync(() -> update(folders), thread)
        : CompletableFuture.completedFuture(null);
  }

  private void update(List<String> folders) {
    var ended = new HashMap<>(recordings);
    folders.forEach(ended::remove);
    recordings.keySet().retainAll(folders);
    ended.forEach(this::complete);
    folders.stream().filter(each -> !recordings.containsKey(each)).forEach(this::start);
  }

  private static RecordingFolder folderOf(String path) {
    return new RecordingFolder(Path.of(path));
  }

  private void start(String folder) {
    try {
      FlightRecording.checkSpace();
      recordings.put(folder, new FlightRecording(folderOf(folder), attempts));
      saveLater(folder, System.nanoTime());
    } catch (IllegalStateException failed) {
      LoggerFactory.getLogger(ChildRecorder.class)
          .warn("Child JVM [{}] cannot record: {}", pid, failed.getMessage());
    }
  }

  private void saveLater(String folder, long startNanos) {
    long delay =
        Math.max(MIN_SAVE_INTERVAL.toNanos(), (System.nanoTime() - startNanos) / AGE_PER_INTERVAL);
    var _ = thread.schedule(() -> save(folder, startNanos), delay, TimeUnit.NANOSECONDS);
  }

  private void save(String folder, long startNanos) {
    FlightRecording recording = recordings.get(folder);
    if (recording != null) {
      try {
        recording.save(folderOf(folder).partialFileOf(pid));
      } catch (IOException _) {
        // The earlier copy stays, and the next one may succeed.
      }
      saveLater(folder, startNanos);
    }
  }

  private void complete(String folder, FlightRecording recording) {
    try {
      recording.stop(folderOf(folder).completeFileOf(pid));
    } catch (IOException _) {
      // The worker has deleted the recording, or else reports that the file is missing.
    }
  }
}
