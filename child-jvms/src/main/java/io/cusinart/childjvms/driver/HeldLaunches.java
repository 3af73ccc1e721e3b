package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The launches of the programs that this worker may have to start again. Their uploads are pinned.
 * A launch may contain secrets, so it is deleted as soon as it is not needed. Thread-safe.
 */
final class HeldLaunches {

  /** The time in which the sender of a launch must make this worker a holder. */
  private static final Duration OFFER_TIME = Duration.ofMinutes(2);

  private static final int MAX_LAUNCHES = 1_000;

  private final HolderFiles<ProgramLaunch> files;
  private final UploadStore uploads;
  private final ProgramQuota quota;
  private final LongSupplier clock;
  private final Map<ProgramName, ProgramLaunch> launches = new ConcurrentHashMap<>();

  /** The arrival times of the launches that have not been needed yet. Guarded by the uploads. */
  private final Map<ProgramName, Long> offered = new HashMap<>();

  /** Reads the launches of earlier runs from a directory, which need not exist. */
  HeldLaunches(Path directory, UploadStore uploads, ProgramQuota quota, LongSupplier clock) {
    this.files = new HolderFiles<>(directory, ProgramLaunch.class);
    this.uploads = uploads;
    this.quota = quota;
    this.clock = clock;
    launches.putAll(files.recover());
    launches.values().forEach(launch -> uploads.pin(launch.contents()));
  }

  /** Stores a launch, or returns the stored bytes of the files that are missing. Blocks. */
  Map<String, Long> add(ProgramName name, ProgramLaunch launch) throws IOException {
    synchronized (uploads) {
      Map<String, Long> missing = uploads.findMissing(launch.contents());
      if (!launches.containsKey(name)) {
        quota.requireRoom(launch);
        if (launches.size() >= MAX_LAUNCHES) {
          throw new RuntimeFailure.Invalid(
              "the worker holds %s programs with restarts, the limit".formatted(MAX_LAUNCHES));
        }
        if (!missing.isEmpty()) {
          return missing;
        }
        uploads.force();
        files.write(name, launch);
        uploads.pin(launch.contents());
        launches.put(name, launch);
      }
      offered.put(name, clock.getAsLong());
      return missing;
    }
  }

  /** Does not block. */
  Optional<ProgramLaunch> find(ProgramName name) {
    return Optional.ofNullable(launches.get(name));
  }

  /** Deletes a launch, and unpins its files. Blocks. */
  void remove(ProgramName name) {
    synchronized (uploads) {
      offered.remove(name);
      find(name).ifPresent(launch -> uploads.release(launch.contents()));
      launches.remove(name);
      files.delete(name);
    }
  }

  /**
   * Deletes the launches that are not needed and have not just arrived. Blocks.
   *
   * @param ended the programs that are never started again
   */
  void retain(Set<ProgramName> needed, Set<ProgramName> ended) {
    synchronized (uploads) {
      long oldestMillis = clock.getAsLong() - OFFER_TIME.toMillis();
      offered.values().removeIf(millis -> millis < oldestMillis);
      offered.keySet().removeIf(name -> needed.contains(name) || ended.contains(name));
      launches.keySet().stream()
          .filter(name -> !needed.contains(name) && !offered.containsKey(name))
          .toList()
          .forEach(this::remove);
    }
  }
}
