package io.cusinart.childjvms.driver;

import io.cusinart.core.services.Handover;
import java.util.List;
import java.util.Optional;

/**
 * Moves the programs with restarts away from a worker that is removed, and objects to the removal
 * while it runs other programs. Thread-safe.
 */
record ProgramHandover(DriverHost host, RestartablePrograms restartable) implements Handover {

  @Override
  public Optional<String> findObjection() {
    return findProgramsWithoutRestarts()
        .or(() ->
            describe(
                "programs with restarts (%s) need two workers besides it that can store them; add a worker, wait for them, or end them with `cusinart cancel NAME`",
                restartable.findEndangered()));
  }

  Optional<String> findProgramsWithoutRestarts() {
    List<String> fixed =
        host.list().stream()
            .filter(each -> each.runs() && each.attempt() == null)
            .map(each -> "%s of %s".formatted(each.name(), each.owner()))
            .toList();
    return describe(
        "it runs programs that would be lost (%s); wait for them, or end them with `cusinart cancel NAME`",
        fixed);
  }

  @Override
  public Optional<String> preview() {
    return describeAttempts("programs that start again on another worker: %s");
  }

  Optional<String> describeAttempts(String text) {
    return describe(text, attempts().stream().map(each -> each.status().name()).toList());
  }

  @Override
  public Optional<String> previewLoss() {
    return describeEndedWithFiles(
        "it has the only copy of the files of ended programs (%s); `cusinart fetch NAME` works only before it leaves, or after it is started again with its data directory");
  }

  Optional<String> describeEndedWithFiles(String text) {
    return describe(
        text,
        host.list().stream()
            .filter(ProgramStatus::hasEnded)
            .map(each -> ProgramName.parse(each.name()))
            .filter(name -> host.findProgram(name).filter(HostedProgram::hasFiles).isPresent())
            .toList());
  }

  private List<HostedProgram> attempts() {
    return host.running().stream().filter(each -> each.status().attempt() != null).toList();
  }

  @Override
  public Optional<String> proceed() {
    host.setLeaving(true);
    Optional<String> objection = findObjection();
    if (objection.isPresent()) {
      return objection;
    }
    attempts().forEach(program -> program.abandon(DriverHost.CANCEL_GRACE));
    return describe("moving the programs %s", restartable.findDependents());
  }

  @Override
  public void cancel() {
    host.setLeaving(false);
  }

  private static Optional<String> describe(String text, List<?> programs) {
    return programs.stream()
        .map(String::valueOf)
        .reduce("%s, %s"::formatted)
        .map(names -> text.replace("%s", names));
  }
}
