package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ArgumentFile;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program that runs or has run on this worker. Its directory holds its status, its output, its
 * jars while it runs, and its working directory. Thread-safe.
 */
final class HostedProgram {

  private static final Logger LOG = LoggerFactory.getLogger(HostedProgram.class);
  private static final String OPTIONS = "jvm-options";
  private static final String JARS = "jars";
  private static final String WORK = "work";

  /** The exit status of a JVM after SIGTERM. */
  private static final int TERMINATED = 143;

  /** The time in which a worker notices a SIGTERM that has reached it together with its drivers. */
  private static final Duration SIGNAL_DELAY = Duration.ofSeconds(3);

  private final Path directory;
  private final WorkFiles work;
  private final DriverOutput output;
  private final UploadStore uploads;
  private final LongSupplier clock;
  private final CompletableFuture<ProgramStatus> ended = new CompletableFuture<>();
  private final CompletableFuture<Boolean> stopRequested = new CompletableFuture<>();

  /** Orders the writes of the record. Readers of the status must not wait for a disk. */
  private final Object recordLock = new Object();

  /** The size of the working directory when it was last measured. */
  private volatile long workBytes;

  /** The inputs that are moving back into the store of uploads, and must not count twice. */
  private volatile long returningBytes;

  private volatile boolean hasFiles;

  /** Read again when needed, because it may list very many files. */
  private volatile SoftReference<ResultManifest> manifest = new SoftReference<>(null);

  // Guarded by this object.
  private ProgramStatus status;
  private Optional<List<CodeFile>> inputs;
  private List<CodeFile> classPath = List.of();
  private long installedBytes;
  private @Nullable DriverProcess process;
  private @Nullable IntFunction<ProgramStatus> stopped;
  private @Nullable Supplier<String> shortage;
  private int port;
  private DriverLease lease = new DriverLease();

  /** Creates a program that has no process yet. */
  HostedProgram(
      Path directory,
      ProgramRecord stored,
      DriverOutput output,
      UploadStore uploads,
      LongSupplier clock) {
    this.directory = directory;
    this.work = new WorkFiles(directory.resolve(WORK));
    this.status = stored.status();
    this.inputs = stored.inputs();
    this.output = output;
    this.uploads = uploads;
    this.clock = clock;
  }

  /**
   * Reads a program of an earlier run of the worker. One that was running then is lost. The caller
   * must {@linkplain #removeInputs remove its inputs}, which may take long.
   */
  static Optional<HostedProgram> recover(
      Path directory, DriverOutput output, UploadStore uploads, LongSupplier clock) {
    try {
      var program =
          new HostedProgram(directory, ProgramRecord.read(directory), output, uploads, clock);
      program.deleteLaunchFiles();
      if (program.status().runs()) {
        program.record(program.status().lost("its worker has died", clock.getAsLong()));
      }
      output.close();
      return Optional.of(program);
    } catch (NoSuchFileException _) {
      // The program was never started.
      TemporaryDirectory.delete(directory);
    } catch (IOException | RuntimeFailure.Invalid failed) {
      LOG.warn(
          "The record of the program in [{}] cannot be read, so its files stay until you delete them: {}",
          directory,
          failed.getMessage());
    }
    return Optional.empty();
  }

