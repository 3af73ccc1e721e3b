package io.cusinart.benchmarks.measure;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The way in which systems are compared. Immutable.
 *
 * @param inTurns true if all stay up and take turns, and false if one runs after another
 * @param otherBuild a build of Cusinart that is measured too
 */
public record ComparisonMethod(boolean inTurns, Optional<OtherBuild> otherBuild) {

  /** One system after another, without another build. */
  public static final ComparisonMethod SEQUENTIAL = new ComparisonMethod(false, Optional.empty());

  /** Tests if a second copy of Cusinart is measured, which shows the error of a comparison. */
  public boolean hasControl(boolean withPeers) {
    return inTurns && (withPeers || otherBuild.isPresent());
  }

  /** Divides the systems into groups that are up at the same time. */
  public <S> List<List<S>> groups(List<S> systems) {
    return inTurns ? List.of(systems) : systems.stream().map(each -> List.of(each)).toList();
  }

  /** Returns the launcher of this build or of the other one. */
  public Launcher launcher(Path home, boolean ofOtherBuild) {
    return ofOtherBuild
        ? new Launcher(home, otherBuild.orElseThrow().executable())
        : new Launcher(home);
  }

  /** Describes the method, for readers of the results. */
  public String description() {
    return (inTurns ? "all systems stay up and take turns in random order" : "one system at a time")
        + otherBuild
            .map(build -> "; the other build is " + build.directory().getFileName())
            .orElse("");
  }
}
