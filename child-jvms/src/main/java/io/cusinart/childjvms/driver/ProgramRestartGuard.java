package io.cusinart.childjvms.driver;

import io.cusinart.core.node.restarts.RestartGuard;
import java.util.Optional;

/**
 * Protects the programs of a worker from its restart. Thread-safe.
 *
 * @param keepsFiles whether the worker has a data directory
 */
record ProgramRestartGuard(ProgramHandover programs, boolean keepsFiles) implements RestartGuard {

  @Override
  public Optional<String> findObjection() {
    return programs
        .findProgramsWithoutRestarts()
        .or(() ->
            programs
                .describeEndedWithFiles(
                    "it has no data directory, so the files of ended programs (%s) would be lost; get them with `cusinart fetch NAME`")
                .filter(_ -> !keepsFiles));
  }

  @Override
  public Optional<String> previewLoss() {
    return programs.describeAttempts("programs with restarts (%s) would begin again");
  }
}
