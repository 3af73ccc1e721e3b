package io.cusinart.core.operator.debug;

import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/**
 * A recording of this JVM by the JDK's Flight Recorder. Thread-safe.
 *
 * <p>It samples Java and native code with the stable events, and adds the CPU time of each thread.
 * The experimental {@code jdk.CPUTimeSample} may crash the JVM (decision 0051).
 */
public final class FlightRecording implements AutoCloseable {
  /** The event with the stack of a thread in Java code. */
  public static final String JAVA_SAMPLE = "jdk.ExecutionSample";

  /** The event with the stack of a thread that computes or waits in native code. */
  public static final String NATIVE_SAMPLE = "jdk.NativeMethodSample";

  /** The event of a garbage collection. */
  public static final String COLLECTION = "jdk.GarbageCollection";

  /** The time between two samples of a thread in Java code, if few threads are. */
  public static final long SAMPLE_PERIOD_NANOS = 20_000_000;

  private static final Duration COUNT_PERIOD = Duration.ofMillis(100);

  /** The recorder drops the outer frames, and with its default of 64 often those of the program. */
  private static final int MAX_FRAMES = 512;

  private static final long MAX_BYTES = 16L << 20;

  /** Room for the recording and two copies. The recorder ends the JVM if it cannot write. */
  private static final long MIN_FREE_MEGABYTES = 100;

  /** The parent of the recorder's files. Its default is the system's temporary directory. */
  private static final Path REPOSITORY =
      TemporaryDirectory.deleteOnExit(TemporaryDirectory.newPath());

  private final Recording recording;
  private final Runnable counter;
  private final Runnable timer;

  /**
   * Starts to record, after {@link #checkSpace}.
   *
   * @throws IllegalStateException if the recorder cannot start
   */
  public FlightRecording(RecordingFolder folder, Supplier<List<RunningAttempt>> attempts) {
    configureRecorder();
    recording = new Recording();
    recording.setName("cusinart hotspots");
    recording.setMaxSize(MAX_BYTES);
    recording.enable(JAVA_SAMPLE).withPeriod(Duration.ofNanos(SAMPLE_PERIOD_NANOS));
    recording.enable(NATIVE_SAMPLE).withPeriod(Duration.ofNanos(SAMPLE_PERIOD_NANOS));
    recording.enable(COLLECTION);
    recording.enable(TaskStatesEvent.NAME).withPeriod(COUNT_PERIOD);
    recording.enable(ThreadTimeEvent.NAME).withPeriod(COUNT_PERIOD);
    counter = () -> TaskStatesEvent.of(attempts.get()).commit();
    FlightRecorder.addPeriodicEvent(TaskStatesEvent.class, counter);
    FlightRecorder.register(ThreadTimeEvent.class);
    recording.start();
    // Only now, because the start of the recorder is no part of the profile.
    var clocks = new ThreadClocks();
    timer = () -> commit(clocks.read(), folder.id());
    FlightRecorder.addPeriodicEvent(ThreadTimeEvent.class, timer);
  }

  private static void commit(List<ThreadTimeEvent> events, int recording) {
    for (ThreadTimeEvent event : events) {
      event.recording = recording;
      event.commit();
    }
  }

  /**
   * Checks that the recorder has room for its files.
   *
   * @throws IllegalStateException if it has not
   */
  public static void checkSpace() {
    var folder = new File(System.getProperty("java.io.tmpdir", "/tmp"));
    if (!folder.canWrite() || folder.getUsableSpace() < MIN_FREE_MEGABYTES << 20) {
      throw new IllegalStateException(
          "%s must be writable and have %s MB free".formatted(folder, MIN_FREE_MEGABYTES));
    }
  }

  /**
   * Makes the recorder's files private, including the dump that follows a crash. A recording that
   * is under way keeps its place, and the depth of stacks is fixed at the recorder's first use.
   */
  private static void configureRecorder() {
    boolean unused = !FlightRecorder.isInitialized();
    if (!unused && !FlightRecorder.getFlightRecorder().getRecordings().isEmpty()) {
      return;
    }
    try {
      String path = "\"" + PrivateFiles.createDirectories(REPOSITORY) + "\"";
      var options = new ArrayList<>(List.of("repositorypath=" + path, "dumppath=" + path));
      if (unused) {
        options.add("stackdepth=" + MAX_FRAMES);
      }
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "jfrConfigure",
              new Object[] {options.toArray(String[]::new)},
              new String[] {String[].class.getName()});
    } catch (IOException | JMException failed) {
      throw new IllegalStateException(
          "%s cannot be used: %s".formatted(REPOSITORY, failed), failed);
    }
  }

  /** Replaces a file atomically with all that has been recorded. */
  public void save(Path file) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".next");
    recording.dump(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Stops recording, and saves the result. Must be called only once. */
  public void stop(Path file) throws IOException {
    try (var _ = this) {
      recording.stop();
      save(file);
    }
  }

  /** Recordings share their events, and those of another one may include the environment. */
  static void copyOwnEvents(RecordingFolder folder, Path saved, Path copy) throws IOException {
    try (var all = new RecordingFile(saved)) {
      all.write(
          copy,
          event ->
              switch (event.getEventType().getName()) {
                case JAVA_SAMPLE, NATIVE_SAMPLE, COLLECTION, TaskStatesEvent.NAME -> true;
                case ThreadTimeEvent.NAME -> event.getInt("recording") == folder.id();
                default -> false;
              });
    }
  }

  /** Stops recording, and releases the recorder's files. Idempotent. */
  @Override
  public void close() {
    FlightRecorder.removePeriodicEvent(counter);
    FlightRecorder.removePeriodicEvent(timer);
    recording.close();
  }
}
