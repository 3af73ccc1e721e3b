package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.childjvms.driver.ProgramStatus;
import io.cusinart.cli.terminal.ExitStatus;
import java.io.PrintStream;
import java.util.function.Consumer;

/** Prints the output of a program in the cluster, byte for byte, until the program has ended. */
final class ProgramFollower {

  private final DriverSession session;
  private final ProgramName name;
  private final Consumer<String> notices;
  private long offset;
  private String lastGap = "";

  ProgramFollower(DriverSession session, ProgramName name, Consumer<String> notices) {
    this.session = session;
    this.name = name;
    this.notices = notices;
  }

  /**
   * Blocks until the program has ended, and returns its exit status.
   *
   * @param beforeEachPage runs at least every few seconds while there is a connection
   * @throws RuntimeFailure.Indeterminate if the program is lost, or the connection stays away
   */
  int follow(Runnable beforeEachPage) {
    try {
      while (true) {
        beforeEachPage.run();
        DriverProtocol.Output output =
            session.call(
                DriverProtocol.OUTPUT,
                DriverProtocol.Request.of(name, offset),
                DriverProtocol.Output.class);
        print(output.page());
        if (output.page().end()) {
          ResultNotice.linesOf(name, output.files()).forEach(notices);
          return exitStatusOf(output.status());
        }
      }
    } catch (RuntimeFailure.Unavailable lost) {
      throw disconnected(name, lost);
    }
  }

  /** Returns the failure of a command that has given up on the connection to a program. */
  static RuntimeFailure disconnected(ProgramName name, RuntimeFailure lost) {
    return new RuntimeFailure.Indeterminate(
        "%s; the program may still run, and `cusinart attach %s` follows it"
            .formatted(lost.getMessage(), name));
  }

  private void print(DriverProtocol.Page page) {
    if (!page.gap().isEmpty() && !page.gap().equals(lastGap)) {
      notices.accept(page.gap());
    }
    lastGap = page.gap();
    for (DriverProtocol.Chunk chunk : page.chunks()) {
      byte[] bytes = new byte[chunk.bytes().remaining()];
      chunk.bytes().get(bytes);
      PrintStream stream = chunk.stderr() ? System.err : System.out;
      stream.write(bytes, 0, bytes.length);
      stream.flush();
    }
    offset = page.next();
  }

  private int exitStatusOf(ProgramStatus status) {
    if (status.mayStillRun()) {
      throw new RuntimeFailure.Indeterminate(
          "%1$s is lost but may still run, because its worker has died or is cut off from the cluster; before you submit it again, make sure that the worker's process has ended, or repeat `cusinart attach %1$s` when it is back"
              .formatted(name));
    }
    if (status.state().equals(ProgramStatus.LOST)) {
      throw new RuntimeFailure.Indeterminate(
          "%s is lost: %s; it is not started again, so check its effects before you submit it again"
              .formatted(name, status.detail()));
    }
    if (!status.detail().isEmpty()) {
      boolean cancelled = status.state().equals(ProgramStatus.CANCELLED);
      notices.accept("%s was %s%s".formatted(name, cancelled ? "cancelled " : "", status.detail()));
    }
    // A program that was cancelled between two attempts has no exit status.
    return status.exitStatus() < 0 ? ExitStatus.FAILED : status.exitStatus();
  }
}
