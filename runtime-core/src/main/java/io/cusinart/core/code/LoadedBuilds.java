package io.cusinart.core.code;

import io.cusinart.api.Outcome;
import io.cusinart.core.execution.TaskRefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The builds that a worker has loaded. Each run of a program has its own, so that it inherits no
 * static state. An idle build is retired if another needs its place. Thread-safe.
 */
final class LoadedBuilds {

  static final int MAX_LOADED = 64;

  private final List<LoadedBuild> builds = new ArrayList<>();

  /** Returns the build with this id that a program uses. */
  synchronized Optional<LoadedBuild> find(long program, String id) {
    Optional<LoadedBuild> found =
        builds.stream()
            .filter(build -> build.program() == program && build.id().equals(id))
            .filter(build -> !build.isRetired())
            .findFirst();
    found.ifPresent(LoadedBuild::touch);
    return found;
  }

  /**
   * Returns a program's build with this id, which is created unless it is loaded.
   *
   * @throws TaskRefusedException if the maximum number of builds is in use
   */
  synchronized LoadedBuild load(long program, String id, Supplier<LoadedBuild> create) {
    Optional<LoadedBuild> present = find(program, id);
    if (present.isPresent()) {
      return present.get();
    }
    List<LoadedBuild> active = builds.stream().filter(build -> !build.isRetired()).toList();
    if (active.size() >= MAX_LOADED) {
      leastRecentlyUsed(active).retire();
    }
    LoadedBuild build = create.get();
    builds.add(build);
    return build;
  }

  private static LoadedBuild leastRecentlyUsed(List<LoadedBuild> active) {
    return active.stream()
        .map(build -> Map.entry(build, build.idleNanos()))
        .filter(each -> each.getValue() >= 0)
        .max(Map.Entry.comparingByValue())
        .orElseThrow(() ->
            new TaskRefusedException(
                Outcome.Reason.QUEUE_FULL,
                "tasks of %s other programs are running, the limit; try again when one has ended"
                    .formatted(MAX_LOADED)))
        .getKey();
  }

  /** Returns all builds, including those that are retired but still in use. */
  synchronized List<LoadedBuild> all() {
    return List.copyOf(builds);
  }

  /** Forgets a build that is unloaded. */
  synchronized void remove(LoadedBuild build) {
    builds.remove(build);
  }
}
