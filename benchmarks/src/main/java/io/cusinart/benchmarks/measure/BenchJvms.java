package io.cusinart.benchmarks.measure;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.process.ShutdownGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The JVMs of one measurement, and a directory for their files. Closing this object, or the end of
 * this JVM, stops them and deletes the directory. Thread-safe.
 */
public final class BenchJvms implements AutoCloseable {

  private static final int SHOWN_LINES = 15;
  private static final int FAILED_LINES = 60;

  private final ProcessGroup group = ProcessGroup.open();
  private final Path directory;
  private final ShutdownGuard guard;

  /** Creates the directory in the system's temporary one, which may be in memory. */
  public BenchJvms(String name) {
    this(name, Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Creates the directory below this one. */
  public BenchJvms(String name, Path parent) {
    try {
      this.directory =
          Files.createTempDirectory(Files.createDirectories(parent), "bench-" + name + "-");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    this.guard = ShutdownGuard.run("bench " + name, this::stopAll);
  }

  /** Returns the directory. */
  public Path directory() {
    return directory;
  }

  /** Starts a JVM. */
  public JavaProcess start(JavaCommand command) {
    return group.start(command);
  }

  /** Waits for the end of a JVM, and fails with the last output unless it has succeeded. */
  public void awaitSuccess(JavaProcess process, Duration timeout) {
    int status = process.awaitExit(timeout);
    if (status != 0) {
      List<String> lines = process.lines();
      List<String> last = lines.subList(Math.max(0, lines.size() - FAILED_LINES), lines.size());
      throw new MeasurementFailure(
          "%s exited with %s:\n  %s%s"
              .formatted(process, status, String.join("\n  ", last), lastLines()));
    }
  }

  /** Returns the last lines of each JVM, to be appended to the message of a failure. */
  public String lastLines() {
    var text = new StringBuilder();
    for (JavaProcess each : group.processes()) {
      List<String> lines = each.lines();
      text.append('\n').append(each).append(each.alive() ? ", alive:" : ", ended:");
      lines
          .subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())
          .forEach(line -> text.append("\n  ").append(line));
    }
    return text.toString();
  }

  @Override
  public void close() {
    stopAll();
    guard.remove();
  }

  private synchronized void stopAll() {
    group.close();
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(each);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
