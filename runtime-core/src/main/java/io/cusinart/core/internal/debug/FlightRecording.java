package io.cusinart.core.internal.debug;

import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.internal.code.CodeFile;
import io.cusinart.core.internal.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/** A recording of this JVM by the JDK's Flight Recorder. Thread-safe. */
final class FlightRecording {
  private static final Set<String> EVENTS =
      Set.of("jdk.ExecutionSample", "jdk.GarbageCollection", TaskStatesEvent.NAME);
  private static final long MAX_BYTES = 16L << 20;

  /** Room for the recording and two copies. The recorder ends the JVM if it cannot write. */
  private static final long MIN_FREE_MEGABYTES = 100;

  /** The parent of the recorder's files. Its default is the system's temporary directory. */
  private static final Path REPOSITORY =
      TemporaryDirectory.deleteOnExit(TemporaryDirectory.newPath());

  private final Recording recording;
  private final Runnable counter;
  private volatile long touchedNanos;
  private @Nullable InputStream content;

  /**
   * Starts to record.
   *
   * @throws IllegalStateException if the recorder cannot start
   */
  FlightRecording(Supplier<List<RunningAttempt>> attempts) {
    var folder = new File(System.getProperty("java.io.tmpdir", "/tmp"));
    if (!folder.canWrite() || folder.getUsableSpace() < MIN_FREE_MEGABYTES << 20) {
      throw new IllegalStateException(
          "%s must be writable and have %s MB free".formatted(folder, MIN_FREE_MEGABYTES));
    }
    usePrivateRepository();
    counter = () -> TaskStatesEvent.of(attempts.get()).commit();
    recording = new Recording();
    recording.setName("cusinart hotspots");
    recording.setMaxSize(MAX_BYTES);
    recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(20));
    recording.enable("jdk.GarbageCollection");
    recording.enable(TaskStatesEvent.NAME).withPeriod(Duration.ofMillis(100));
    FlightRecorder.addPeriodicEvent(TaskStatesEvent.class, counter);
    recording.start();
    touch();
  }

  /** Also moves the dump that follows a crash. A recording that is under way keeps its place. */
  private static void usePrivateRepository() {
    if (!FlightRecorder.getFlightRecorder().getRecordings().isEmpty()) {
      return;
    }
    try {
      String path = "\"" + PrivateFiles.createDirectories(REPOSITORY) + "\"";
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "jfrConfigure",
              new Object[] {new String[] {"repositorypath=" + path, "dumppath=" + path}},
              new String[] {String[].class.getName()});
    } catch (IOException | JMException failed) {
      throw new IllegalStateException(
          "%s cannot be used: %s".formatted(REPOSITORY, failed), failed);
    }
  }

  void touch() {
    touchedNanos = System.nanoTime();
  }

  long idleNanos() {
    return System.nanoTime() - touchedNanos;
  }

  /** Stops recording, and returns the next bytes of the file; none at its end. */
  synchronized byte[] readNext() throws IOException {
    if (content == null) {
      content = stopAndOpen();
    }
    return content.readNBytes(CodeFile.CHUNK_BYTES);
  }

  /** Recordings share their events, and those of another one may include the environment. */
  private InputStream stopAndOpen() throws IOException {
    Path folder = TemporaryDirectory.create();
    try (recording) {
      recording.stop();
      recording.dump(folder.resolve("all.jfr"));
      try (var all = new RecordingFile(folder.resolve("all.jfr"))) {
        all.write(
            folder.resolve("own.jfr"), event -> EVENTS.contains(event.getEventType().getName()));
      }
      return Files.newInputStream(folder.resolve("own.jfr"));
    } finally {
      // The open stream still reads the deleted file.
      TemporaryDirectory.delete(folder);
    }
  }

  /** Stops recording, and releases the files. */
  synchronized void close() {
    FlightRecorder.removePeriodicEvent(counter);
    try (var _ = content) {
      recording.close();
    } catch (IOException _) {
      // The file was only read.
    }
  }
}
