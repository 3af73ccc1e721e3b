package io.cusinart.childjvms.driver;

import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.code.CodeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the uploads, working directories and output of a worker's programs out of the disk's
 * reserve, and those that {@linkplain DriverSettings#countsAllFiles count} within {@code
 * max-store-bytes}. Uploads are deleted to make room, because they can be sent again. The files of
 * an ended program never are: instead, new programs are refused, and one that keeps writing is
 * killed. Thread-safe; methods block.
 */
final class ProgramQuota {

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The ratio of the pause to the time of a check, which grows with the number of files. */
  private static final int PAUSE_FACTOR = 4;

  /** A program leaves one of this many parts of its room, so that further ones can still start. */
  private static final int PARTS = 16;

  /** Small enough that the sizes of files can be added to it. */
  private static final long UNLIMITED = 1L << 62;

  private final Path directory;
  private final DriverSettings settings;
  private final DriverDisk disk;
  private final UploadStore uploads;
  private final Collection<HostedProgram> programs;

  // Guarded by this object.
  private boolean watching;

  /** Creates the quota of a live view of all programs in a directory. */
  ProgramQuota(
      Path directory,
      DriverSettings settings,
      DriverDisk disk,
      UploadStore uploads,
      Collection<HostedProgram> programs) {
    this.directory = directory;
    this.settings = settings;
    this.disk = disk;
    this.uploads = uploads;
    this.programs = programs;
  }

  /** Returns the part of the limit that the directories of programs take. Does not block. */
  static long countedBytesOf(DriverSettings settings, Collection<HostedProgram> programs) {
    return settings.countsAllFiles() ? programs.stream().mapToLong(HostedProgram::bytes).sum() : 0;
  }

  private long roomInLimit(List<CodeFile> furtherJars) {
    return settings.countsAllFiles()
        ? settings.maxStoreBytes()
            - countedBytesOf(settings, programs)
            - uploads.pinnedBytesWith(furtherJars)
        : UNLIMITED;
  }

  private long room() {
    return Math.min(roomInLimit(List.of()), disk.roomIn(directory) + uploads.unpinnedBytes());
  }

  /** Notices the files that somebody has deleted by hand. */
  private void measureEnded() {
    programs.stream().filter(each -> !each.status().runs()).forEach(HostedProgram::measure);
  }

  /** Checks that a further program fits within the limit. */
  void requireRoom(ProgramLaunch launch) throws IOException {
    long bytes = launch.files().stream().mapToLong(CodeFile::size).sum();
    if (roomInLimit(launch.classPath()) < bytes) {
      measureEnded();
    }
    long lacking = bytes - roomInLimit(launch.classPath());
    if (lacking > 0) {
      throw new DriverDisk.NoSpaceException(
          "with the files of other programs, it would exceed %smax-store-bytes %s by %s bytes; %s, raise the limit, or name another worker with --at"
              .formatted(
                  DriverSettings.SECTION, settings.maxStoreBytes(), lacking, describeRemedy()));
    }
  }

  private String describeRemedy() {
    return programs.stream()
        .max(Comparator.comparingLong(HostedProgram::bytes))
        .map(largest ->
            (largest.status().runs()
                    ? "wait for %1$s, which has %2$s bytes"
                    : "delete the %2$s bytes in %3$s with `cusinart cancel --delete %1$s`")
                .formatted(largest.status().name(), largest.bytes(), largest.directory()))
        .orElse("leave some files out");
  }

  /** Begins to check the running programs, until none is left. Does not block. */
  synchronized void watch() {
    if (!watching) {
      watching = true;
      // The tasks of a program may occupy the carriers of all virtual threads.
      Thread.ofPlatform().daemon().name("cusinart-driver-quota").start(this::checkWhileRunning);
    }
  }

  private void checkWhileRunning() {
    while (continuesWatching()) {
      long startNanos = System.nanoTime();
      check();
      LockSupport.parkNanos(
          Math.max(MIN_PAUSE_NANOS, PAUSE_FACTOR * (System.nanoTime() - startNanos)));
    }
  }

  private synchronized boolean continuesWatching() {
    watching = !running().isEmpty();
    return watching;
  }

  private List<HostedProgram> running() {
    return programs.stream().filter(each -> each.status().runs()).toList();
  }

  /** Of several programs that write, only the fastest is killed, which may make room for all. */
  private void check() {
    List<HostedProgram> running = running();
    boolean killing = running.stream().anyMatch(HostedProgram::isBeingKilled);
    @Nullable HostedProgram fastest = null;
    long mostBytes = 0;
    for (HostedProgram each : running) {
      long grown = each.measure();
      if (grown > mostBytes) {
        fastest = each;
        mostBytes = grown;
      }
    }
    if (fastest != null && !killing && excessOf(fastest) > 0) {
      measureEnded();
      if (excessOf(fastest) > 0) {
        kill(fastest, mostBytes);
      }
    }
    var _ = uploads.makeRoom(0, 0, List.of());
    long room = roomInLimit(List.of());
    running.forEach(each -> each.output().allow(shareOf(each.output().bytes() + room)));
  }

  private static long shareOf(long room) {
    return room - room / PARTS;
  }

  private long excessOf(HostedProgram program) {
    long written = program.writtenBytes();
    return Math.min(written, written - shareOf(written + room()));
  }

  private void kill(HostedProgram program, long grownBytes) {
    long allowedBytes = program.writtenBytes() - grownBytes;
    String limit =
        roomInLimit(List.of()) <= disk.roomIn(directory) + uploads.unpinnedBytes()
            ? "%smax-store-bytes %s".formatted(DriverSettings.SECTION, settings.maxStoreBytes())
            : "the disk's reserve of %s MiB for services"
                .formatted(disk.reserveIn(directory) >> 20);
    program.kill(() ->
        "killed because the files of the worker's programs have reached %s%s; write large results elsewhere or make room, and free %s with `cusinart cancel --delete %s`"
            .formatted(
                limit,
                cut(program, allowedBytes).orElse(""),
                program.work().directory(),
                program.status().name()));
  }

  /**
   * Removes the last bytes of a program that has overrun the room before it could be killed.
   *
   * @param allowedBytes those that it had written at the last check that it passed, which stay
   */
  private Optional<String> cut(HostedProgram program, long allowedBytes) {
    program.measure();
    long bytes =
        room() < 0 ? Math.min(excessOf(program), program.writtenBytes() - allowedBytes) : 0;
    List<String> names = program.work().cut(bytes, program.status().startedMillis());
    return names.stream()
        .findFirst()
        .map(newest ->
            ", and the last %s bytes that it wrote were removed from %s%s"
                .formatted(
                    bytes,
                    ControlCharacters.mask(newest),
                    names.size() > 1 ? " and %s more files".formatted(names.size() - 1) : ""));
  }
}
