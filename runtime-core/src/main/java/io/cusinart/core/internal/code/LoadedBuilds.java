package io.cusinart.core.internal.code;

import io.cusinart.api.Outcome;
import io.cusinart.core.execution.TaskRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The builds that a worker has loaded. A build is unloaded after five idle minutes, or earlier to
 * make room for another. Thread-safe.
 */
final class LoadedBuilds {
  static final int MAX_LOADED = 8;
  static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final Consumer<LoadedBuild> onUnloaded;
  private final Map<String, LoadedBuild> builds = new HashMap<>();

  LoadedBuilds(Consumer<LoadedBuild> onUnloaded) {
    this.onUnloaded = onUnloaded;
  }

  synchronized Optional<LoadedBuild> find(String id) {
    Optional<LoadedBuild> found = Optional.ofNullable(builds.get(id));
    found.ifPresent(LoadedBuild::touch);
    return found;
  }

  /**
   * Returns the build with this id, which is created unless it is loaded.
   *
   * @throws TaskRefusedException if the maximum number of builds is in use
   */
  synchronized LoadedBuild load(String id, Supplier<LoadedBuild> create) {
    Optional<LoadedBuild> present = find(id);
    if (present.isPresent()) {
      return present.get();
    }
    if (builds.size() >= MAX_LOADED && !unloadLeastRecentlyUsed()) {
      throw new TaskRefusedException(
          Outcome.Reason.QUEUE_FULL,
          "tasks of %s other builds are running, the limit; try again when one has ended"
              .formatted(MAX_LOADED));
    }
    LoadedBuild build = create.get();
    builds.put(id, build);
    return build;
  }

  private boolean unloadLeastRecentlyUsed() {
    List<Map.Entry<LoadedBuild, Long>> byIdleTime =
        builds.values().stream()
            .map(build -> Map.entry(build, build.idleNanos()))
            .sorted(Map.Entry.<LoadedBuild, Long>comparingByValue().reversed())
            .toList();
    for (Map.Entry<LoadedBuild, Long> each : byIdleTime) {
      if (unload(each.getKey())) {
        return true;
      }
    }
    return false;
  }

  /** Unloads the builds that were idle for this long. Returns the number of the others. */
  synchronized int unloadIdle(Duration idle) {
    for (LoadedBuild build : List.copyOf(builds.values())) {
      if (build.idleNanos() >= idle.toNanos()) {
        unload(build);
      }
    }
    return builds.size();
  }

  private boolean unload(LoadedBuild build) {
    boolean unused = build.tryUnload();
    if (unused) {
      builds.remove(build.id());
      onUnloaded.accept(build);
    }
    return unused;
  }
}
