package io.cusinart.cli.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.datadir.AtomicFile;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.internal.code.CodeFile;
import io.cusinart.core.internal.debug.CommandJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program that runs or has run on this worker. Its directory holds its status, its output, its
 * jars while it runs, and its working directory. Thread-safe.
 */
final class HostedProgram {

  private static final Logger LOG = LoggerFactory.getLogger(HostedProgram.class);
  private static final String STATUS_FILE = "status.json";
  private static final String JARS = "jars";
  private static final String WORK = "work";

  private final Path directory;
  private final DriverOutput output;
  private final LongSupplier clock;
  private final CompletableFuture<ProgramStatus> ended = new CompletableFuture<>();

  // Guarded by this object.
  private ProgramStatus status;
  private @Nullable DriverProcess process;
  private @Nullable IntFunction<ProgramStatus> stopped;
  private int port;

  /** Creates a program that has no process yet. */
  HostedProgram(Path directory, ProgramStatus status, DriverOutput output, LongSupplier clock) {
    this.directory = directory;
    this.status = status;
    this.output = output;
    this.clock = clock;
  }

  /** Reads a program of an earlier run of the worker. One that was running then is lost. */
  static Optional<HostedProgram> recover(Path directory, DriverOutput output, LongSupplier clock) {
    try {
      ProgramStatus stored =
          CommandJson.read(Files.readString(directory.resolve(STATUS_FILE)), ProgramStatus.class);
      var program = new HostedProgram(directory, stored, output, clock);
      if (stored.runs()) {
        program.end(stored.lost("its worker has died", clock.getAsLong()));
      }
      output.close();
      return Optional.of(program);
    } catch (IOException | RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  /** Puts the files of a program into its directory, and returns the paths of its jars. */
  List<Path> install(ProgramLaunch launch, UploadStore store) throws IOException {
    Path work = DriverDisk.createDirectories(directory.resolve(WORK));
    for (CodeFile file : launch.files()) {
      DriverCommandLine.requireEncodable(file.name(), "the name of a file");
      Path target = work.resolve(file.name());
      Files.createDirectories(requireNonNull(target.getParent()));
      // A copy, because the program may change it.
      Files.copy(store.pathOf(file), target);
    }
    var jars = new ArrayList<Path>();
    for (CodeFile file : launch.classPath()) {
      // Each jar has a folder of its own, so that the Class-Path of its manifest finds nothing.
      Path folder = Files.createDirectories(directory.resolve(JARS).resolve("" + jars.size()));
      String name = file.name().replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("\\.jar$", "");
      jars.add(link(folder.resolve(name + ".jar"), store.pathOf(file)));
    }
    return jars;
  }

  /** A hard link takes no space, and lasts if the store deletes the file. */
  private static Path link(Path link, Path stored) throws IOException {
    try {
      return Files.createLink(link, stored);
    } catch (FileSystemException | UnsupportedOperationException _) {
      return Files.copy(stored, link);
    }
  }

  /** Starts the process, after recording the program so that it is never started twice. */
  synchronized void start(ProcessBuilder command, int firstPort) throws IOException {
    save();
    port = firstPort;
    process =
        new DriverProcess(
            command.directory(directory.resolve(WORK).toFile()), output, this::onExit);
  }

  private void onExit(int exitStatus) {
    ProgramStatus last;
    synchronized (this) {
      last =
          stopped == null
              ? status.exited(exitStatus, clock.getAsLong())
              : stopped.apply(exitStatus);
    }
    end(last);
  }

  private void end(ProgramStatus last) {
    TemporaryDirectory.delete(directory.resolve(JARS));
    synchronized (this) {
      status = last;
      try {
        save();
      } catch (UncheckedIOException failed) {
        LOG.warn("The end of program [{}] is not recorded: {}", last.name(), failed.getMessage());
      }
    }
    // After the status, so that a reader at the end of the output sees the final one.
    output.close();
    ended.complete(last);
  }

  private void save() {
    new AtomicFile(directory.resolve(STATUS_FILE))
        .replace(CommandJson.write(status).getBytes(UTF_8));
  }

  /** Begins to end the program for a user. Does not block. */
  synchronized void cancel(String user, Duration grace) {
    ProgramStatus before = status;
    stop(exitStatus -> before.cancelled(exitStatus, user, clock.getAsLong()), grace);
  }

  /** Begins to end the program because its worker stops. Does not block. */
  synchronized void abandon(Duration grace) {
    ProgramStatus before = status;
    stop(_ -> before.lost("its worker was stopped", clock.getAsLong()), grace);
  }

  private void stop(IntFunction<ProgramStatus> outcome, Duration grace) {
    if (process != null && status.runs() && stopped == null) {
      stopped = outcome;
      process.stop(grace);
    }
  }

  synchronized ProgramStatus status() {
    return status;
  }

  /** Returns the first of the program's two ports; 0 if it takes any free ones. */
  synchronized int port() {
    return port;
  }

  DriverOutput output() {
    return output;
  }

  Path directory() {
    return directory;
  }

  /** Returns the final status of a program that was started in this run of the worker. */
  CompletableFuture<ProgramStatus> whenEnded() {
    return ended;
  }
}
