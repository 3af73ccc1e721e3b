package io.cusinart.core.operator.debug;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.serialization.json.CommandJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The commands by which {@code cusinart hotspots} records a worker. Thread-safe. This class must
 * not refer to {@code jdk.jfr}, which a runtime may lack.
 *
 * <p>A worker that is killed leaves the files of its recordings.
 */
public final class HotspotCommands implements AutoCloseable {
  /** The name of the service, whose commands take the role {@code debug}. */
  public static final String SERVICE = "cusinart-hotspots";

  /** The verb that starts a recording. */
  public static final String START = "start";

  /** The verb that keeps a recording for another {@link #LEASE}. */
  public static final String RENEW = "renew";

  /** The verb that stops a recording and returns its {@link Children}. */
  public static final String STOP = "stop";

  /**
   * The verb that stops a recording and returns the next bytes of one file, which are empty at its
   * end. The end of the worker's own file deletes the recording.
   */
  public static final String FETCH = "fetch";

  /** The time without a command after which a recording is deleted. */
  public static final Duration LEASE = Duration.ofSeconds(60);

  /** The value of {@link Request#child} that stands for the worker itself. */
  public static final long WORKER = 0;

  private static final int MAX_RECORDINGS = 4;

  /**
   * The parameters of all verbs.
   *
   * @param id a name that the caller has chosen for its recording
   * @param child the process id of the JVM whose file {@link #FETCH} reads, or {@link #WORKER}
   */
  public record Request(String id, long child) {
    /** Checks the request. */
    public Request {
      Objects.requireNonNull(id, "id");
    }
  }

  /**
   * The child JVMs in a recording.
   *
   * @param pids those that have a file
   * @param incomplete the number of those whose file is missing or lacks the last samples
   */
  public record Children(List<Long> pids, int incomplete) {}

  /** An operation on a recording. */
  private interface Step<T> {
    T apply(WorkerRecording recording) throws IOException;
  }

  private final Supplier<List<RunningAttempt>> attempts;
  private final Supplier<Optional<ChildRecorders>> children;
  private final Duration lease;
  private final Map<String, WorkerRecording> recordings = new ConcurrentHashMap<>();

  /** Creates the handler of a worker. */
  public HotspotCommands(
      Supplier<List<RunningAttempt>> attempts,
      Supplier<Optional<ChildRecorders>> children,
      Duration lease) {
    this.attempts = attempts;
    this.children = children;
    this.lease = lease;
  }

  /** Returns the handler to register. */
  public VerbTable verbs() {
    return VerbTable.EMPTY
        .withQuery(START, CommandJson.typed(Request.class, this::start))
        .withQuery(RENEW, CommandJson.typed(Request.class, request -> renew(request) != null))
        .withQuery(
            STOP, CommandJson.typed(Request.class, each -> read(each, WorkerRecording::stop)))
        .withQuery(FETCH, CommandJson.typed(Request.class, this::fetch));
  }

  /** Returns the reason why this JVM can neither make nor read a recording. */
  public static Optional<String> findObstacle() {
    return ModuleLayer.boot().findModule("jdk.jfr").isPresent()
        ? Optional.empty()
        : Optional.of("Java runtime lacks the module jdk.jfr; use a full JDK, or add it in jlink");
  }

  private synchronized boolean start(Request request) {
    Optional<String> obstacle = findObstacle();
    if (obstacle.isPresent()) {
      throw unavailable("its " + obstacle.get());
    }
    if (recordings.size() >= MAX_RECORDINGS) {
      throw unavailable("it makes %s recordings, the limit; try later".formatted(MAX_RECORDINGS));
    }
    try {
      expireLater(
          request,
          recordings.computeIfAbsent(
              request.id(), _ -> new WorkerRecording(attempts, children.get())));
      return true;
    } catch (IllegalStateException failed) {
      throw unavailable("its Flight Recorder cannot start: " + failed.getMessage());
    }
  }

  private void expireLater(Request request, WorkerRecording recording) {
    long leftNanos = lease.toNanos() - recording.idleNanos();
    if (leftNanos <= 0) {
      delete(request.id());
    } else if (recordings.containsValue(recording)) {
      CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS, Thread::startVirtualThread)
          .execute(() -> expireLater(request, recording));
    }
  }

  private WorkerRecording renew(Request request) {
    WorkerRecording recording = recordings.get(request.id());
    if (recording == null) {
      throw unavailable(
          "its recording is gone, because it has restarted or got no request for %s s"
              .formatted(lease.toSeconds()));
    }
    recording.touch();
    return recording;
  }

  private byte[] fetch(Request request) {
    byte[] bytes = read(request, recording -> recording.readNext(request.child()));
    if (bytes.length == 0 && request.child() == WORKER) {
      delete(request.id());
    }
    return bytes;
  }

  private <T> T read(Request request, Step<T> step) {
    try {
      return step.apply(renew(request));
    } catch (IOException failed) {
      if (request.child() == WORKER) {
        delete(request.id());
      }
      throw unavailable("its recording cannot be read: " + failed);
    }
  }

  private void delete(String id) {
    Optional.ofNullable(recordings.remove(id)).ifPresent(each -> each.close());
  }

  private static RuntimeFailure unavailable(String reason) {
    return new RuntimeFailure.Unavailable(reason, LEASE);
  }

  /** Deletes all recordings. */
  @Override
  public synchronized void close() {
    recordings.keySet().forEach(this::delete);
  }
}
