package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.childjvms.driver.DriverProtocol.Started;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The programs of one worker, and the files that were uploaded for them. Thread-safe. */
final class DriverHost {

  /** The number of ended programs that are kept. */
  static final int MAX_ENDED = 50;

  /** The time between SIGTERM and SIGKILL for a program that is cancelled or moved. */
  static final Duration CANCEL_GRACE = Duration.ofSeconds(10);

  /** A folder that old data directories have, and that is deleted. */
  private static final String LEASES = "leases";

  /** Shorter than the time that a service has to close. */
  private static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

  private final Path directory;
  private final DriverSettings settings;
  private final DriverCommandLine commandLine;
  private final DriverDisk disk;
  private final LongSupplier clock;
  private final UploadStore uploads;
  private final ProgramQuota quota;
  private final HeldLaunches launches;
  private final Map<String, HostedProgram> programs = new ConcurrentHashMap<>();

  /** The programs of earlier runs whose inputs may not have been removed. Guarded by itself. */
  private final List<HostedProgram> recovered = new ArrayList<>();

  private volatile Consumer<ProgramStatus> listener = _ -> {};
  private volatile boolean leaving;

  /** Reads the programs and uploads of earlier runs from a directory, which need not exist. */
  DriverHost(
      Path directory,
      DriverSettings settings,
      NodeSettings worker,
      DriverDisk disk,
      LongSupplier clock) {
    this.directory = directory;
    this.settings = settings;
    this.commandLine = new DriverCommandLine(worker, settings);
    this.disk = disk;
    this.clock = clock;
    this.uploads =
        new UploadStore(
            directory.resolve("uploads"),
            settings.maxStoreBytes(),
            () -> ProgramQuota.countedBytesOf(settings, programs.values()),
            disk,
            clock);
    this.quota = new ProgramQuota(directory, settings, disk, uploads, programs.values());
    this.launches = new HeldLaunches(directory.resolve("launches"), uploads, quota, clock);
    TemporaryDirectory.delete(directory.resolve(LEASES));
    for (Path each : DriverDisk.list(directory.resolve("programs"))) {
      HostedProgram.recover(
              each, new DriverOutput(each, settings.maxOutputBytes(), disk), uploads, clock)
          .ifPresent(recovered::add);
    }
    recovered.forEach(program -> programs.put(program.status().name(), program));
  }

  UploadStore uploads() {
    return uploads;
  }

  HeldLaunches launches() {
    return launches;
  }

  /** Precedes any deletion of uploads, by which the inputs of the oldest records are recognized. */
  private void removeRecoveredInputs() {
    synchronized (recovered) {
      recovered.forEach(HostedProgram::removeInputs);
      recovered.clear();
    }
  }

  /** Sets the listener that is called when a program has started or ended. */
  void onChange(Consumer<ProgramStatus> newListener) {
    listener = newListener;
  }

  NodeId worker() {
    return commandLine.worker().name();
  }

  /** Returns the reason why this worker can start no further program now. */
  Optional<String> findRefusal() {
    if (leaving) {
      return Optional.of(
          "worker %s is leaving the cluster; name another one with --at".formatted(worker()));
    }
    int running = running().size();
    return Optional.of(
            "worker %s runs %s programs, the limit of %smax-running; wait for one or cancel it, or name another worker with --at"
                .formatted(worker(), running, DriverSettings.SECTION))
        .filter(_ -> running >= settings.maxRunning());
  }

  boolean isLeaving() {
    return leaving;
  }

  /** Stops or resumes taking new programs. */
  void setLeaving(boolean newLeaving) {
    leaving = newLeaving;
  }

  /**
   * Starts a program, unless it has been started before or files are missing. Blocks.
   *
   * @param seeds the addresses of the workers that the program asks to join
   * @throws RuntimeFailure.Invalid if the program cannot be started
   */
  synchronized Started start(
      ProgramName name, String owner, ProgramLaunch launch, List<String> seeds) {
    if (programs.containsKey(name.toString())) {
      return new Started(Map.of());
    }
    return start(
        ProgramStatus.started(name, owner, clock.getAsLong()), launch, seeds, new DriverLease());
  }

  /**
   * Starts an attempt of a program with restarts, in place of an earlier one. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it cannot be started
   */
  synchronized void startAttempt(
      ProgramStatus status, ProgramLaunch launch, List<String> seeds, DriverLease lease) {
    delete(ProgramName.parse(status.name()));
    if (!start(status, launch, seeds, lease).missing().isEmpty()) {
      throw new RuntimeFailure.Invalid("worker %s has lost uploaded files".formatted(worker()));
    }
  }

  /**
   * Stores the launch of a program with restarts, unless files are missing. Blocks.
   *
   * @throws RuntimeFailure.Invalid if this worker cannot hold it
   */
  Started hold(ProgramName name, ProgramLaunch launch) {
    if (leaving || settings.maxRunning() == 0) {
      requireNoRefusal();
    }
    removeRecoveredInputs();
    try {
      DriverDisk.requireWritable(directory);
      return new Started(launches.add(name, launch));
    } catch (IOException | UncheckedIOException failed) {
      throw failure("store the program", failed);
    }
  }

  /**
   * Checks that this worker could start a program now. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it has no room, or its disk fails
   */
  void requireRoom(ProgramLaunch launch) {
    requireNoRefusal();
    removeRecoveredInputs();
    try {
      DriverDisk.requireWritable(directory);
      var _ = uploads.findMissing(launch.contents());
      quota.requireRoom(launch);
    } catch (IOException failed) {
      throw failure("start the program", failed);
    }
  }

  private void requireNoRefusal() {
    Optional<String> refusal = findRefusal();
    if (refusal.isPresent()) {
      throw new RuntimeFailure.Invalid(refusal.get());
    }
  }