  /** Puts the files of a program into its directory, and returns the paths of its jars. */
  List<Path> install(ProgramLaunch launch) throws IOException {
    launch
        .files()
        .forEach(file -> ArgumentFile.requireEncodable(file.name(), "the name of a file"));
    uploads.pin(launch.classPath());
    synchronized (this) {
      classPath = launch.classPath();
    }
    uploads.install(launch.files(), DriverDisk.createDirectories(work.directory()));
    var jars = new ArrayList<Path>();
    for (CodeFile file : launch.classPath()) {
      // Each jar has a folder of its own, so that the Class-Path of its manifest finds nothing.
      Path folder = Files.createDirectories(directory.resolve(JARS).resolve("" + jars.size()));
      String name = file.name().replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("\\.jar$", "");
      jars.add(link(folder.resolve(name + ".jar"), uploads.pathOf(file)));
    }
    measure();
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
  synchronized void start(ProcessBuilder command, int firstPort, DriverLease ownLease)
      throws IOException {
    new ProgramRecord(status, inputs).write(directory);
    installedBytes = workBytes;
    port = firstPort;
    lease = ownLease;
    process =
        new DriverProcess(
            command.directory(work.directory().toFile()), lease, output, this::onExit);
  }

  private void onExit(int exitStatus) {
    if (exitStatus == TERMINATED && status().attempt() != null) {
      var _ =
          stopRequested.completeOnTimeout(false, SIGNAL_DELAY.toSeconds(), TimeUnit.SECONDS).join();
    }
    DriverProcess exited;
    ProgramStatus last;
    Optional<Supplier<String>> cut;
    synchronized (this) {
      exited = Objects.requireNonNull(process);
      last = stopped == null ? outcomeOf(exitStatus) : stopped.apply(exitStatus);
      lease.revoke();
      // A program that has succeeded before the signal reached it keeps all its files.
      cut = Optional.ofNullable(shortage).filter(_ -> exitStatus != 0);
    }
    last = cut.map(Supplier::get).map(last::plusDetail).orElse(last);
    if (last.hasEnded()) {
      last = forceResults(last);
    }
    if (!last.hasEnded()) {
      // They must not run beside the next attempt.
      exited.killOrphans();
    }
    deleteLaunchFiles();
    // The end is recorded first, because the worker may stop while the inputs are hashed.
    save(last);
    removeInputs();
    // Processes that outlive the program may still change its files.
    if (last.hasEnded() && exited.orphans().isEmpty()) {
      saveManifest();
    }
    record(last);
    // After the status, so that a reader at the end of the output sees the final one.
    output.close();
    ended.complete(last);
  }

  /** Makes the files and the output durable, and returns the end that may then be recorded. */
  private ProgramStatus forceResults(ProgramStatus end) {
    try {
      work.force();
      output.force();
      return end;
    } catch (IOException failed) {
      return end.notDurable(DriverDisk.describe(failed, directory));
    }
  }

  private void saveManifest() {
    try {
      ResultManifest.of(work).write(directory);
    } catch (IOException | UncheckedIOException failed) {
      LOG.warn(
          "The checksums of program [{}] are not recorded, so its files are fetched unchecked: {}",
          status().name(),
          DriverDisk.describe(failed, directory));
    }
  }

  /** Returns the files that the program has had at its end; none while it runs. Blocks. */
  ResultManifest manifest() {
    ResultManifest known = status().runs() ? ResultManifest.NONE : manifest.get();
    if (known == null) {
      known = ResultManifest.read(directory);
      manifest = new SoftReference<>(known);
    }
    return known;
  }

  private synchronized ProgramStatus outcomeOf(int exitStatus) {
    long nowMillis = clock.getAsLong();
    if (exitStatus != 0 && lease.isOver()) {
      return status.interrupted(ProgramStatus.CUT_OFF, nowMillis);
    }
    // Another attempt would have no room for its files either.
    return exitStatus != 0 && shortage == null && status.hasRestartLeft()
        ? status.interrupted("its JVM has exited with status " + exitStatus, nowMillis)
        : status.exited(exitStatus, nowMillis);
  }

  /** Kills an attempt whose lease has ended, in case that it is unable to halt itself. */
  synchronized void killIfLeaseIsOver() {
    if (process != null && status.runs() && lease.isOver()) {
      process.stop(Duration.ZERO);
    }
  }

  /**
   * Returns the final status if the process is known to have exited. That is not known of a process
   * whose worker has died.
   */
  synchronized Optional<ProgramStatus> findOutcome() {
    boolean unseen = process == null && status.state().equals(ProgramStatus.LOST);
    return Optional.of(status).filter(each -> !each.runs() && !unseen);
  }

  /** Deletes the files that only the process needs. */
  void deleteLaunchFiles() {
    TemporaryDirectory.delete(optionsFile());
    TemporaryDirectory.delete(directory.resolve(JARS));
    List<CodeFile> released;
    synchronized (this) {
      released = classPath;
      classPath = List.of();
    }
    uploads.release(released);
  }

  /** Removes the uploaded files that an ended program has not changed. Blocks. */
  void removeInputs() {
    Optional<List<CodeFile>> files;
    synchronized (this) {
      files = inputs;
    }
    if (files.map(each -> !each.isEmpty()).orElse(true)) {
      returningBytes = files.orElse(List.of()).stream().mapToLong(CodeFile::size).sum();
      files.ifPresentOrElse(
          each -> work.removeUnchanged(each, uploads), () -> work.removeCopiesOfUploads(uploads));
      synchronized (this) {
        inputs = Optional.of(List.of());
      }
      if (!status().runs()) {
        save(status());
      }
    }
    measure();
    returningBytes = 0;
  }

  private void record(ProgramStatus last) {
    save(last);
    synchronized (this) {
      status = last;
    }
  }

  private synchronized ProgramRecord recordOf(ProgramStatus last) {
    return new ProgramRecord(last, inputs);
  }

  private void save(ProgramStatus last) {
    try {
      synchronized (recordLock) {
        recordOf(last).write(directory);
      }
    } catch (UncheckedIOException failed) {
      LOG.warn("The end of program [{}] is not recorded: {}", last.name(), failed.getMessage());
    }
  }

  /** Measures the working directory, and returns its growth since the last time. Blocks. */
  long measure() {
    // Without the lock, a slow measurement could replace a later one.
    synchronized (work) {
      long before = workBytes;
      List<WorkFiles.Entry> entries = work.list();
      workBytes = entries.stream().mapToLong(WorkFiles.Entry::countedBytes).sum();
      hasFiles = entries.stream().anyMatch(WorkFiles.Entry::regular);
      return workBytes - before;
    }
  }

  /** Tests if the working directory had a file when it was last measured. Does not block. */
  boolean hasFiles() {
    return hasFiles;
  }

  /** Returns the size of the output and the working directory. Does not block. */
  long bytes() {
    long returning = returningBytes; // Read first, because it is reset after the measurement.
    return Math.max(0, workBytes - returning) + output.bytes();
  }

  /** Returns the growth of the working directory since the start. */
  synchronized long writtenBytes() {
    return Math.max(0, workBytes - installedBytes);
  }

  /**
   * Kills the program because its files have no room. Does not block.
   *
   * @param cut runs after the exit, frees space, and returns the explanation for the user
   */
  synchronized void kill(Supplier<String> cut) {
    if (process != null && shortage == null) {
      shortage = cut;
      process.stop(Duration.ZERO);
    }
  }

  /** Tests if the program was {@linkplain #kill killed} and has not ended yet. */
  synchronized boolean isBeingKilled() {
    return shortage != null && status.runs();
  }

  /** Begins to end the program for a user. Does not block. */
  synchronized void cancel(String user, Duration grace) {
    ProgramStatus before = status;
    stop(exitStatus -> before.cancelled(exitStatus, user, clock.getAsLong()), grace);
  }

  /** Begins to end the program because its worker stops. Does not block. */
  synchronized void abandon(Duration grace) {
    ProgramStatus before = status;
    if (before.attempt() == null) {
      stop(_ -> before.lost("its worker was stopped", clock.getAsLong()), grace);
    } else {
      // An attempt that has succeeded before the signal reached it must not be repeated.
      stop(exit -> exit == 0 ? outcomeOf(exit) : before.moved(clock.getAsLong()), grace);
    }
  }

  private void stop(IntFunction<ProgramStatus> outcome, Duration grace) {
    if (process != null && status.runs() && stopped == null) {
      stopped = outcome;
      process.stop(grace);
      stopRequested.complete(true);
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

  WorkFiles work() {
    return work;
  }

  /** Returns the path of the file with the JVM options that must not be on the command line. */
  Path optionsFile() {
    return directory.resolve(OPTIONS);
  }

  Path directory() {
    return directory;
  }

  /** Returns the final status of a program that was started in this run of the worker. */
  CompletableFuture<ProgramStatus> whenEnded() {
    return ended;
  }
}
