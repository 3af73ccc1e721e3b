package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol.Output;
import io.cusinart.childjvms.driver.DriverProtocol.Page;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The programs for which this worker answers: its own, and those with restarts that it holds. The
 * status of the latter is that of their holders, not that of the process. Thread-safe; methods
 * block.
 */
record WorkerPrograms(DriverHost host, RestartablePrograms restartable, LongSupplier clock) {

  /** The notice in place of the output of a program whose worker is absent. */
  static final String WORKER_LEFT = "further output cannot be read, because the worker has left";

  /** Also the time that Ctrl-C may take to be noticed by a command that follows the output. */
  private static final Duration OUTPUT_WAIT = Duration.ofSeconds(1);

  /** Returns the status of all programs, ordered by name. */
  List<ProgramStatus> list() {
    return Stream.concat(
            host.list().stream().filter(each -> each.attempt() == null),
            restartable.list().stream())
        .sorted(Comparator.comparing(ProgramStatus::name))
        .toList();
  }

  private Optional<ProgramStatus> findHeld(ProgramName name) {
    Optional<ProgramStatus> held = restartable.find(name);
    if (held.filter(ProgramStatus::isDeleted).isPresent()) {
      throw DriverHost.unknown(name);
    }
    return held;
  }

  private Optional<HostedProgram> findAttempt(ProgramName name, ProgramStatus held) {
    return host.findProgram(name).filter(each -> each.status().isSameAttempt(held));
  }

  /**
   * Returns a program, or the last attempt of one with restarts.
   *
   * @throws RuntimeFailure.Invalid if this worker does not have it
   */
  HostedProgram find(ProgramName name) {
    return findHeld(name)
        .map(held ->
            findAttempt(name, held)
                .orElseThrow(() ->
                    new RuntimeFailure.Invalid(
                        "the files of %s cannot be read, because worker %s has left or does not have them"
                            .formatted(name, held.worker()))))
        .orElseGet(() -> findOwn(name));
  }

  /** A former holder may still have an attempt, for which it does not answer. */
  private HostedProgram findOwn(ProgramName name) {
    HostedProgram program = host.find(name);
    if (program.status().attempt() != null) {
      throw DriverClient.unavailable("worker %s does not hold %s".formatted(host.worker(), name));
    }
    return program;
  }

  /** Returns the output from an offset on, after waiting briefly if there is none. */
  Output read(ProgramName name, long offset) {
    Optional<ProgramStatus> held = findHeld(name);
    if (held.isPresent()) {
      return readAttempt(name, held.get(), offset);
    }
    HostedProgram program = findOwn(name);
    return reply(program, readPage(program, offset), program.status());
  }

  private Output readAttempt(ProgramName name, ProgramStatus held, long offset) {
    Optional<HostedProgram> local = findAttempt(name, held);
    String waiting =
        held.runs() || held.hasEnded() ? "" : "%s is restarting: %s".formatted(name, held.detail());
    if (local.isPresent()) {
      var offsets = new AttemptOutput(held);
      Page page = readPage(local.get(), offsets.toLocal(offset));
      if (!page.end() || !page.chunks().isEmpty() || held.hasEnded()) {
        Page global = offsets.toGlobal(page, offset, page.end() && held.hasEnded());
        return reply(local.get(), global, held);
      }
    } else if (held.hasEnded()) {
      String gap =
          held.worker().equals(host.worker().value())
              ? "the worker has no output of the last attempt"
              : WORKER_LEFT;
      return new Output(new Page(List.of(), offset, gap, true), held);
    }
    restartable.awaitChange(name, held, OUTPUT_WAIT);
    return new Output(new Page(List.of(), offset, waiting, false), held.at(clock.getAsLong()));
  }

  private Output reply(HostedProgram program, Page page, ProgramStatus status) {
    return new Output(
        page,
        status.at(clock.getAsLong()),
        page.end() ? ProgramResults.of(program).preview() : null);
  }

  private Page readPage(HostedProgram program, long offset) {
    try {
      return program.output().read(offset, OUTPUT_WAIT);
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "worker %s cannot read the output: %s"
              .formatted(host.worker(), DriverDisk.describe(failed, program.directory())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw DriverClient.unavailable("worker %s is stopping".formatted(host.worker()));
    }
  }

  /** Begins to end a program, and returns its status before that. */
  ProgramStatus cancel(ProgramName name, String user) {
    Optional<ProgramStatus> held = findHeld(name);
    if (held.isPresent()) {
      restartable.cancel(name, user);
      return held.get();
    }
    HostedProgram program = findOwn(name);
    ProgramStatus before = program.status();
    program.cancel(user, DriverHost.CANCEL_GRACE);
    return before;
  }

  /** Deletes an ended program. */
  void delete(ProgramName name) {
    restartable.requireEnded(name);
    // The files are deleted first, because the record of the deletion may need their space.
    host.delete(name);
    restartable.markDeleted(name);
  }
}