  private Started start(
      ProgramStatus status, ProgramLaunch launch, List<String> seeds, DriverLease lease) {
    requireNoRefusal();
    removeRecoveredInputs();
    ProgramName name = ProgramName.parse(status.name());
    // An id is unique only on the worker in the name.
    Path own =
        directory
            .resolve("programs")
            .resolve(name.worker().equals(worker()) ? name.id() : name.toString());
    var program =
        new HostedProgram(
            own,
            new ProgramRecord(status, Optional.of(launch.files())),
            new DriverOutput(own, settings.maxOutputBytes(), disk),
            uploads,
            clock);
    try {
      Started started = installAndStart(program, launch, seeds, lease);
      if (started.missing().isEmpty()) {
        programs.put(name.toString(), program);
        quota.watch();
        listener.accept(program.status());
        var _ = program.whenEnded().thenAccept(last -> listener.accept(last));
      }
      return started;
    } catch (IOException | UncheckedIOException | IllegalArgumentException failed) {
      throw failure("start the program", failed);
    } finally {
      if (!programs.containsKey(name.toString())) {
        program.deleteLaunchFiles();
        TemporaryDirectory.delete(own);
      }
    }
  }

  private Started installAndStart(
      HostedProgram program, ProgramLaunch launch, List<String> seeds, DriverLease lease)
      throws IOException {
    List<Path> jars;
    // The lock keeps other uploads from displacing the files before they are installed.
    synchronized (uploads) {
      Map<String, Long> missing = uploads.findMissing(launch.contents());
      quota.requireRoom(launch);
      if (!missing.isEmpty()) {
        return new Started(missing);
      }
      jars = program.install(launch);
    }
    int port = choosePort();
    program.start(
        commandLine.create(
            launch, jars, seeds, port, program.optionsFile(), program.status().hasRestartLeft()),
        port,
        lease);
    return new Started(Map.of());
  }

  /** Returns the first of two ports that no running program has; 0 for any free ones. */
  private int choosePort() {
    if (settings.firstPort() == 0) {
      return 0;
    }
    List<Integer> taken = running().stream().map(HostedProgram::port).toList();
    int port = settings.firstPort();
    while (taken.contains(port)) {
      port += 2;
    }
    return port;
  }

  /** Stores a part of a file, and returns the number of its bytes that are stored. Blocks. */
  long upload(CodeFile file, long offset, ByteBuffer data) {
    removeRecoveredInputs();
    try {
      return uploads.append(file, offset, data);
    } catch (IOException failed) {
      throw failure("store " + file.name(), failed);
    }
  }

  private RuntimeFailure failure(String action, Exception failed) {
    return new RuntimeFailure.Invalid(
        "worker %s cannot %s: %s"
            .formatted(worker(), action, DriverDisk.describe(failed, directory)));
  }

  /**
   * Returns a program.
   *
   * @throws RuntimeFailure.Invalid if there is none of this name
   */
  HostedProgram find(ProgramName name) {
    return findProgram(name).orElseThrow(() -> unknown(name));
  }

  Optional<HostedProgram> findProgram(ProgramName name) {
    return Optional.ofNullable(programs.get(name.toString()));
  }

  static RuntimeFailure unknown(ProgramName name) {
    return new RuntimeFailure.Invalid(
        "there is no program %s; `cusinart jobs` lists the names".formatted(name));
  }

  List<HostedProgram> running() {
    return programs.values().stream().filter(each -> each.status().runs()).toList();
  }

  /** Returns the status of all programs, ordered by name. */
  List<ProgramStatus> list() {
    return programs.values().stream()
        .map(HostedProgram::status)
        .sorted(Comparator.comparing(ProgramStatus::name))
        .toList();
  }

  /**
   * Deletes an ended program with its output and its files, if it is still kept. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it runs
   */
  void delete(ProgramName name) {
    removeRecoveredInputs();
    if (running().stream().anyMatch(each -> each.status().name().equals(name.toString()))) {
      throw new RuntimeFailure.Invalid("%s still runs; cancel it first".formatted(name));
    }
    remove(name.toString());
  }

  private void remove(String name) {
    Optional.ofNullable(programs.remove(name))
        .ifPresent(program -> TemporaryDirectory.delete(program.directory()));
  }

  /** Deletes the programs and uploads that are no longer kept. Blocks. */
  void deleteExpired() {
    removeRecoveredInputs();
    long oldestMillis = clock.getAsLong() - settings.retention().toMillis();
    List<ProgramStatus> ended =
        list().stream()
            .filter(each -> !each.runs())
            .sorted(Comparator.comparingLong(ProgramStatus::endedMillis).reversed())
            .toList();
    for (int i = 0; i < ended.size(); i++) {
      if (i >= MAX_ENDED || ended.get(i).endedMillis() < oldestMillis) {
        remove(ended.get(i).name());
      }
    }
    uploads.deleteUnusedSince(oldestMillis);
    var _ = uploads.makeRoom(0, 0, List.of());
  }

  /** Ends all programs, and waits briefly for them. */
  synchronized void close() {
    leaving = true;
    running().forEach(program -> program.abandon(CLOSE_GRACE));
    awaitEnds(CLOSE_GRACE.plusSeconds(1));
  }

  /** Waits for at most this time until the ends of all programs are recorded. */
  void awaitEnds(Duration timeout) {
    Stages.join(
        CompletableFuture.allOf(
                running().stream()
                    .map(HostedProgram::whenEnded)
                    .toArray(CompletableFuture<?>[]::new))
            .completeOnTimeout(null, timeout.toSeconds(), TimeUnit.SECONDS));
  }
}
